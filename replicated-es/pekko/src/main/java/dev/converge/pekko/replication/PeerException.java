package dev.converge.pekko.replication;

/** Thrown when a request to a peer gets no response. The message gives the cause. */
public final class PeerException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public PeerException(String message) {
    super(message);
  }
}
