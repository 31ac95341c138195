package dev.converge.replica.membership;

import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.internal.frontier.Promise;
import dev.converge.entity.internal.types.EventRecord;
import dev.converge.replica.wire.LogEntry;
import dev.converge.replica.wire.LogRow;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** One incarnation's database, which survives the end of a process. */
final class SimDisk {
  final ReplicaId id;
  final Map<ReplicaId, List<LogRow>> logs = new TreeMap<>();
  final List<LogRow> arrivals = new ArrayList<>();
  final Map<String, byte[]> states = new HashMap<>();
  final List<LogRow> staged = new ArrayList<>();
  VersionVector held = VersionVector.empty();
  Promise promise = new Promise(0, HybridTimestamp.ZERO);

  /** The number of arrivals that survive any failure; a flush covers all earlier rows. */
  private int flushed;

  /** The commits that a standby may have received, newest last. */
  private final ArrayDeque<Commit> commits = new ArrayDeque<>();

  /** The server's timeline; each failover starts a new one. */
  int timeline;

  /** No transaction ends before this time, in nanoseconds. */
  long hangsUntil;

  /** In a saved tail, the rows that the journal does not have. */
  VersionVector savedAfter = VersionVector.empty();

  private record Commit(int arrivals, Map<String, byte[]> states, Promise promise) {}

  SimDisk(ReplicaId id) {
    this.id = id;
  }

  /** Stores a row and returns it with its journal position. */
  LogRow store(LogRow row) {
    List<LogRow> log = log(row.origin());
    if (row.lsn() != log.size() + 1 || !held.covers(row.after())) {
      throw new IllegalArgumentException(
          id
              + " stores "
              + row.origin()
              + "/"
              + row.lsn()
              + " after "
              + row.after()
              + " on "
              + held);
    }
    LogRow placed = row.at(arrivals.size() + 1);
    log.add(placed);
    arrivals.add(placed);
    held = held.with(row.origin(), row.lsn());
    return placed;
  }

  /** Returns a snapshot, as of the machine's volume. */
  SimDisk copy() {
    SimDisk copy = new SimDisk(id);
    arrivals.forEach(copy::store);
    copy.states.putAll(states);
    copy.promise = promise;
    copy.savedAfter = savedAfter;
    copy.flush();
    return copy;
  }

  void flush() {
    flushed = arrivals.size();
  }

  /**
   * Simulates a power loss, which may drop unflushed rows.
   *
   * @return those that are
   */
  List<LogRow> losePower(Random random) {
    return keep(flushed + random.nextInt(arrivals.size() - flushed + 1));
  }

  /** Drops the last rows, which must not be flushed, and returns them. */
  List<LogRow> loseLast(int rows) {
    SimBooks.require(arrivals.size() - rows >= flushed, id + " has flushed these rows");
    return keep(arrivals.size() - rows);
  }

  /** Removes the rows beyond cut-offs, and returns them. Fails if another row depends on one. */
  List<LogRow> remove(Map<ReplicaId, Long> cutOffs) {
    return keep(row -> row.lsn() <= cutOffs.getOrDefault(row.origin(), Long.MAX_VALUE));
  }

  private List<LogRow> keep(int keep) {
    return keep(row -> row.position() <= keep);
  }

  private List<LogRow> keep(Predicate<LogRow> stays) {
    List<LogRow> kept = arrivals.stream().filter(stays).toList();
    List<LogRow> gone = arrivals.stream().filter(stays.negate()).toList();
    logs.clear();
    arrivals.clear();
    held = VersionVector.empty();
    kept.forEach(this::store);
    return gone;
  }

  void committed() {
    commits.add(new Commit(arrivals.size(), Map.copyOf(states), promise));
    if (commits.size() > 40) {
      commits.remove();
    }
  }

  /**
   * Fails over to a server that lacks the last commits, of whatever kind.
   *
   * @return the rows that are missing
   */
  List<LogRow> failOver(Random random) {
    timeline++;
    for (int lost = random.nextInt(Math.max(1, commits.size())); lost > 0; lost--) {
      commits.removeLast();
    }
    return keepCommitted();
  }

  /** Fails over to a server that has only the commits before that of a row. */
  List<LogRow> failOverBefore(ReplicaId origin, long lsn) {
    timeline++;
    int index = arrivals.indexOf(row(origin, lsn));
    commits.removeIf(commit -> commit.arrivals() > index);
    return keepCommitted();
  }

  private List<LogRow> keepCommitted() {
    Commit last = commits.peekLast();
    if (last == null) {
      return List.of();
    }
    states.clear();
    states.putAll(last.states());
    promise = last.promise();
    staged.clear();
    return keep(last.arrivals());
  }

  private Stream<EventRecord> events() {
    return arrivals.stream()
        .flatMap(row ->
            row.entry() instanceof LogEntry.Event it ? Stream.of(it.record()) : Stream.empty());
  }

  Set<String> requests() {
    return events().map(EventRecord::originId).collect(Collectors.toSet());
  }

  HybridTimestamp latestEvent() {
    return events().map(EventRecord::time).reduce(HybridTimestamp.ZERO, HybridTimestamp::max);
  }

  boolean hasSameRows(SimDisk other) {
    return held.equals(other.held)
        && arrivals.stream().allMatch(it -> SimLink.isSame(it, other.row(it.origin(), it.lsn())));
  }

  List<LogRow> log(ReplicaId origin) {
    return logs.computeIfAbsent(origin, o -> new ArrayList<>());
  }

  @Nullable LogRow row(ReplicaId origin, long lsn) {
    List<LogRow> log = log(origin);
    return lsn > savedAfter.get(origin) && lsn <= log.size() ? log.get((int) lsn - 1) : null;
  }

  @Override
  public String toString() {
    return id + " with " + held;
  }
}
