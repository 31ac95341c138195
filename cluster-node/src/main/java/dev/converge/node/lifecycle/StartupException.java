package dev.converge.node.lifecycle;

/**
 * A start-up failure, explained in one clear line that says what to do. The command line prints the
 * message alone and exits with code 1.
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
