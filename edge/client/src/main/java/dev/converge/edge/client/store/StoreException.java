package dev.converge.edge.client.store;

import org.jspecify.annotations.Nullable;

/** Thrown when a device's storage cannot be read or written. */
public class StoreException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /** Creates the exception. The message should state the remedy, if there is one. */
  public StoreException(String message, @Nullable Throwable cause) {
    super(message, cause);
  }
}
