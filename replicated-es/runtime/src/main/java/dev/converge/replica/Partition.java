package dev.converge.replica;

import dev.converge.pekko.Entities;
import dev.converge.replica.journal.JournalDatabase;
import dev.converge.replica.membership.Replicas;
import dev.converge.replica.partition.PartitionId;
import dev.converge.replica.peer.PeerLink;

/**
 * A partition from its opening to its closing: a replica with its own logs, replica set, clock and
 * finality. Its peers and members have {@linkplain PartitionId#replicaName replica names}. A
 * partition that is opened again is a new instance. Thread-safe.
 */
public interface Partition {
  PartitionId id();

  /** Returns the entities of this partition only. */
  Entities entities();

  Replicas replicas();

  PeerLink link();

  JournalDatabase database();

  /**
   * Registers an action that releases what was attached to this instance. It runs before the
   * partition's own parts stop, or at once if they already have.
   */
  void onClose(Runnable action);

  /** Returns whether the node or region of this name is suspended in this partition. */
  default boolean isSuspended(String node) {
    return replicas().suspended().stream().anyMatch(it -> id().nodeName(it.name()).equals(node));
  }

  /**
   * Returns the time up to which this partition has every write that any node has accepted, in
   * milliseconds. That is the final time, but 0 while the writes of a suspended member may still
   * return with later timestamps. The writes of a released member do not count.
   */
  default long completeMillis() {
    long finalMillis = entities().finalTime().millis();
    return replicas().hasAwaitedTail() ? 0 : finalMillis;
  }
}
