package dev.converge.node.sync;

import dev.converge.crdt.binary.BinaryReader;
import dev.converge.crdt.binary.BinaryWriter;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.pekko.remote.Wire;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * What a host tells a worker that follows its partition.
 *
 * @param isContinuous whether the partition has all that the worker has seen of it, unchanged
 * @param ends of each log that the partition has or that the worker has named
 * @param changes those behind the worker's position
 */
record PartitionStatus(
    boolean isContinuous,
    long finalTo,
    long newestEvent,
    boolean isRolledBack,
    Map<ReplicaId, LogEnd> ends,
    RecentChanges.Delta changes) {

  /**
   * What the replica set says about one log.
   *
   * @param cutOff see {@link PartitionSide#reachable}
   * @param givenUpAfter see {@link PartitionSide#isGivenUp}
   * @param isWhole see {@link PartitionSide#hasWholeLog}
   */
  record LogEnd(long cutOff, long givenUpAfter, boolean isWhole) {
    /** Proves nothing about a log. */
    static final LogEnd UNKNOWN = new LogEnd(Long.MAX_VALUE, Long.MAX_VALUE, false);

    static LogEnd of(PartitionSide partition, ReplicaId origin) {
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
   * A worker's request for the status.
   *
   * @param opening the one that the worker follows; 0 for none
   * @param seen the rows that the worker has seen of it, with the host's time
   * @param place up to where the worker knows the changes
   * @param origins logs that devices have named
   */
  record Request(
      long opening,
      Stamp seen,
      VersionVector place,
      List<ReplicaId> origins,
      boolean wantsFinality) {
    void writeTo(BinaryWriter out) {
      out.writeLong(opening);
      SyncWire.stamp(out, seen);
      SyncWire.positions(out, place);
      Wire.REPLICA.list().write(out, origins);
      out.writeBoolean(wantsFinality);
    }

    static Request read(BinaryReader in) {
      return new Request(
          in.readLong(),
          SyncWire.stamp(in),
          SyncWire.positions(in),
          Wire.REPLICA.list().read(in),
          in.readBoolean());
    }
  }

  LogEnd endOf(ReplicaId origin) {
    return ends.getOrDefault(origin, LogEnd.UNKNOWN);
  }

  /** Returns a copy that does not hold on to the changed keys. */
  PartitionStatus withoutChanges() {
    RecentChanges.Delta none = new RecentChanges.Delta(changes.upTo(), null);
    return new PartitionStatus(isContinuous, finalTo, newestEvent, isRolledBack, ends, none);
  }

  void writeTo(BinaryWriter out) {
    out.writeBoolean(isContinuous).writeLong(finalTo).writeLong(newestEvent);
    out.writeBoolean(isRolledBack).writeVarint(ends.size());
    ends.forEach(
        (origin, end) -> {
          Wire.REPLICA.write(out, origin);
          out.writeVarint(end.cutOff()).writeVarint(end.givenUpAfter()).writeBoolean(end.isWhole());
        });
    SyncWire.positions(out, changes.upTo());
    Map<String, VersionVector> newest = changes.newest();
    out.writeBoolean(newest != null);
    if (newest != null) {
      out.writeVarint(newest.size());
      newest.forEach(
          (key, rows) -> {
            SyncWire.text(out, key);
            SyncWire.positions(out, rows);
          });
    }
  }

  static PartitionStatus read(BinaryReader in) {
    boolean isContinuous = in.readBoolean();
    long finalTo = in.readLong();
    long newestEvent = in.readLong();
    boolean isRolledBack = in.readBoolean();
    Map<ReplicaId, LogEnd> ends = new HashMap<>();
    for (int left = SyncWire.count(in); left > 0; left--) {
      ends.put(
          Wire.REPLICA.read(in), new LogEnd(in.readVarint(), in.readVarint(), in.readBoolean()));
    }
    VersionVector upTo = SyncWire.positions(in);
    Map<String, VersionVector> newest = null;
    if (in.readBoolean()) {
      newest = new LinkedHashMap<>();
      for (int left = SyncWire.count(in); left > 0; left--) {
        newest.put(SyncWire.text(in), SyncWire.positions(in));
      }
    }
    RecentChanges.Delta changes = new RecentChanges.Delta(upTo, newest);
    return new PartitionStatus(isContinuous, finalTo, newestEvent, isRolledBack, ends, changes);
  }
}
