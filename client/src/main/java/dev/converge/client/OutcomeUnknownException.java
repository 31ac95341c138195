package dev.converge.client;

/**
 * A failure that leaves it unknown whether a write took effect: a node may have received it and can
 * no longer be asked. A write that fails without an answer in any other way was not executed.
 *
 * <p>An entity's command can be run again with {@link #idempotencyKey}, at any node, and counts
 * once. An operation of the store cannot: read the key first.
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
