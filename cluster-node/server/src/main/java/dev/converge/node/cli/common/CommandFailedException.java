package dev.converge.node.cli.common;

/** A command could not do its work; the message is the one line that says why. */
public final class CommandFailedException extends Exception {
  private static final long serialVersionUID = 1L;

  public CommandFailedException(String message) {
    super(message);
  }
}
