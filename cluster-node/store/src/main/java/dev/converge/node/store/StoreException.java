package dev.converge.node.store;

/** A complete or partial failure of a store operation; the message is meant for the caller. */
public abstract class StoreException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  StoreException(String message) {
    super(message, null, false, false);
  }

  StoreException(String message, Throwable cause) {
    super(message, cause);
  }
}
