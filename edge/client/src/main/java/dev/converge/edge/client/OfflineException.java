package dev.converge.edge.client;

/** The requested data is not on the device, and no gateway has provided it. */
public final class OfflineException extends EdgeException {
  private static final long serialVersionUID = 1L;

  OfflineException(String code, String reason) {
    super(code, reason);
  }
}
