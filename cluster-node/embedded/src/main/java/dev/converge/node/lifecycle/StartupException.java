package dev.converge.node.lifecycle;

/**
 * Thrown when a node cannot start. The message is one line with the cause and the remedy. The
 * command line prints only the message and exits with code 1.
 */
public final class StartupException extends Exception {
  private static final long serialVersionUID = 1L;

  public StartupException(String line) {
    super(line);
  }

  /** Creates the exception with the line to print and a cause for debugging. */
  public StartupException(String line, Throwable cause) {
    super(line, cause);
  }
}
