package dev.converge.edge.client;

/** Thrown when a command fails validation on the device. The command is not stored. */
public final class RefusedException extends EdgeException {
  /** The command violates a rule of its entity type. */
  public static final String COMMAND = "command";

  /** A value cannot be represented as JSON, or exceeds the limits on numbers or nesting depth. */
  public static final String INVALID_VALUE = "invalid-value";

  /** The command exceeds the cluster's write size limit. */
  public static final String TOO_LARGE = "too-large";

  /** The command depends on a write that was refused. */
  public static final String NEEDS = "needs";

  /** The command is derived from a document that the device has not loaded. */
  public static final String NOT_LOADED = "not-loaded";

  private static final long serialVersionUID = 1L;

  RefusedException(String code, String reason) {
    super(code, reason);
  }
}
