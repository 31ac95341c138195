package dev.converge.client;

/**
 * Signals that no node responded in time. The call had no effect, unless this is an {@link
 * OutcomeUnknownException}.
 */
public class NoAnswerException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  NoAnswerException(String message, Throwable cause) {
    super(message, cause);
  }
}
