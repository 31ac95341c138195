package dev.converge.replica.entity.memory;

import org.jspecify.annotations.Nullable;

/**
 * Thrown when an entity's rows are damaged or missing. The message names the entity and the row.
 */
public final class UnreadableException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public UnreadableException(String message, @Nullable Throwable cause) {
    super(message, cause);
  }
}
