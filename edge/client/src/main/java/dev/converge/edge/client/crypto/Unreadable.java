package dev.converge.edge.client.crypto;

/** The reason why a device cannot read an encrypted field. */
public enum Unreadable {
  /** The keyring has no key with the value's key id. */
  NO_KEY,
  /**
   * The keyring has a different key under that id, or the value was modified or copied from another
   * field or entity.
   */
  WRONG_KEY,
  /**
   * The value is unauthenticated plaintext, for example because it was written before the field was
   * sealed.
   */
  NOT_ENCRYPTED
}
