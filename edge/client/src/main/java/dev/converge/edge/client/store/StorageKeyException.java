package dev.converge.edge.client.store;

import dev.converge.crdt.internal.InternalApi;

/** Thrown when the key for encrypted data is missing or wrong. The data is not modified. */
public final class StorageKeyException extends StoreException {
  private static final long serialVersionUID = 1L;

  @InternalApi
  public StorageKeyException(String message) {
    super(message, null);
  }
}
