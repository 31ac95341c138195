package dev.converge.examples;

/** Thrown when a node returns an error response. */
public final class NodeException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /** The HTTP status code. */
  private final int status;

  NodeException(int status, String message) {
    super(message);
    this.status = status;
  }

  /** Returns the HTTP status code. */
  public int status() {
    return status;
  }
}
