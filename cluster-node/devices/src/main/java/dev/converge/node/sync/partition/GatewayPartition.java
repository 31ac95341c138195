package dev.converge.node.sync.partition;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.edge.protocol.internal.Loss;
import dev.converge.engine.internal.membership.Lineage;
import dev.converge.node.changes.KeyPage;
import dev.converge.node.changes.KeySelection;
import dev.converge.node.changes.RecentChanges;
import dev.converge.pekko.EntityAnswer;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.ReadLevel;
import dev.converge.pekko.SessionToken;
import dev.converge.replica.partition.PartitionId;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * One partition as a gateway sees it, from its opening to its closing. Positions are those of this
 * partition's logs. Thread-safe; nothing blocks.
 */
public interface GatewayPartition {
  /** The longest single wait for a majority; see {@link #safe}. */
  Duration SAFE_LIMIT = Duration.ofSeconds(30);

  PartitionId id();

  /**
   * Checks that what is cached of this partition may be served.
   *
   * @throws dev.converge.pekko.EntityUnavailableException if another process may own the journal
   */
  default void requireConfirmed() {}

  /** Returns the latest changes of this partition. */
  RecentChanges recent();

  /**
   * Returns a time, in milliseconds since 1970, that no event here is later than. It advances only
   * with events. Needed only if there are several partitions.
   */
  long newestEvent();

  /**
   * Returns the time, in milliseconds since 1970, up to which all events are present and final. A
   * request to an entity after this call sees them.
   */
  long finalTo();

  /** Returns whether the replica began without data, and does not serve that of its set yet. */
  default boolean isJoining() {
    return false;
  }

  /** Asks the cluster to move {@link #finalTo} up to the present, which an idle one does not do. */
  default void requestFinality() {}

  /**
   * Returns whether these rows were discarded because the cluster was restored from an older
   * backup.
   */
  default boolean isGivenUp(VersionVector rows) {
    return false;
  }

  /** Returns whether that restore was one to an earlier moment, by {@code --until}. */
  default boolean isRolledBack() {
    return false;
  }

  /** Returns the rows that are stored here, {origin → LSN}. */
  VersionVector held();

  /** Returns what positions in this partition imply. */
  default Lineage lineage() {
    return Lineage.NONE;
  }

  /** Caps positions at the ends of retired replicas' logs. */
  default VersionVector reachable(VersionVector rows) {
    return rows;
  }

  /** Returns whether no other node can have rows of this log that are missing here. */
  boolean hasWholeLog(ReplicaId origin);

  /**
   * Compares a log up to a position that it has reached with the time of a {@code TimedPositions}.
   */
  CompletionStage<LogMatch> match(ReplicaId origin, long lsn, long time);

  /** Completes when a majority of the replicas has these rows; fails if that takes too long. */
  CompletionStage<Void> safe(SessionToken rows, Duration limit);

  /**
   * Returns the ids of entities that begin with {@code prefix}, sorted, also of erased ones.
   *
   * @param after only ids after this one; empty for all
   */
  CompletionStage<List<String>> ids(
      EntityType<?, ?, ?> type, String prefix, String after, int limit);

  /** Works like {@link dev.converge.pekko.EntityRef#get}. */
  <S> CompletionStage<EntityAnswer<S>> read(
      EntityType<?, ?, S> type, String id, ReadLevel level, Duration limit);

  /**
   * Reads an entity as it was when the partition held exactly these rows; empty if it cannot be
   * folded any more.
   */
  <S> CompletionStage<Optional<EntityAnswer<S>>> readAt(
      EntityType<?, ?, S> type, String id, VersionVector rows);

  /**
   * Works like {@link RecentChanges#since} on the scope index; empty if that cannot tell either.
   */
  default CompletionStage<Optional<KeyPage>> changed(
      VersionVector position, KeySelection want, String after, int limit) {
    return CompletableFuture.completedFuture(Optional.empty());
  }

  /** Works like {@link LostWrites#find}, which a host runs with {@code finder}. */
  default CompletionStage<List<Loss>> lostWrites(LossQuery query, LostWrites finder) {
    return CompletableFuture.completedFuture(List.of());
  }

  /** Returns whether some of these rows are known to be only at a suspended member. */
  default boolean awaitsTail(VersionVector rows) {
    return false;
  }

  /** Returns whether some of these rows are missing here, and can still arrive. */
  default boolean awaits(VersionVector rows) {
    return !held().covers(reachable(rows)) || awaitsTail(rows);
  }

  /** Returns rows that every member is known to have. */
  default VersionVector stable() {
    return VersionVector.empty();
  }

  /** Returns whether no suspension or retirement can cut off a batch among these rows. */
  default boolean areBatchesStable(VersionVector rows) {
    return stable().covers(recent().batchesWithin(rows));
  }
}
