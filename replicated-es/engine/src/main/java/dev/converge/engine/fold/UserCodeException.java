package dev.converge.engine.fold;

/**
 * A failure in the application's code, such as a handler, a codec or a hook. It fails one request
 * and does not affect the process. A command that fails with this exception has stored nothing.
 *
 * <p>The cause is what the code threw, for example a {@link StackOverflowError}.
 */
public final class UserCodeException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /**
   * Creates the exception.
   *
   * @param message a description of the code that failed and of the cause
   */
  public UserCodeException(String message, Throwable cause) {
    super(message, cause);
  }
}
