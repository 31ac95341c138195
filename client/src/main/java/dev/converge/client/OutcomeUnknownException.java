package dev.converge.client;

/**
 * Signals that a write may or may not have been committed: a node may have received it, but the
 * client could not confirm the outcome. A write that fails with any other {@link NoAnswerException}
 * was not executed.
 *
 * <p>An entity command can safely be retried on any node with the same {@link #idempotencyKey}. A
 * store operation cannot; read the key to determine the outcome first.
 */
public final class OutcomeUnknownException extends NoAnswerException {
  private static final long serialVersionUID = 1L;

  private final String idempotencyKey;

  OutcomeUnknownException(String message, Throwable cause, String idempotencyKey) {
    super(message, cause);
    this.idempotencyKey = idempotencyKey;
  }

  /** Returns the request's idempotency key, for {@link Write#key}; empty if it had none. */
  public String idempotencyKey() {
    return idempotencyKey;
  }
}
