package dev.converge.replica.peer;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.replica.journal.ReplicaLog;
import dev.converge.replica.replication.MembershipSide;
import dev.converge.replica.wire.BatchMark;
import dev.converge.replica.wire.LogRow;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The ordering stage between received rows and the journal: it stores each log in order, without
 * gaps, and each row after its dependencies ({@code after}). One batch is stored at a time; the
 * next one grows meanwhile.
 *
 * <pre>
 * offered ─→ held already?          compared with what is in memory, dropped
 *         ─→ may not be stored?     dropped
 *         ─→ next, and all there?   ready ─→ in flight ─→ stored
 *         ─→ else                   early, if there is room; dropped, and sent again, if not
 * </pre>
 *
 * <p>The rows of an all-or-nothing batch become ready together, with the last of them, and are
 * stored in one commit. So no log ends inside one, at any replica or at the cut-off of a
 * retirement.
 *
 * <p>The next row of a log needs no room, so there is always one that can proceed. Single-threaded,
 * without clock or I/O.
 */
final class LogReceiver {
  private record Early(LogRow row, String from, long bytes, int following) {}

  /** Missing rows of another log that a waiting row depends on. */
  record Need(long upTo, String askFirst) {}

  private final ReplicaLog log;
  private final MembershipSide membership;
  private final RecentRows recent;
  private final LinkSettings.Limits limits;
  private final Consumer<LinkReport> reports;

  private final Map<ReplicaId, TreeMap<Long, Early>> early = new TreeMap<>();
  private long earlyBytes;
  private long maxEarlyBytes;
  private int earlyRows;

  /** The first rows of all-or-nothing batches whose last row is missing, by origin. */
  private final Map<ReplicaId, List<LogRow>> incomplete = new HashMap<>();

  /** The peer from which the last row of each log has come. */
  private final Map<ReplicaId, String> sources = new HashMap<>();

  /** Held, in progress, ready or incomplete. */
  private VersionVector given;

  private List<LogRow> ready = new ArrayList<>();
  private long readyBytes;
  private List<LogRow> underWay = List.of();
  private boolean stores;

  /**
   * The peers owed an acknowledgement: their rows are ready, being stored, or were already held.
   */
  private final Set<String> readyFrom = new TreeSet<>();

  private final Set<String> underWayFrom = new TreeSet<>();
  private final Set<String> repeated = new TreeSet<>();

  LogReceiver(
      ReplicaLog log,
      MembershipSide membership,
      RecentRows recent,
      LinkSettings settings,
      Consumer<LinkReport> reports) {
    this.log = log;
    this.membership = membership;
    this.recent = recent;
    this.limits = settings.limits();
    this.reports = reports;
    this.given = log.held();
    this.maxEarlyBytes = limits.earlyBytes();
  }

  /** Changes the room for early rows. Those that already wait are kept. */
  void limitEarlyBytes(long bytes) {
    maxEarlyBytes = bytes;
  }

  /** Accepts rows from a peer. */
  void offer(String from, List<LogRow> rows) {
    given = given.merge(log.held());
    for (LogRow row : rows) {
      if (row.lsn() <= given.get(row.origin())) {
        repeated.add(from);
        compare(from, row, recent.get(row.origin(), row.lsn()));
      } else if (membership.mayStore(row.origin(), row.lsn())) {
        put(from, row);
      }
    }
    drain();
  }

  private void put(String from, LogRow row) {
    TreeMap<Long, Early> rest = early.get(row.origin());
    Early known = rest == null ? null : rest.get(row.lsn());
    if (known != null) {
      compare(from, row, known.row());
      return;
    }
    boolean isNext = row.lsn() == given.get(row.origin()) + 1;
    long bytes = RowSize.of(row);
    if (isNext || (earlyBytes + bytes <= maxEarlyBytes && earlyRows < limits.earlyRows())) {
      LogRow decoded = RowIntegrity.decoded(row);
      String damage = RowIntegrity.damage(decoded);
      if (damage != null) {
        report(LinkReport.Kind.DAMAGED, from, row, damage);
      } else if (isNext && isReady(row)) {
        give(from, decoded, BatchMark.following(decoded));
      } else {
        Early waits = new Early(row, from, bytes, BatchMark.following(decoded));
        early.computeIfAbsent(row.origin(), _ -> new TreeMap<>()).put(row.lsn(), waits);
        earlyBytes += bytes;
        earlyRows++;
      }
    }
  }

  private void compare(String from, LogRow came, @Nullable LogRow here) {
    String difference = here == null ? null : RowIntegrity.difference(here, came);
    if (difference != null) {
      report(LinkReport.Kind.CONTRADICTION, from, came, difference);
    }
  }

