package dev.converge.node.cli.transfer;

/** A row that cannot become a command. The import rejects it and continues. */
final class InvalidRowException extends Exception {
  private static final long serialVersionUID = 1L;

  InvalidRowException(String reason) {
    super(reason, null, false, false);
  }

  String reason() {
    return String.valueOf(getMessage());
  }
}
