package dev.converge.replica.membership;

import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.internal.membership.Decision;
import dev.converge.engine.internal.membership.EpochChange;
import dev.converge.engine.internal.membership.Lineage;
import dev.converge.engine.internal.membership.Membership;
import dev.converge.engine.internal.membership.ReplicaSet;
import dev.converge.engine.internal.membership.Roster;
import dev.converge.entity.internal.types.EventRecord;
import dev.converge.replica.membership.codec.MembershipCodec;
import dev.converge.replica.membership.state.Epochs;
import dev.converge.replica.wire.LogEntry;
import dev.converge.replica.wire.LogRow;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** An external record of the promises made, and checks that they hold. */
final class SimBooks {
  private record Waiting(HybridTimestamp time, String name, String request) {}

  private record Ack(ReplicaId origin, long lsn) {}

  private final SimWorld world;
  private final Map<String, Ack> acknowledged = new TreeMap<>();
  private final Set<String> safe = new HashSet<>();
  private final Set<ReplicaId> lost = new HashSet<>();
  private final Set<Ack> gone = new HashSet<>();
  private final Map<Long, Decision> changes = new TreeMap<>();
  private final Map<ReplicaId, HybridTimestamp> finals = new HashMap<>();
  private final Map<ReplicaId, Map<String, Waiting>> waiting = new HashMap<>();
  private final Map<String, String> finalRows = new HashMap<>();

  /** The rows that each disk lost in a power cut, after calling them final; it gets them back. */
  private final Map<ReplicaId, Set<String>> missed = new HashMap<>();

  private @Nullable ReplicaSet first;
  int retirements;
  int joins;
  int comebacks;
  int carried;
  int copies;
  int returnsInPlace;
  int reopenings;
  int recalls;

  /** Whether a row that is stable anywhere can only be had with a copy of a journal. */
  boolean compacts;

  private VersionVector stable = VersionVector.empty();
  int powerLosses;
  HybridTimestamp latestEvent = HybridTimestamp.ZERO;

  /** Whether a wrong clock has dated a write when no peer could tell, or could have. */
  boolean hasUnverifiedWrite;

  /** {successor → predecessor}: the two share one disk. */
  final Map<ReplicaId, ReplicaId> predecessors = new HashMap<>();

  SimBooks(SimWorld world) {
    this.world = world;
  }

  static void require(boolean holds, String otherwise) {
    if (!holds) {
      throw new AssertionError(otherwise);
    }
  }

  // The set

  void state(SimDisk disk, String name, byte[] value) {
    if (!name.equals(Epochs.STATE)) {
      return;
    }
    Membership.Durable durable = MembershipCodec.durable(value);
    ReplicaSet theirs = durable.first();
    if (first == null) {
      first = theirs;
      world.send("the first set is " + first.members());
    }
    if (world.hasMistakes && !first.equals(theirs)) {
      return;
    }
    require(first.equals(theirs), "two first sets, " + first + " and at " + disk.id + " " + theirs);
    for (Decision decision : durable.history().decisions()) {
      EpochChange change = decision.change();
      Decision known = changes.putIfAbsent(change.epoch(), decision);
      require(
          known == null || known.equals(decision) || world.hasMistakes,
          "two changes, " + known + " and at " + disk.id + " " + decision);
      if (known == null) {
        world.send("decided: " + decision);
        recalls += decision.recalled().size();
        retirements += change.retired().size();
        joins += change.admission() == null ? 0 : 1;
        ReplicaSet before = setOf(change.epoch() - 1);
        reopenings +=
            change.admission() != null && before.contains(change.admission().joiner()) ? 1 : 0;
      }
    }
  }

  private ReplicaSet setOf(long epoch) {
    ReplicaSet set = first;
    for (long next = 1; next <= epoch; next++) {
      set = set.after(changes.get(next).change());
    }
    return set;
  }

