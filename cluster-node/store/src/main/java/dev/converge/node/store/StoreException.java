package dev.converge.node.store;

import dev.converge.crdt.internal.InternalApi;

/** A complete or partial failure of a store operation; the message is meant for the caller. */
public abstract class StoreException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  @InternalApi
  public StoreException(String message) {
    super(message, null, false, false);
  }

  @InternalApi
  public StoreException(String message, Throwable cause) {
    super(message, cause);
  }
}
