package dev.converge.edge.client;

import dev.converge.edge.client.core.SyncError;

/** An error of the edge client, with a machine-readable code. */
public class EdgeException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final String code;

  EdgeException(String code, String message) {
    super(message);
    this.code = code;
  }

  static EdgeException closed() {
    return new EdgeException(SyncError.CLOSED, "the device is closed");
  }

  /**
   * Returns the error code: a constant of {@link SyncError} or {@link RefusedException}, or a code
   * sent by a gateway.
   */
  public String code() {
    return code;
  }
}