  /** Returns the newest set that anybody has stored. */
  @Nullable ReplicaSet latest() {
    ReplicaSet set = first;
    for (Decision change : changes.values()) {
      set = set == null ? null : set.after(change.change());
    }
    return set;
  }

  /** Returns the names of the members that the newest set has suspended. */
  List<String> suspended() {
    if (first == null) {
      return List.of();
    }
    Roster roster = Roster.of(first);
    for (Decision change : changes.values()) {
      roster = roster.after(change);
    }
    return roster.suspended().stream().map(ReplicaId::name).toList();
  }

  @Nullable EpochChange retirementOf(ReplicaId replica) {
    for (Decision change : changes.values()) {
      if (change.change().retired().contains(replica)) {
        return change.change();
      }
    }
    return null;
  }

  // What is final

  boolean isCompacted(LogRow row) {
    return compacts && row.lsn() <= stable.get(row.origin());
  }

  void frontier(SimProcess process) {
    stable = stable.merge(process.replicas().frontier().stable());
    HybridTimestamp time = process.replicas().frontier().finalTime();
    finals.merge(process.disk().id, time, HybridTimestamp::max);
    Map<String, Waiting> rows = waiting.computeIfAbsent(process.disk().id, id -> new HashMap<>());
    rows.values()
        .removeIf(row -> {
          boolean isFinal = row.time().compareTo(time) <= 0;
          if (isFinal) {
            finalRows.putIfAbsent(row.name(), row.request());
          }
          return isFinal;
        });
  }

  private static String name(LogEntry.Event event, EventRecord record) {
    return event.key() + " " + record.dot() + " " + record.time();
  }

  /** Checks that a stored row is not ordered before anything that its node called final. */
  void stored(SimDisk disk, LogRow row) {
    if (row.entry() instanceof LogEntry.Event event) {
      HybridTimestamp time = world.hasMistakes ? null : finals.get(disk.id);
      EventRecord record = event.record();
      latestEvent = latestEvent.max(record.time());
      String name = name(event, record);
      boolean isBack = missed.getOrDefault(disk.id, new HashSet<>()).remove(place(row));
      require(
          time == null || isBack || record.time().compareTo(time) > 0,
          disk.id + " gets " + name + " when " + time + " is final");
      waiting
          .computeIfAbsent(disk.id, id -> new HashMap<>())
          .put(place(row), new Waiting(record.time(), name, String.valueOf(record.originId())));
    }
  }

  private static String place(LogRow row) {
    return row.origin() + "/" + row.lsn();
  }

  // What was acknowledged

  void acknowledged(String request, LogRow row) {
    acknowledged.put(request, new Ack(row.origin(), row.lsn()));
  }

  Set<String> requests() {
    return acknowledged.keySet();
  }

  void safe(String request) {
    safe.add(request);
  }

  /** Records a lost disk; a set that no node remembers counts as never formed. */
  void lost(SimDisk disk) {
    for (ReplicaId id = disk.id; id != null; id = predecessors.get(id)) {
      lost.add(id);
    }
    boolean known = false;
    for (SimNode node : world.nodes()) {
      known |= knows(node.disk());
      for (SimDisk attic : node.attics()) {
        known |= knows(attic);
      }
    }
    if (!known) {
      first = null;
      changes.clear();
    }
  }

  private boolean knows(SimDisk disk) {
    return !lost.contains(disk.id) && disk.states.containsKey(Epochs.STATE);
  }

  /** Rows that were only on that disk, and not flushed. */
  void lostPower(SimDisk disk, List<LogRow> missing) {
    powerLosses++;
    for (LogRow row : missing) {
      waiting.computeIfAbsent(disk.id, id -> new HashMap<>()).remove(place(row));
      missed.computeIfAbsent(disk.id, id -> new HashSet<>()).add(place(row));
      boolean elsewhere = false;
      for (SimNode node : world.nodes()) {
        elsewhere |=
            node.disk() != disk
                && !node.isGone()
                && node.disk().held.get(row.origin()) >= row.lsn();
      }
      if (!elsewhere) {
        gone.add(new Ack(row.origin(), row.lsn()));
      }
    }
  }

