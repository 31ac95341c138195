package dev.converge.replica.replay;

import org.jspecify.annotations.Nullable;

/** Thrown when a file is not a valid history or is damaged. The message gives the line number. */
public final class HistoryException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  HistoryException(String message, @Nullable Throwable cause) {
    super(message, cause);
  }
}
