package dev.converge.replica.remote;

/**
 * The cause of a failure that will pass, because derived data is catching up with the journal. It
 * keeps its class between workers.
 */
public final class LagException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public LagException(String message) {
    super(message);
  }
}
