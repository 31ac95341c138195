package dev.converge.replica.remote;

/** A call between workers that has failed, and may have taken effect. */
public final class CallException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final boolean isUnanswered;

  private CallException(String message, boolean isUnanswered) {
    super(message, null, false, false);
    this.isUnanswered = isUnanswered;
  }

  /** Returns the exception for a call whose response did not arrive. */
  public static CallException unanswered(String message) {
    return new CallException(message, true);
  }

  /** Returns the exception for a call whose handler threw. */
  public static CallException failed(String message) {
    return new CallException(message, false);
  }

  /** Returns whether the response was lost or late; otherwise the handler has thrown. */
  public boolean isUnanswered() {
    return isUnanswered;
  }
}
