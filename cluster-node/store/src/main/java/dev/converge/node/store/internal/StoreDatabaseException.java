package dev.converge.node.store.internal;

import dev.converge.node.store.StoreException;

/** The store's database cannot be opened, read or written; the message says why. */
public final class StoreDatabaseException extends StoreException {
  private static final long serialVersionUID = 1L;

  public StoreDatabaseException(String message) {
    super(message);
  }

  public StoreDatabaseException(String message, Throwable cause) {
    super(message, cause);
  }
}
