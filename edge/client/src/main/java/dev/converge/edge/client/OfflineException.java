package dev.converge.edge.client;

/**
 * Thrown when the local state does not satisfy a read and no gateway could provide the requested
 * state.
 */
public final class OfflineException extends EdgeException {
  private static final long serialVersionUID = 1L;

  OfflineException(String code, String reason) {
    super(code, reason);
  }
}
