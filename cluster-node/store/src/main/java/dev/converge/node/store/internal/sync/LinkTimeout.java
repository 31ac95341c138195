package dev.converge.node.store.internal.sync;

import dev.converge.replica.peer.LinkLoad;

/**
 * A timeout for a peer's response that allows for the link: for its round trip, and for the time in
 * which the message may be queued behind others. The caller supplies the time. Not thread-safe.
 */
public final class LinkTimeout {
  /** Queued time still counts a little, so that a loss is noticed on a link that is always busy. */
  private static final int QUEUED_TIME_DIVISOR = 100;

  private final long limitMillis;
  private long lastMillis;
  private double waitedMillis;

  public LinkTimeout(long limitMillis, long nowMillis) {
    this.limitMillis = limitMillis;
    this.lastMillis = nowMillis;
  }

  public void restart(long nowMillis) {
    lastMillis = nowMillis;
    waitedMillis = 0;
  }

  /**
   * Counts the time since the last call, and returns whether the limit is reached.
   *
   * @param mayBeQueued whether the link is busy with messages of the awaited kind
   */
  public boolean hasExpired(long nowMillis, LinkLoad load, boolean mayBeQueued) {
    waitedMillis += (double) (nowMillis - lastMillis) / (mayBeQueued ? QUEUED_TIME_DIVISOR : 1);
    lastMillis = nowMillis;
    return waitedMillis >= limitMillis + 2 * load.roundTrip();
  }
}
