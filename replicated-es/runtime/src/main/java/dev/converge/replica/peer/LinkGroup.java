package dev.converge.replica.peer;

import dev.converge.replica.memory.SharedAccount;
import java.util.concurrent.atomic.AtomicLong;

/**
 * What the links of a node's partitions share: the memory for rows, and a measure of the node's
 * write load. A link that is alone in its group behaves as its settings say. Thread-safe.
 */
public final class LinkGroup {
  /** The number of links that may have a whole window in flight to a peer at once. */
  private static final int WHOLE_WINDOWS = 8;

  /** The rows per second of other partitions from which a link sends only at its ticks. */
  private static final long BUSY_ROWS_PER_SECOND = 800;

  /** The shortest time over which the load is measured. */
  private static final long MEASURE_MILLIS = 10;

  private final int partitions;
  private final SharedAccount recent = new SharedAccount();
  private final SharedAccount early = new SharedAccount();
  private final AtomicLong allRows = new AtomicLong();

  /** Creates the group of a node with so many partitions. */
  public LinkGroup(int partitions) {
    this.partitions = partitions;
  }

  /**
   * Returns the settings of one link. Windows and pages get a fixed share, because all partitions
   * fill theirs at the same moment when a peer returns.
   */
  LinkSettings settingsOfOne(LinkSettings settings) {
    int divisor = Math.max(1, partitions / WHOLE_WINDOWS);
    LinkSettings.Limits all = settings.limits();
    return settings.with(
        new LinkSettings.Limits(
            all.frameBytes(),
            all.chunkBytes(),
            Math.max(1, all.windowBytes() / divisor),
            all.windowRows(),
            all.recentBytes(),
            all.earlyBytes(),
            all.earlyRows(),
            all.batchBytes(),
            all.batchRows(),
            Math.max(1, all.pageBytes() / divisor),
            all.pageRows(),
            all.asks()));
  }

  /** Returns the share of a new link, which counts from {@link Share#join} on. */
  Share share(LinkSettings.Limits limits) {
    return new Share(limits);
  }

  /** One link's part. Confined to its loop, except for {@link #join} and {@link #leave}. */
  final class Share {
    private final LinkSettings.Limits limits;
    private final AtomicLong recentBytes = new AtomicLong();
    private final AtomicLong earlyBytes = new AtomicLong();
    private long ownRows;
    private long othersRows;
    private long measuredAt;
    private boolean hasMeasured;

    private Share(LinkSettings.Limits limits) {
      this.limits = limits;
    }

    void join() {
      recent.join(recentBytes);
      early.join(earlyBytes);
    }

    void leave() {
      recent.leave(recentBytes);
      early.leave(earlyBytes);
    }

    /** Counts committed rows of the link's own log. */
    void wrote(int rows) {
      ownRows += rows;
      allRows.addAndGet(rows);
    }

    /** Reports the machine's memory, and adapts its limits and pace to the other links. */
    void rebalance(LinkMachine machine, long now) {
      machine.limitMemory(
          recent.allowance(recentBytes, limits.recentBytes()),
          RecentRows.KEPT_BYTES / partitions,
          early.allowance(earlyBytes, limits.earlyBytes()));
      recentBytes.set(machine.recentBytes());
      earlyBytes.set(machine.earlyBytes());
      long elapsed = now - measuredAt;
      if (!hasMeasured || elapsed >= MEASURE_MILLIS) {
        long others = allRows.get() - ownRows;
        machine.setNodeBusy(
            hasMeasured && (others - othersRows) * 1_000 / elapsed >= BUSY_ROWS_PER_SECOND);
        othersRows = others;
        measuredAt = now;
        hasMeasured = true;
      }
    }
  }
}
