package dev.converge.edge.client.store;

import org.jspecify.annotations.Nullable;

/** The store cannot be read or written. */
public class StoreException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /** Creates the exception; the message says what to do, if anything can be done. */
  public StoreException(String message, @Nullable Throwable cause) {
    super(message, cause);
  }
}
