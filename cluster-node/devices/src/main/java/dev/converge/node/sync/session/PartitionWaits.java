package dev.converge.node.sync.session;

/** The partitions for which a session waits. Thread-safe. */
public final class PartitionWaits {
  /** A bit for each partition in which a wait for a majority is in progress. */
  private long watched;

  /** When a partition that the device wants was first found closed; 0 for never. */
  private long outageSince;

  /** Returns false if somebody already waits for a majority to have the writes to a partition. */
  public synchronized boolean startWatching(int partition) {
    long before = watched;
    watched |= 1L << partition;
    return watched != before;
  }

  public synchronized void stopWatching(int partition) {
    watched &= ~(1L << partition);
  }

  /** Notes that a wanted partition is closed. Returns true each time that has lasted so long. */
  public synchronized boolean hasWaitedForPartition(long millis, long now) {
    boolean isOver = outageSince != 0 && now - outageSince >= millis;
    if (isOver || outageSince == 0) {
      outageSince = now;
    }
    return isOver;
  }
}
