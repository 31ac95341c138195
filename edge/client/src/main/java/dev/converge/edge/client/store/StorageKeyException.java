package dev.converge.edge.client.store;

/** A failure because the key of encrypted data is missing or wrong. The data is left as it was. */
public final class StorageKeyException extends StoreException {
  private static final long serialVersionUID = 1L;

  StorageKeyException(String message) {
    super(message, null);
  }
}
