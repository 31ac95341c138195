package dev.converge.node.store;

import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.pekko.NodeClock;

/**
 * The identity and clock with which this node writes. Thread-safe.
 *
 * @param replica the node's name
 * @param clock the node's clock
 * @param life a boundary between process runs: the sequence numbers of this run's dots are greater,
 *     and those of earlier runs are smaller; 0 if there was no earlier run
 */
public record Writer(ReplicaId replica, NodeClock clock, long life) {
  /** Creates a writer for a node's first process run. */
  public Writer(ReplicaId replica, NodeClock clock) {
    this(replica, clock, 0);
  }

  /**
   * Returns the replica id for new sequence elements, which is specific to this process run of the
   * node.
   */
  ReplicaId elements() {
    return life == 0 ? replica : new ReplicaId(replica.name(), life);
  }

  /** Returns a timestamp later than any that this node has issued or observed. */
  public HybridTimestamp now() {
    return clock.nowForWrite();
  }

  /**
   * Returns a timestamp that is also later than {@code seen}, so that a write with it wins over a
   * write made at {@code seen}.
   */
  public HybridTimestamp nowAfter(HybridTimestamp seen) {
    clock.observe(seen);
    return clock.nowForWrite();
  }
}
