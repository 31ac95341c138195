package dev.converge.node.backup;

import java.io.IOException;

/** Thrown when a backup is unusable; the message names the cause. */
public final class BackupException extends IOException {
  private static final long serialVersionUID = 1L;

  BackupException(String message) {
    super(message);
  }
}
