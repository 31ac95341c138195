package dev.converge.edge.client;

import dev.converge.edge.client.core.EntityName;
import dev.converge.pekko.RefusalCodes;
import java.util.Collections;
import java.util.Map;
import java.util.StringJoiner;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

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

  private final @Nullable String refusalCode;

  RefusedException(String code, String reason) {
    this(code, reason, RefusalCodes.REFUSED);
  }

  RefusedException(String code, String reason, String refusalCode) {
    super(code, reason);
    this.refusalCode = refusalCode.equals(RefusalCodes.REFUSED) ? null : refusalCode;
  }

  static RefusedException invalid(EntityName name, Map<String, String> errors) {
    StringJoiner reason = new StringJoiner("; ", "the write would make " + name + " invalid: ", "");
    errors.forEach((path, message) -> reason.add(path.isEmpty() ? message : path + ": " + message));
    RefusedException refusal = new RefusedException(INVALID, reason.toString());
    refusal.errors.putAll(errors);
    return refusal;
  }

  /**
   * Returns the code with which the entity type has refused the command, such as {@code sold-out};
   * null if it has named none.
   */
  public @Nullable String refusalCode() {
    return refusalCode;
  }

  /**
   * Returns the messages of the {@link Validator} by JSON Pointer. The map is empty unless the code
   * is {@link #INVALID}.
   */
  public Map<String, String> errors() {
    return Collections.unmodifiableMap(errors);
  }
}
