package dev.converge.replica.entity;

import dev.converge.replica.clock.HybridClock;
import dev.converge.replica.journal.DamagedRowException;
import dev.converge.replica.journal.ReplicaLog;
import dev.converge.replica.replication.PeerRequests;
import dev.converge.replica.replication.ReplicaState;
import dev.converge.replica.snapshot.CheckpointStore;
import dev.converge.replica.trace.WriteTraces;
import dev.converge.replica.wire.LogRow;
import java.time.Duration;
import java.util.List;

/** The node components that entities depend on. */
public interface EntityEnvironment {
  /** Returns the node's journal. */
  ReplicaLog log();

  /** Returns the snapshot store. */
  CheckpointStore checkpoints();

  /** Returns the remaining journal queries. */
  Rows rows();

  /** Returns the replica set and its members' progress. */
  ReplicaState replicas();

  /** Returns the interface for requests to other nodes. */
  PeerRequests peers();

  /** Returns the node's clock. */
  HybridClock clock();

  /** Returns the spans of writes. */
  default WriteTraces traces() {
    return WriteTraces.OFF;
  }

  /** Rows of a journal by entity. Blocks on the database. */
  interface Rows {
    /**
     * Returns the keys with at least one row that start with {@code prefix}, behind {@code after},
     * sorted.
     */
    List<String> keys(String prefix, String after, int limit);

    /** Reads all rows of an entity, and returns the errors of the damaged ones. */
    List<DamagedRowException> damaged(String key);

    /** Replaces a damaged row with an intact copy; returns false if the row is not damaged. */
    boolean repair(LogRow copy);
  }

  /** The timeouts and limits of entities. */
  interface Settings {
    /** Returns how long an idle entity stays in memory. */
    Duration idleTime();

    /** Returns the default request timeout. */
    Duration askTimeout();

    /** Returns the most entities allowed in memory at once. */
    int maxLive();

    /** Returns the number of newly released events that triggers a snapshot. */
    long checkpointEvents();

    /** Returns the least time between two snapshots of an entity. */
    Duration checkpointInterval();
  }
}
