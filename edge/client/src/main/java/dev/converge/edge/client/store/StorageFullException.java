package dev.converge.edge.client.store;

import org.jspecify.annotations.Nullable;

/** A failure because the disk is full: nothing was stored, and nothing is shown. */
public final class StorageFullException extends StoreException {
  private static final long serialVersionUID = 1L;

  /** Creates the exception, with advice in its message. */
  public StorageFullException(String message, @Nullable Throwable cause) {
    super(message, cause);
  }
}
