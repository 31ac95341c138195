package dev.converge.replica.migration;

import org.jspecify.annotations.Nullable;

/**
 * Thrown when a migration cannot continue. The message says where it stopped and what to do. It is
 * safe to run the migration again.
 */
public final class MigrationException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public MigrationException(String message, @Nullable Throwable cause) {
    super(message, cause);
  }
}
