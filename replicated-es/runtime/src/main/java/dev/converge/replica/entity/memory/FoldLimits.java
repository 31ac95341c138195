package dev.converge.replica.entity.memory;

import dev.converge.crdt.clock.HybridTimestamp;

/**
 * The bounds on a fold of an entity's journal.
 *
 * @param tailBytes the estimated heap of the events that stay in memory
 * @param window an event that missed at most so many events of a replica knows all of them as
 *     conflicting events
 * @param maxBytes the most heap for events and conflicting events; a fold that needs more fails
 * @param batch the number of rows that are folded together
 * @param spacing the number of events between two tentative snapshots of medium size
 */
public record FoldLimits(long tailBytes, int window, long maxBytes, int batch, int spacing) {
  /** For an operator's repair, which needs the positions of all events. */
  public static final FoldLimits NONE =
      new FoldLimits(Long.MAX_VALUE, Integer.MAX_VALUE, Long.MAX_VALUE, 500, Integer.MAX_VALUE);

  /** A time after every event. */
  public static final HybridTimestamp END_OF_TIME =
      new HybridTimestamp(HybridTimestamp.MAX_MILLIS, HybridTimestamp.MAX_COUNTER);

  /** For folds that belong to no live entity. */
  public static final FoldLimits DEFAULT = of(2 << 20);

  /** Returns the limits of a node. */
  public static FoldLimits of(long tailBytes) {
    return new FoldLimits(tailBytes, 1_000, Runtime.getRuntime().maxMemory() / 3, 500, 2_000);
  }

  /** Returns a number of events that is cheaper to fold than a snapshot is to write and read. */
  public int fewEvents() {
    return spacing / 20;
  }

  public FoldLimits withBatch(int rows) {
    return new FoldLimits(tailBytes, window, maxBytes, rows, spacing);
  }
}
