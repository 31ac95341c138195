package dev.converge.replica.replication;

import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.internal.membership.ReplicaSet;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * The entities' view of the replica set: permission to write, finality, and each replica's
 * progress. Thread-safe; nothing blocks.
 */
public interface ReplicaState {
  /**
   * The known progress of all replicas. Never goes back within a process.
   *
   * @param finalTime events at or before it are final
   * @param stable {origin → LSN} that every member has
   * @param floor {origin → LSN} that every event to come counts as seen
   * @param unrepeatable no event to come repeats the request of an event at or before this time
   */
  record Frontier(
      HybridTimestamp finalTime,
      VersionVector stable,
      VersionVector floor,
      HybridTimestamp unrepeatable) {
    /** Creates a frontier at which any request may still be repeated. */
    public Frontier(HybridTimestamp finalTime, VersionVector stable, VersionVector floor) {
      this(finalTime, stable, floor, HybridTimestamp.ZERO);
    }

    /** Nothing is known. */
    public static final Frontier NONE =
        new Frontier(HybridTimestamp.ZERO, VersionVector.empty(), VersionVector.empty());
  }

  /** Returns the newest frontier. */
  Frontier frontier();

  /**
   * Returns the positions, {origin → LSN}, that local events count as seen whatever a client says.
   * When minting an event, take its time first and read this afterwards: a floor announced after
   * that time applies only to later events.
   */
  default VersionVector ownFloor() {
    return VersionVector.empty();
  }

  /** Returns the members for which finality has waited for a second or more. */
  default CompletionStage<List<ReplicaId>> heldBackBy() {
    return CompletableFuture.completedFuture(List.of());
  }

  /** Calls {@code listener} whenever the frontier has moved, on the replication's thread. */
  void onFrontier(Runnable listener);

  /**
   * Returns a message for the caller on why commands are refused and what will change that; null if
   * they are accepted.
   */
  @Nullable String refusesWrites();

  /** Returns the present set of replicas; null while none is formed. */
  @Nullable ReplicaSet set();

  /** Returns whether the member of this name is released, so that nothing waits for it. */
  default boolean isReleased(String name) {
    return false;
  }

  /** Returns the members that are not suspended; null while no set is formed. */
  default @Nullable ReplicaSet activeSet() {
    return set();
  }

  /**
   * Returns the epoch in which this replica last reopened its log after a suspension; 0 if never.
   */
  default long reopenedIn() {
    return 0;
  }

  /**
   * Returns whether some of these rows, {origin → LSN}, are writes of a suspended member that have
   * not returned yet. Call it after {@link #reachable}, which omits them.
   */
  default boolean awaitsTail(VersionVector rows) {
    return false;
  }

  /**
   * Returns the part of these rows, {origin → LSN}, that can still arrive. Rows held only by a
   * retired replica with a lost disk never do.
   */
  default VersionVector reachable(VersionVector rows) {
    return rows;
  }

  /**
   * Returns whether these rows, {origin → LSN}, came after the backup that this set of replicas
   * began with, or were lost by a database. Nobody will ever have them.
   */
  default boolean isGivenUp(VersionVector rows) {
    return false;
  }

  /**
   * Returns whether some of these rows, {origin → LSN}, are writes of a retired replica that no
   * member has or is recovering.
   */
  default boolean isLost(VersionVector rows) {
    return false;
  }

  /** Returns whether this node has acknowledged writes to an entity that it could not recover. */
  default boolean hasUnrecovered(String key) {
    return false;
  }

  /**
   * Completes when so many replicas, this one included, have said that they hold all of {@code
   * rows}.
   *
   * @param replicas at least 1; 0 for a majority of the present set
   * @param rows {origin → LSN}
   * @return fails with a {@link java.util.concurrent.TimeoutException} after {@code limit}
   */
  CompletionStage<Void> heldBy(int replicas, VersionVector rows, Duration limit);

  /**
   * Asks the members what they hold.
   *
   * @return the join of what a majority holds, this replica included, asked after this call began;
   *     fails with a {@link java.util.concurrent.TimeoutException} after {@code limit}
   */
  CompletionStage<VersionVector> majorityHolds(Duration limit);

  /**
   * Asks all members to publish a watermark at once. It is only a hint: they also do so shortly
   * after they have stored an event.
   */
  default void hurryFinality() {}

  /** Works like {@link #hurryFinality()} for a client that waits until a time is final. */
  default void hurryFinality(HybridTimestamp time) {
    hurryFinality();
  }

  /**
   * Asks all active members what they hold, once. The result covers every row that was final
   * anywhere before this call.
   *
   * @return fails within a few seconds if a member does not respond, or this replica may no longer
   *     be one
   */
  default CompletionStage<VersionVector> allHold() {
    return CompletableFuture.failedFuture(new UnsupportedOperationException("it has no members"));
  }
}
