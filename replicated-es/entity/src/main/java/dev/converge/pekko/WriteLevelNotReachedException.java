package dev.converge.pekko;

/**
 * Thrown when a command's events are committed locally but did not reach the required number of
 * replicas, or finality, within the timeout. The events remain committed and will be replicated; do
 * not resend the command.
 */
public final class WriteLevelNotReachedException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final transient EntityAnswer<?> answer;

  /** Creates the exception with the local replica's response. */
  public WriteLevelNotReachedException(String message, EntityAnswer<?> answer) {
    super(message, null, false, false);
    this.answer = answer;
  }

  /** Returns the command's local result. */
  public EntityAnswer<?> answer() {
    return answer;
  }
}
