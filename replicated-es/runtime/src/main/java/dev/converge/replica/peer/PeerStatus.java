package dev.converge.replica.peer;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import org.jspecify.annotations.Nullable;

/**
 * A peer's status, for operators and metrics.
 *
 * @param name its configured name
 * @param isUp whether the handshake is complete and it was heard from recently
 * @param replica its replica id at the last handshake; null if there was none
 * @param held {origin → LSN} that it reports as stored
 * @param acknowledged the LSN up to which it has stored this node's log
 * @param roundTripMillis smoothed, including the peer's commit; -1 if unknown
 * @param clockSkewMillis how far its clock is ahead of this node's; 0 if unknown
 * @param clockIsOff whether the skew exceeds the limit
 * @param rowsSent since the start, including duplicates
 * @param rowsReceived since the start, including duplicates
 * @param resends how often rows had to be sent again
 * @param convergedMillis the last time at which it had this node's whole log and nothing that this
 *     node lacked, in epoch milliseconds; 0 if never since the start
 * @param saturation the rates of the last minute, if the link to the peer was full throughout
 */
public record PeerStatus(
    String name,
    boolean isUp,
    @Nullable ReplicaId replica,
    VersionVector held,
    long acknowledged,
    long roundTripMillis,
    long clockSkewMillis,
    boolean clockIsOff,
    long rowsSent,
    long rowsReceived,
    long resends,
    long convergedMillis,
    Saturation saturation) {

  /**
   * The rates on a link that is full, in rows per second.
   *
   * @param written the rate at which this node's log grows
   * @param delivered the rate at which the peer stores it
   */
  public record Saturation(double written, double delivered) {
    /** The rates of a link that is not full. */
    public static final Saturation NONE = new Saturation(0, 0);

    /** Returns whether the link is too narrow, so that the peer falls further behind. */
    public boolean fallsBehind() {
      return written > delivered;
    }

    /** Returns the sum of two partitions' rates. */
    public Saturation plus(Saturation other) {
      return new Saturation(written + other.written, delivered + other.delivered);
    }
  }

  /** Creates the status of a peer whose link is not full. */
  public PeerStatus(
      String name,
      boolean isUp,
      @Nullable ReplicaId replica,
      VersionVector held,
      long acknowledged,
      long roundTripMillis,
      long clockSkewMillis,
      boolean clockIsOff,
      long rowsSent,
      long rowsReceived,
      long resends,
      long convergedMillis) {
    this(
        name,
        isUp,
        replica,
        held,
        acknowledged,
        roundTripMillis,
        clockSkewMillis,
        clockIsOff,
        rowsSent,
        rowsReceived,
        resends,
        convergedMillis,
        Saturation.NONE);
  }

  static PeerStatus of(Peer peer) {
    return new PeerStatus(
        peer.name,
        peer.peering.isUp(),
        peer.peering.replica(),
        peer.peering.held(),
        peer.sender.acked(),
        peer.sender.roundTrip(),
        peer.clock.skew().orElse(0),
        peer.clock.isOff(),
        peer.rowsSent,
        peer.rowsReceived,
        peer.sender.resends(),
        peer.convergedMillis,
        peer.rates.saturation());
  }
}
