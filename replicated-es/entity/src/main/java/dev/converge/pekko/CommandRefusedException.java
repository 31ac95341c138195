package dev.converge.pekko;

/**
 * Thrown when the entity's rules reject a command. Nothing was written, and retrying does not help.
 */
public class CommandRefusedException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /** Creates the exception with a reason that is returned to the caller. */
  public CommandRefusedException(String reason) {
    super(reason, null, false, false);
  }
}
