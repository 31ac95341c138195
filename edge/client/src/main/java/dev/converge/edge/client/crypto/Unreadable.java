package dev.converge.edge.client.crypto;

/** The reason why a device cannot show an encrypted field. */
public enum Unreadable {
  /** The device has no key of the id that the value names. */
  NO_KEY,
  /** The device's key of that id is another, or the value was changed or copied from elsewhere. */
  WRONG_KEY,
  /** The value is plaintext, which anybody may have written, as before the field was sealed. */
  NOT_ENCRYPTED
}
