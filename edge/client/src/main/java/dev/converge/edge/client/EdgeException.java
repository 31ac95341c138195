package dev.converge.edge.client;

import dev.converge.edge.client.core.SyncError;

/** A failure of the device client, with a code that programs can test. */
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

  /** Returns a code of {@link SyncError} or {@link RefusedException}, or one from a gateway. */
  public String code() {
    return code;
  }
}
