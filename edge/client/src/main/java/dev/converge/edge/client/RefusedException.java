package dev.converge.edge.client;

import dev.converge.edge.client.core.EntityName;
import java.util.Collections;
import java.util.Map;
import java.util.StringJoiner;
import java.util.TreeMap;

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

  /** The document would be invalid. See {@link #errors}. */
  public static final String INVALID = "invalid";

  private static final long serialVersionUID = 1L;

  private final TreeMap<String, String> errors = new TreeMap<>();

  RefusedException(String code, String reason) {
    super(code, reason);
  }

  static RefusedException invalid(EntityName name, Map<String, String> errors) {
    StringJoiner reason = new StringJoiner("; ", "the write would make " + name + " invalid: ", "");
    errors.forEach((path, message) -> reason.add(path.isEmpty() ? message : path + ": " + message));
    RefusedException refusal = new RefusedException(INVALID, reason.toString());
    refusal.errors.putAll(errors);
    return refusal;
  }

  /**
   * Returns the messages of the {@link Validator} by JSON Pointer. The map is empty unless the code
   * is {@link #INVALID}.
   */
  public Map<String, String> errors() {
    return Collections.unmodifiableMap(errors);
  }
}
