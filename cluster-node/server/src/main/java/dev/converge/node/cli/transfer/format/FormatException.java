package dev.converge.node.cli.transfer.format;

import java.io.IOException;

/** A file that cannot be read. The message names the cause and the remedy. */
public final class FormatException extends IOException {
  private static final long serialVersionUID = 1L;

  FormatException(String message) {
    super(message);
  }

  FormatException(String message, Throwable cause) {
    super(message, cause);
  }
}
