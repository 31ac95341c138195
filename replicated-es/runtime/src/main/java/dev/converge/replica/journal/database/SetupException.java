package dev.converge.replica.journal.database;

import org.jspecify.annotations.Nullable;

/**
 * Thrown when a database cannot be prepared for use. The message gives the cause and the remedy.
 */
public final class SetupException extends Exception {
  private static final long serialVersionUID = 1L;

  SetupException(String message, @Nullable Throwable cause) {
    super(message, cause);
  }
}
