package dev.converge.node.backup;

import java.io.IOException;

/** A backup that is not to be used; the message says what is wrong with it. */
public final class BackupException extends IOException {
  private static final long serialVersionUID = 1L;

  BackupException(String message) {
    super(message);
  }
}
