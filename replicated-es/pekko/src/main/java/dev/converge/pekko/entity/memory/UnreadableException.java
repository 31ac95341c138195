package dev.converge.pekko.entity.memory;

import org.jspecify.annotations.Nullable;

/** The rows of an entity are not what was written; the message names entity and row. */
public final class UnreadableException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public UnreadableException(String message, @Nullable Throwable cause) {
    super(message, cause);
  }
}
