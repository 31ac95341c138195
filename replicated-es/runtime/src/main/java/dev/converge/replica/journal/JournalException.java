package dev.converge.replica.journal;

import org.jspecify.annotations.Nullable;

/**
 * Thrown when the replica's database cannot be opened, read or written. The message gives the cause
 * and the remedy.
 */
public class JournalException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public JournalException(String message, @Nullable Throwable cause) {
    super(message, cause);
  }
}
