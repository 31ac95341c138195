package dev.converge.replica.peer;

/**
 * The present use of the link to a peer, by all its channels. A flag is set while such messages
 * wait for the link, and for about two seconds afterwards. They are then slow, not lost, so a
 * timeout should not count that time. A link that keeps up has no flag set.
 *
 * @param sendsRows whether {@link Traffic#ROWS} wait at this node
 * @param sendsBulk whether {@link Traffic#BULK} messages wait at this node
 * @param receivesRows whether rows wait at the peer, or have partly arrived
 * @param receivesBulk whether bulk messages wait at the peer, or have partly arrived
 * @param roundTrip the latest round trip of the network, in milliseconds; 0 if unknown
 * @param minRoundTrip the round trip without queueing; 0 if unknown
 */
public record LinkLoad(
    boolean sendsRows,
    boolean sendsBulk,
    boolean receivesRows,
    boolean receivesBulk,
    long roundTrip,
    long minRoundTrip) {
  /** The load of a link of which nothing is known. */
  public static final LinkLoad IDLE = new LinkLoad(false, false, false, false, 0, 0);

  /** Returns the load of two connections with one peer. */
  public LinkLoad and(LinkLoad other) {
    return new LinkLoad(
        sendsRows || other.sendsRows,
        sendsBulk || other.sendsBulk,
        receivesRows || other.receivesRows,
        receivesBulk || other.receivesBulk,
        Math.max(roundTrip, other.roundTrip),
        Math.max(minRoundTrip, other.minRoundTrip));
  }
}
