package dev.converge.engine.simulation;

import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.event.ReplicatedEvent;
import dev.converge.engine.internal.fold.FoldCheckpoint;
import dev.converge.engine.internal.frontier.Promise;
import dev.converge.engine.internal.membership.EpochChange;
import dev.converge.engine.internal.membership.JoinRecord;
import dev.converge.engine.internal.membership.Membership;
import dev.converge.engine.internal.membership.ReplicaSet;
import dev.converge.engine.support.Note;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** One incarnation's database, which survives the end of a process. */
final class Disk {
  final ReplicaId id;
  private final Map<ReplicaId, List<Row>> logs = new TreeMap<>();
  private final List<Row> arrivals = new ArrayList<>();
  private VersionVector held = VersionVector.empty();
  private HybridTimestamp latest = HybridTimestamp.ZERO;

  /** The row that holds the newest promise. */
  Promise promise = new Promise(0, HybridTimestamp.ZERO);

  /** Stored before any effect of a step is carried out. */
  Membership.Durable membership;

  /** The newest stored checkpoint of each entity that has one. */
  final Map<Integer, FoldCheckpoint<List<String>, Note>> checkpoints = new TreeMap<>();

  /** False until the join record is here. */
  boolean isMember;

  /** True for the successor of a suspended member, until it has its join record. */
  boolean isResuming;

  /**
   * The end of the logs of incarnations that were retired, until all of it has come back under this
   * one.
   */
  final List<Row> attic = new ArrayList<>();

  /**
   * The base rows of the epochs that retired former incarnations; others may not have them all yet.
   */
  final List<Row> former = new ArrayList<>();

  /** The decided changes known to former incarnations, and perhaps to no other replica. */
  final List<EpochChange> formerChanges = new ArrayList<>();

  Disk(ReplicaId id, ReplicaSet first, boolean isMember) {
    this.id = id;
    this.isMember = isMember;
    this.membership = Membership.first(id, first).durable();
  }

  /** Stores a row in its place. */
  void store(Row row) {
    List<Row> log = logs.computeIfAbsent(row.origin(), origin -> new ArrayList<>());
    Invariants.require(
        row.lsn() == log.size() + 1,
        () -> id + " stores " + row + " behind a gap, after " + log.size());
    log.add(row);
    arrivals.add(row);
    held = held.with(row.origin(), row.lsn());
    latest = latest.max(row.time());
  }

  /** Returns the row in a place, if it is there. */
  @Nullable Row row(ReplicaId origin, long lsn) {
    List<Row> log = log(origin);
    return lsn <= log.size() ? log.get((int) lsn - 1) : null;
  }

  List<Row> log(ReplicaId origin) {
    return logs.getOrDefault(origin, List.of());
  }

  /** Returns all rows in the order in which they were stored. */
  List<Row> arrivals() {
    return arrivals;
  }

  /** Returns the stored positions: {origin → LSN}. */
  VersionVector held() {
    return held;
  }

  /** Returns the local rows in the base of this replica's retirement, if it is retired. */
  List<Row> base() {
    for (EpochChange change : membership.history().changes()) {
      if (change.retired().contains(id)) {
        return arrivals.stream()
            .filter(row -> row.lsn() <= change.base().get(row.origin()))
            .toList();
      }
    }
    return List.of();
  }

  /** Returns {replica → dots} of one entity, as far as they are among these positions. */
  VersionVector dotsAt(VersionVector positions, int entity) {
    VersionVector dots = VersionVector.empty();
    for (Map.Entry<ReplicaId, List<Row>> log : logs.entrySet()) {
      long last = Math.min(positions.get(log.getKey()), log.getValue().size());
      for (int i = (int) last - 1; i >= 0; i--) {
        ReplicatedEvent<Note> event = log.getValue().get(i).event();
        if (event != null && log.getValue().get(i).entity() == entity) {
          dots = dots.with(log.getKey(), event.dot().sequence());
          break;
        }
      }
    }
    return dots;
  }

  /** Returns the events of one entity, in the order in which they were stored. */
  List<ReplicatedEvent<Note>> events(int entity) {
    List<ReplicatedEvent<Note>> events = new ArrayList<>();
    for (Row row : arrivals) {
      if (row.event() != null && row.entity() == entity) {
        events.add(row.event());
      }
    }
    return events;
  }

  long ownLsn() {
    return log(id).size();
  }

  /** Returns the latest time that a clock has to stay ahead of. */
  HybridTimestamp latestTime() {
    return latest.max(promise.time());
  }

  /** Returns the record that lets a replica in, if it has come. */
  @Nullable JoinRecord joinOf(ReplicaId joiner) {
    for (Row row : arrivals) {
      JoinRecord join = row.join();
      if (join != null && join.joiner().equals(joiner)) {
        return join;
      }
    }
    return null;
  }
}
