package dev.converge.edge.client;

/** The device can tell that a command is not acceptable. Nothing was stored. */
public final class RefusedException extends EdgeException {
  /** The command breaks a rule of its entity type. */
  public static final String COMMAND = "command";

  /** A value has no JSON form, or exceeds the limits of numbers or of nesting. */
  public static final String INVALID_VALUE = "invalid-value";

  /** The command is larger than the cluster accepts. */
  public static final String TOO_LARGE = "too-large";

  /** The write that it depends on was refused. */
  public static final String NEEDS = "needs";

  /** The command is derived from a document that the device has not loaded. */
  public static final String NOT_LOADED = "not-loaded";

  private static final long serialVersionUID = 1L;

  RefusedException(String code, String reason) {
    super(code, reason);
  }
}
