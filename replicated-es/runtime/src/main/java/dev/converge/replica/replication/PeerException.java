package dev.converge.replica.replication;

/** Thrown when a request to a peer gets no response. The message gives the cause. */
public final class PeerException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final boolean isInterrupted;

  public PeerException(String message) {
    this(message, false);
  }

  private PeerException(String message, boolean isInterrupted) {
    super(message);
    this.isInterrupted = isInterrupted;
  }

  /** Returns the failure of a request whose peer was lost before it responded. */
  public static PeerException interrupted(String peer) {
    return new PeerException(peer + " is unreachable or has restarted", true);
  }

  /** Returns the failure of a request whose peer was lost before it could be sent. */
  public static PeerException unreachable(String peer) {
    return new PeerException(peer + " is unreachable", true);
  }

  /** Returns whether the peer was lost, which says nothing about its ability to respond. */
  public boolean isInterrupted() {
    return isInterrupted;
  }
}
