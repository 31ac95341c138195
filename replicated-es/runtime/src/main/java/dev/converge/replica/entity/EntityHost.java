package dev.converge.replica.entity;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.entity.internal.types.EventRecord;
import dev.converge.entity.internal.value.HandlerChecks;
import dev.converge.pekko.EntityType;
import dev.converge.replica.clock.HybridClock;
import dev.converge.replica.entity.storage.OptionalSteps;
import dev.converge.replica.journal.ReplicaLog;
import dev.converge.replica.replication.ReplicaState.Frontier;
import dev.converge.replica.snapshot.CheckpointStore;
import dev.converge.replica.trace.WriteTraces;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * The node services that a live entity needs. Thread-safe; nothing blocks but on {@link #blocking}.
 */
interface EntityHost {
  /** Returns this replica's id. */
  ReplicaId self();

  /** Returns the node's clock. */
  HybridClock clock();

  /** Returns the node's journal. */
  ReplicaLog log();

  /** Returns the snapshot store, whose failures are those of optional steps. */
  CheckpointStore checkpoints();

  OptionalSteps optionalSteps();

  /** Returns whether an entity's snapshots are being replaced, so that it must write none. */
  boolean isRefolding(String key);

  /** Returns the reader whose observer is offered the states after writes. */
  StateReader stateReader();

  /** Returns the spans of writes. */
  WriteTraces traces();

  /** Stores an entity's new events. */
  CompletionStage<Void> write(String key, List<EventRecord> events);

  /** Returns whether this node belongs to a replica set. */
  boolean isInSet();

  /**
   * Returns the known progress of all replicas; all rows that it depends on have been dispatched.
   */
  Frontier frontier();

  /**
   * Returns the LSN after which local events of the type must stay in memory, as they are still
   * awaited.
   */
  long holdBehind(EntityType<?, ?, ?> type, String key);

  /** Reports a change in whether an entity has conflicts that await a human decision. */
  void conflicts(String key, boolean open);

  /**
   * Reports how many of an entity's conflicts are about events that were set aside.
   *
   * @return true for the first such entity of its type since the start
   */
  boolean setAside(String key, int events);

  /**
   * Raises or clears the alarm for an entity on which its type's code fails.
   *
   * @param why null if the code no longer fails
   * @return whether the alarm is new
   */
  boolean failing(String key, @Nullable String why);

  /** Returns the checks that the entities of a type share. */
  HandlerChecks handlerChecks(String type);

  /** Sets whether an entity gets frontier updates immediately rather than periodically. */
  void waitsForFrontier(EntityHandle handle, boolean waits);

  /** Returns whether subscribers may keep another entity of so many bytes in memory. */
  boolean hasRoomToFollow(long bytes);

  /** Returns how many bytes of events that are not final one entity may keep in memory now. */
  long tailBytes();

  /** Returns the executor for blocking database calls. */
  Executor blocking();

  /** Returns the executor for long folds of the journal, which runs only a few at a time. */
  Executor longFolds();

  /**
   * Like {@link #longFolds}, for entities that cannot respond meanwhile and must not wait for
   * others.
   */
  Executor longLoads();

  /** Returns the executor for the loads of large entities, which runs only a few at a time. */
  Executor largeLoads();

  /** Returns this replica's floor as {origin → LSN}. */
  VersionVector ownFloor();

  /** Returns the number of newly released events that triggers a snapshot. */
  long checkpointEvents();

  /**
   * Returns the least time between snapshots. An entity that leaves memory also writes one, given a
   * tenth of {@link #checkpointEvents}.
   */
  Duration checkpointInterval();

  /** Returns the monotonic time that measures {@link #checkpointInterval}. */
  long nanoTime();
}
