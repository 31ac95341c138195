package dev.converge.edge.client;

/** A failure because the requested data is not on the device and no gateway is reachable. */
public final class OfflineException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  OfflineException(String reason) {
    super(reason);
  }
}
