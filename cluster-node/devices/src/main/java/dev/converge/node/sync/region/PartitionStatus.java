package dev.converge.node.sync.region;

import static dev.converge.node.changes.remote.SyncWire.STAMP;
import static dev.converge.node.changes.remote.SyncWire.TEXT;
import static dev.converge.node.changes.remote.SyncWire.VARINT;
import static dev.converge.replica.remote.Wire.FIXED64;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.node.changes.RecentChanges;
import dev.converge.node.changes.TimedPositions;
import dev.converge.node.sync.partition.GatewayPartition;
import dev.converge.replica.remote.Wire;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The status that a host sends to a worker that follows its partition. Its components, and those of
 * the records in it, define a message format.
 *
 * @param isContinuous whether the partition has all that the worker has seen of it, unchanged
 * @param ends the end of each log that the partition has or that the worker has named
 * @param changes the changes after the worker's position
 */
record PartitionStatus(
    boolean isContinuous,
    long finalTo,
    long newestEvent,
    boolean isRolledBack,
    Map<ReplicaId, LogEnd> ends,
    RecentChanges.Delta changes) {
  static final Wire<PartitionStatus> WIRE =
      Wire.of(
          PartitionStatus.class,
          FIXED64.at("finalTo"),
          FIXED64.at("newestEvent"),
          Wire.REPLICA
              .mapTo(Wire.of(LogEnd.class, VARINT.at("cutOff"), VARINT.at("givenUpAfter")))
              .at("ends"),
          Wire.of(Changes.class, TEXT.mapTo(Wire.VECTOR).nullableAt("newest"))
              .as(Changes::delta, Changes::of)
              .at("changes"));

  /**
   * A delta as it is sent. Batches travel as entries without positions: {@link #BATCHED} by itself,
   * and before each key that a batch has changed.
   */
  record Changes(VersionVector upTo, @Nullable Map<String, VersionVector> newest) {
    /** No key starts with it. */
    private static final String BATCHED = "~";

    static Changes of(RecentChanges.Delta delta) {
      Map<String, VersionVector> newest = delta.newest();
      Set<String> batched = delta.batched();
      if (newest == null || batched == null) {
        return new Changes(delta.upTo(), newest);
      }
      Map<String, VersionVector> all = new LinkedHashMap<>(newest);
      all.put(BATCHED, VersionVector.empty());
      batched.forEach(key -> all.put(BATCHED + key, VersionVector.empty()));
      return new Changes(delta.upTo(), all);
    }

    RecentChanges.Delta delta() {
      Map<String, VersionVector> all = newest;
      if (all == null || !all.containsKey(BATCHED)) {
        return new RecentChanges.Delta(upTo, all, null);
      }
      Map<String, VersionVector> changed = new LinkedHashMap<>(all);
      changed.values().removeIf(VersionVector::isEmpty);
      Set<String> batched = new HashSet<>(changed.keySet());
      batched.removeIf(key -> !all.containsKey(BATCHED + key));
      return new RecentChanges.Delta(upTo, changed, batched);
    }
  }

  /**
   * What the replica set says about one log.
   *
   * @param cutOff see {@link GatewayPartition#reachable}
   * @param givenUpAfter see {@link GatewayPartition#isGivenUp}
   * @param isWhole see {@link GatewayPartition#hasWholeLog}
   */
  record LogEnd(long cutOff, long givenUpAfter, boolean isWhole) {
    /** Proves nothing about a log. */
    static final LogEnd UNKNOWN = new LogEnd(Long.MAX_VALUE, Long.MAX_VALUE, false);

    static LogEnd of(GatewayPartition partition, ReplicaId origin) {
      VersionVector endless = VersionVector.empty().with(origin, Long.MAX_VALUE);
      long cutOff = partition.reachable(endless).get(origin);
      // A restore gives up either a whole log, or what follows its cut-off.
      long givenUpAfter =
          partition.isGivenUp(VersionVector.empty().with(origin, 1))
              ? 0
              : partition.isGivenUp(endless) ? cutOff : Long.MAX_VALUE;
      return new LogEnd(cutOff, givenUpAfter, partition.hasWholeLog(origin));
    }
  }

  /**
   * What a suspension can cut off, and what one has.
   *
   * @param stable see {@link GatewayPartition#stable}
   * @param pending the logs whose tail can still return
   */
  record Tails(VersionVector stable, List<ReplicaId> pending) {

    static Tails of(GatewayPartition partition, Set<ReplicaId> origins) {
      return new Tails(
          partition.stable(),
          origins.stream()
              .filter(it -> partition.awaitsTail(VersionVector.empty().with(it, Long.MAX_VALUE)))
              .toList());
    }
  }

  record WithTails(PartitionStatus status, Tails tails) {
    static final Wire<WithTails> WIRE =
        Wire.of(
            WithTails.class, PartitionStatus.WIRE.at("status"), Wire.of(Tails.class).at("tails"));
  }

  /**
   * A worker's request for the status.
   *
   * @param opening the one that the worker follows; 0 for none
   * @param seen the rows that the worker has seen of it, with the host's time
   * @param position up to where the worker knows the changes
   * @param origins logs that devices have named
   */
  record Request(
      long opening,
      TimedPositions seen,
      VersionVector position,
      List<ReplicaId> origins,
      boolean wantsFinality) {
    static final Wire<Request> WIRE =
        Wire.of(Request.class, FIXED64.at("opening"), STAMP.at("seen"));
  }

  LogEnd endOf(ReplicaId origin) {
    return ends.getOrDefault(origin, LogEnd.UNKNOWN);
  }

  /** Returns a copy that does not hold on to the changed keys. */
  PartitionStatus withoutChanges() {
    RecentChanges.Delta none = new RecentChanges.Delta(changes.upTo(), null, null);
    return new PartitionStatus(isContinuous, finalTo, newestEvent, isRolledBack, ends, none);
  }
}
