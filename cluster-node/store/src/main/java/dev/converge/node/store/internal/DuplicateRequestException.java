package dev.converge.node.store.internal;

import dev.converge.node.store.StoreException;

/**
 * A request was not executed because its idempotency key is known, and there is no result to return
 * for it.
 */
public final class DuplicateRequestException extends StoreException {
  private static final long serialVersionUID = 1L;

  private final boolean isMismatch;

  public DuplicateRequestException(boolean isMismatch) {
    super(
        isMismatch
            ? "this 'Idempotency-Key' was already used for a different request; use a"
                + " unique key for each request"
            : "this request was already executed and is deduplicated, but its response is"
                + " no longer cached; read the current value");
    this.isMismatch = isMismatch;
  }

  /** Returns whether the key belongs to another request; otherwise the result was evicted. */
  public boolean isMismatch() {
    return isMismatch;
  }
}