  /** Holds a successor to what its predecessor had called final. */
  void succeeded(ReplicaId former, ReplicaId successor) {
    predecessors.put(successor, former);
    finals.put(successor, finals.getOrDefault(former, HybridTimestamp.ZERO));
    waiting.put(successor, waiting.getOrDefault(former, new HashMap<>()));
    missed.put(successor, missed.getOrDefault(former, new HashSet<>()));
  }

  /** Checks that no removed row was final. */
  void removedTail(SimDisk disk, List<LogRow> removed) {
    // A tail of watermarks alone is in no snapshot, so it never needs a copy.
    if (removed.stream().anyMatch(row -> row.entry() instanceof LogEntry.Event)) {
      returnsInPlace++;
    }
    world.send(disk.id + " removes " + removed.size() + " rows");
    for (LogRow row : removed) {
      waiting.computeIfAbsent(disk.id, id -> new HashMap<>()).remove(place(row));
      require(
          world.hasMistakes
              || !(row.entry() instanceof LogEntry.Event event)
              || !finalRows.containsKey(name(event, event.record())),
          disk.id + " removes the final row " + place(row));
    }
  }

  void cameBack() {
    comebacks++;
  }

  void carriedOver() {
    carried++;
  }

  int size() {
    return acknowledged.size();
  }

  /** Checks that a short session still selects each write of a retired log, or its copy. */
  void sessions(SimDisk disk, Lineage lineage) {
    acknowledged.forEach((request, ack) -> {
      if (world.hasMistakes || gone.contains(ack) || !lineage.retired().contains(ack.origin())) {
        return;
      }
      VersionVector write = VersionVector.empty().with(ack.origin(), ack.lsn());
      for (VersionVector session : List.of(write, write.merge(disk.held))) {
        VersionVector rows = lineage.expand(lineage.shortenSession(session));
        require(
            rows.covers(write) || selects(rows, disk, request),
            "the short form of " + session + " omits " + request);
      }
    });
  }

  private static boolean selects(VersionVector rows, SimDisk disk, String request) {
    return disk.arrivals.stream()
        .anyMatch(row ->
            row.lsn() <= rows.get(row.origin())
                && row.entry() instanceof LogEntry.Event event
                && request.equals(event.record().originId()));
  }

  /** Checks at the end that no place in a log has two contents. */
  void same(SimDisk a, SimDisk b) {
    for (LogRow row : a.arrivals) {
      LogRow other = b.row(row.origin(), row.lsn());
      require(
          other != null && SimLink.isSame(row, other),
          "row " + row.lsn() + " of " + row.origin() + " differs at " + a.id + " and " + b.id);
    }
  }

  /** Checks at the end that all that was acknowledged or final is at this replica. */
  void check(SimDisk disk) {
    Set<String> requests = new HashSet<>();
    Set<String> names = new HashSet<>();
    for (LogRow row : disk.arrivals) {
      if (row.entry() instanceof LogEntry.Event event) {
        EventRecord record = event.record();
        requests.add(String.valueOf(record.originId()));
        names.add(name(event, record));
      }
    }
    acknowledged.forEach((request, ack) -> {
      if (!requests.contains(request)) {
        require(!safe.contains(request), request + " was safe, and " + disk.id + " lacks it");
        EpochChange end = retirementOf(ack.origin());
        require(
            gone.contains(ack)
                || (lost.contains(ack.origin())
                    && (end == null || ack.lsn() > end.cutOff(ack.origin()))),
            request
                + " was acknowledged as "
                + ack
                + " (retired by "
                + end
                + "), and "
                + disk.id
                + " lacks it");
      }
    });
    finalRows.forEach((name, request) ->
        require(names.contains(name), name + " was final, and " + disk.id + " lacks it"));
  }
}
