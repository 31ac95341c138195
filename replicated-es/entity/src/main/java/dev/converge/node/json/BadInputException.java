package dev.converge.node.json;

import org.jspecify.annotations.Nullable;

/**
 * Thrown when external input is invalid. The message explains the problem and how to fix it.
 * Nothing was changed.
 */
public final class BadInputException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final @Nullable String field;

  /** Creates an error with a message for the sender. */
  public BadInputException(String message) {
    this(message, null);
  }

  /** Creates an error about one field, or about the whole input if {@code field} is null. */
  public BadInputException(String message, @Nullable String field) {
    super(message, null, false, false);
    this.field = field;
  }

  /**
   * Returns the invalid, missing or unknown field; null if the error is not about a single field.
   */
  public @Nullable String field() {
    return field;
  }
}
