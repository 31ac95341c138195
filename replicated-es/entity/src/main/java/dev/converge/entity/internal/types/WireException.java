package dev.converge.entity.internal.types;

import org.jspecify.annotations.Nullable;

/** Thrown for invalid bytes. The message says what was expected and what was found. */
public final class WireException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public WireException(String message, @Nullable Throwable cause) {
    super(message, cause);
  }
}
