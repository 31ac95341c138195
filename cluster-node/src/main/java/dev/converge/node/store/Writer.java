package dev.converge.node.store;

import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.pekko.NodeClock;

/**
 * The identity and clock with which this node writes. Thread-safe.
 *
 * @param replica the node's name
 * @param clock the node's clock
 * @param life all dots of this life of the node's memory are above this number, all of earlier
 *     lives below; 0 if there was no earlier one
 */
public record Writer(ReplicaId replica, NodeClock clock, long life) {
  /** Creates a writer in its first life. */
  public Writer(ReplicaId replica, NodeClock clock) {
    this(replica, clock, 0);
  }

  /**
   * Returns the replica id for new sequence elements, which is specific to this life of the node.
   */
  ReplicaId elements() {
    return life == 0 ? replica : new ReplicaId(replica.name(), life);
  }

  /** Returns a time later than every one given or observed on this node. */
  public HybridTimestamp now() {
    return clock.now();
  }

  /**
   * Returns a time later than {@code seen} too: a write at it wins over one made at {@code seen}.
   */
  public HybridTimestamp nowAfter(HybridTimestamp seen) {
    clock.observe(seen);
    return clock.now();
  }
}
