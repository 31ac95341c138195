package dev.converge.pekko;

/**
 * A command came to be run after the {@linkplain RunOptions#notAfter latest time} that its events
 * may have. Nothing was done, and nothing will come of it here.
 */
public final class CommandTooLateException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /** Creates the exception for a command that was {@code millis} late. */
  public CommandTooLateException(long millis) {
    super("it came " + millis + " ms after its time", null, false, false);
  }
}