  private void report(LinkReport.Kind kind, String from, LogRow row, String detail) {
    reports.accept(new LinkReport(kind, from, row.origin(), row.lsn(), detail));
  }

  private boolean isReady(LogRow row) {
    return readyBytes < 2 * limits.batchBytes()
        && ready.size() < 2 * limits.batchRows()
        && given.covers(row.after());
  }

  private void give(String from, LogRow row, int following) {
    if (!from.equals(sources.put(row.origin(), from)) && row.lsn() > 1) {
      membership.continues(from, row.origin(), row.lsn() - 1);
    }
    given = given.with(row.origin(), row.lsn());
    if (following > 0) {
      incomplete.computeIfAbsent(row.origin(), _ -> new ArrayList<>()).add(row);
      return;
    }
    List<LogRow> first = incomplete.isEmpty() ? null : incomplete.remove(row.origin());
    if (first != null) {
      ready.addAll(first);
      readyBytes += RowSize.of(first);
    }
    ready.add(row);
    readyBytes += RowSize.of(row);
    readyFrom.add(from);
  }

  /** Moves on what can be moved on. */
  private void drain() {
    boolean moved = !early.isEmpty();
    while (moved) {
      moved = false;
      for (Iterator<TreeMap<Long, Early>> logs = early.values().iterator(); logs.hasNext(); ) {
        TreeMap<Long, Early> rest = logs.next();
        moved |= drain(rest);
        if (rest.isEmpty()) {
          logs.remove();
        }
      }
    }
  }

  private boolean drain(TreeMap<Long, Early> rest) {
    boolean moved = false;
    while (!rest.isEmpty()) {
      Early first = rest.firstEntry().getValue();
      LogRow row = first.row();
      long next = given.get(row.origin()) + 1;
      if (row.lsn() < next) {
        remove(rest);
      } else if (!membership.mayStore(row.origin(), row.lsn())) {
        rest.values().forEach(this::forget);
        rest.clear();
      } else if (row.lsn() == next && isReady(row)) {
        remove(rest);
        give(first.from(), row, first.following());
        moved = true;
      } else {
        if (row.lsn() == next && !given.covers(row.after())) {
          membership.waits(row);
        }
        break;
      }
    }
    return moved;
  }

  private void remove(TreeMap<Long, Early> rest) {
    Map.Entry<Long, Early> first = rest.pollFirstEntry();
    if (first != null) {
      forget(first.getValue());
    }
  }

  private void forget(Early gone) {
    earlyBytes -= gone.bytes();
    earlyRows--;
  }

  /**
   * Returns the next batch to store; to be followed by {@link #stored}, {@link #failed} or {@link
   * #refused}.
   *
   * @return null if there is nothing, or a batch is under way
   */
  @Nullable List<LogRow> batch() {
    if (stores || ready.isEmpty()) {
      return null;
    }
    checkAgain();
    if (ready.isEmpty()) {
      return null;
    }
    List<LogRow> batch = ready;
    if (ready.size() > limits.batchRows() || readyBytes > limits.batchBytes()) {
      int count = 0;
      long bytes = 0;
      while (count < ready.size() && count < limits.batchRows()) {
        bytes += RowSize.of(ready.get(count));
        if (count > 0 && bytes > limits.batchBytes()) {
          break;
        }
        count++;
      }
      count = Math.min(ready.size(), count + BatchMark.following(ready.get(count - 1)));
      batch = new ArrayList<>(ready.subList(0, count));
      ready = new ArrayList<>(ready.subList(count, ready.size()));
      readyBytes = RowSize.of(ready);
      underWayFrom.addAll(readyFrom);
    } else {
      ready = new ArrayList<>();
      readyBytes = 0;
      underWayFrom.addAll(readyFrom);
      readyFrom.clear();
    }
    stores = true;
    underWay = batch;
    return batch;
  }

  /** Drops ready rows whose log has since been closed, along with their dependents. */
  private void checkAgain() {
    VersionVector now = log.held();
    List<LogRow> still = new ArrayList<>(ready.size());
    for (LogRow row : ready) {
      if (row.lsn() == now.get(row.origin()) + 1
          && now.covers(row.after())
          && membership.mayStore(row.origin(), row.lsn())) {
        now = now.with(row.origin(), row.lsn());
        still.add(row);
      }
    }
    if (still.size() < ready.size()) {
      ready = still;
      readyBytes = RowSize.of(still);
      given = now;
      incomplete.clear();
      checkAgain(); // the log may have been closed between two rows of a batch
    }
  }

