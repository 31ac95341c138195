package dev.converge.node.cli.transfer;

/** A failure that stops an import or export. The message names the cause and the remedy. */
public final class TransferException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  TransferException(String message) {
    super(message);
  }

  TransferException(String message, Throwable cause) {
    super(message, cause);
  }

  /** Quotes a value for a message, shortened if necessary. */
  static String quoted(String value) {
    return "'" + (value.length() > 80 ? value.substring(0, 77) + "..." : value) + "'";
  }
}
