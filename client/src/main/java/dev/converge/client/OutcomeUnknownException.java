package dev.converge.client;

/**
 * Signals that a write may or may not have been committed: a node may have received it, but the
 * client could not confirm the outcome. A write that fails with any other {@link NoAnswerException}
 * was not executed.
 *
 * <p>Repeat the call with {@link Write#key} and the {@link #idempotencyKey}; it then takes effect
 * once. Every node recognizes the key of an entity command. That of a store operation is known only
 * to the node that has received it, for 10 minutes, so repeat it with the same client. If that node
 * has restarted, the outcome stays unknown.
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