  /**
   * Records that the batch was committed.
   *
   * @return who is to be told at once
   */
  Set<String> stored() {
    stores = false;
    underWay = List.of();
    given = given.merge(log.held());
    drain();
    Set<String> tell = new HashSet<>(underWayFrom);
    underWayFrom.clear();
    return tell;
  }

  /** Requeues a batch that the database failed to store. */
  void failed() {
    stores = false;
    List<LogRow> again = new ArrayList<>(underWay);
    again.addAll(ready);
    ready = again;
    readyBytes = RowSize.of(ready);
    readyFrom.addAll(underWayFrom);
    underWayFrom.clear();
  }

  /**
   * Drops a batch that does not fit the journal, and the ready rows that depend on it; they will be
   * resent.
   */
  void refused() {
    stores = false;
    ready = new ArrayList<>();
    readyBytes = 0;
    readyFrom.clear();
    underWayFrom.clear();
    incomplete.clear();
    given = log.held();
    drain();
  }

  /**
   * Forgets the rows of a replica's incomplete batch, which it may have lost in a restart. They
   * were not acknowledged, so otherwise they are sent again.
   */
  void dropIncomplete(ReplicaId origin) {
    List<LogRow> rows = incomplete.remove(origin);
    if (rows != null) {
      Map<ReplicaId, Long> others = new HashMap<>(given.entries());
      others.remove(origin);
      given = VersionVector.of(others).with(origin, rows.get(0).lsn() - 1).merge(log.held());
    }
  }

  /** Records a handshake, before which the peer may have replaced its database. */
  void met(String peer) {
    sources.values().removeIf(peer::equals);
  }

  /** Accounts for rows that reached the journal otherwise, as the import of a joining replica. */
  void refresh() {
    VersionVector held = log.held();
    if (!given.covers(held)) {
      given = given.merge(held);
    }
  }

  /** Rechecks waiting rows after a commit or a change in what may be stored. */
  void changed() {
    given = given.merge(log.held());
    drain();
  }

  /**
   * Returns the peers that resent held rows, which means that an acknowledgement was lost. Each is
   * returned once.
   */
  Set<String> repeated() {
    if (repeated.isEmpty()) {
      return Set.of();
    }
    Set<String> told = Set.copyOf(repeated);
    repeated.clear();
    return told;
  }

  /** Returns the positions held or on their way into the journal: {origin → LSN}. */
  VersionVector given() {
    return given;
  }

  /** Returns the end of a log's contiguous part, including early rows. O(early rows of it). */
  long end(ReplicaId origin) {
    long end = given.get(origin);
    TreeMap<Long, Early> rest = early.get(origin);
    if (rest != null) {
      for (long lsn : rest.keySet()) {
        if (lsn > end + 1) {
          break;
        }
        end = Math.max(end, lsn);
      }
    }
    return end;
  }

  /**
   * Returns the first early row behind {@code lsn} in that log; the greatest number if there is
   * none.
   */
  long firstBehind(ReplicaId origin, long lsn) {
    TreeMap<Long, Early> rest = early.get(origin);
    Long first = rest == null ? null : rest.higherKey(lsn);
    return first == null ? Long.MAX_VALUE : first;
  }

  /** Returns the missing dependencies of each log's first early row. O(logs × replicas). */
  Map<ReplicaId, Need> needs() {
    if (early.isEmpty()) {
      return Map.of();
    }
    Map<ReplicaId, Need> needs = new HashMap<>();
    for (TreeMap<Long, Early> rest : early.values()) {
      Early first = rest.firstEntry().getValue();
      ReplicaId origin = first.row().origin();
      if (first.row().lsn() > given.get(origin) + 1) {
        need(needs, origin, first.row().lsn() - 1, first.from());
      } else {
        first.row().after().forEach((other, lsn) -> need(needs, other, lsn, first.from()));
      }
    }
    return needs;
  }

  private void need(Map<ReplicaId, Need> needs, ReplicaId origin, long upTo, String from) {
    if (upTo > given.get(origin)) {
      needs.merge(origin, new Need(upTo, from), (a, b) -> a.upTo() >= b.upTo() ? a : b);
    }
  }

  /** Returns whether rows of a log have arrived that will be stored without further ones of it. */
  boolean isStoring(ReplicaId origin) {
    return end(origin) > log.held().get(origin) + incomplete.getOrDefault(origin, List.of()).size();
  }

  /** Returns whether there is much room for early rows. */
  boolean hasRoom() {
    return earlyBytes < maxEarlyBytes / 2 && earlyRows < limits.earlyRows() / 2;
  }

  long earlyBytes() {
    return earlyBytes;
  }

  int earlyRows() {
    return earlyRows;
  }

  long readyBytes() {
    return readyBytes;
  }
}
