package dev.converge.edge.client.store;

/** Thrown when the key for encrypted data is missing or wrong. The data is not modified. */
public final class StorageKeyException extends StoreException {
  private static final long serialVersionUID = 1L;

  StorageKeyException(String message) {
    super(message, null);
  }
}
