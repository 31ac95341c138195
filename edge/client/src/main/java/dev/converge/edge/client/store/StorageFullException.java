package dev.converge.edge.client.store;

import org.jspecify.annotations.Nullable;

/** Thrown when storage is full. The write was not stored and does not appear in views. */
public final class StorageFullException extends StoreException {
  private static final long serialVersionUID = 1L;

  /** Creates the exception. The message should state the remedy. */
  public StorageFullException(String message, @Nullable Throwable cause) {
    super(message, cause);
  }
}
