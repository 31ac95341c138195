package dev.converge.pekko;

import dev.converge.crdt.internal.InternalApi;

/**
 * Thrown when a command is about to run after its {@linkplain RunOptions#notAfter deadline}.
 * Nothing was written, and this node will not apply the command later.
 */
public final class CommandTooLateException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /** Creates the exception for a command that was {@code millis} late. */
  public CommandTooLateException(long millis) {
    super("the command missed its deadline by " + millis + " ms", null, false, false);
  }

  @InternalApi
  public CommandTooLateException(String message) {
    super(message, null, false, false);
  }
}
