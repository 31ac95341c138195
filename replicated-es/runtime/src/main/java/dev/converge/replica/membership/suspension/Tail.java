package dev.converge.replica.membership.suspension;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.entity.internal.types.EventRecord;
import dev.converge.replica.journal.RemovedTail;
import dev.converge.replica.journal.ReplicaLog;
import dev.converge.replica.membership.loss.LogAudit;
import dev.converge.replica.membership.loss.LostEventRecovery;
import dev.converge.replica.membership.state.MembershipException;
import dev.converge.replica.wire.Erased;
import dev.converge.replica.wire.EventOrder;
import dev.converge.replica.wire.LogEntry;
import dev.converge.replica.wire.LogRow;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiPredicate;

/**
 * The rows of a journal beyond the cut-offs of closed logs, with the proof that the journal is a
 * prefix of a member's without them; see rule 17 in replicated-es/PROOFS.md.
 */
public final class Tail {

  /** With more entities, derived files are rebuilt, so that memory and the list stay bounded. */
  private static final int MAX_KEYS = 100_000;

  private static final int MAX_EARLIER = 32;
  private static final int PAGE = 256;
  private static final long PAGE_BYTES = 4 << 20;

  private final ReplicaLog log;
  private final BiPredicate<String, VersionVector> hasSnapshotsWithin;
  private final VersionVector kept;
  private final Map<ReplicaId, Long> cutOffs = new TreeMap<>();
  private final Set<String> keys = new TreeSet<>();
  private final Map<String, Optional<EventRecord>> erasures = new TreeMap<>();

  /** The entities whose erasure the successor will write again. */
  private final Set<String> erasedHere = new HashSet<>();

  private Tail(ReplicaLog log, BiPredicate<String, VersionVector> hasSnapshotsWithin) {
    this.log = log;
    this.hasSnapshotsWithin = hasSnapshotsWithin;
    this.kept = Handover.membershipIn(log).reachable(log.held());
  }

  /**
   * Examines a journal that nothing writes to. Blocks; O(tail).
   *
   * @param hasSnapshotsWithin whether an entity's snapshots cover no rows beyond log positions
   * @throws MembershipException if only a copy gives a journal without the tail
   */
  public static Tail of(ReplicaLog log, BiPredicate<String, VersionVector> hasSnapshotsWithin) {
    require(LogAudit.forksIn(log).isEmpty(), "members have had different versions of a log");
    Tail tail = new Tail(log, hasSnapshotsWithin);
    tail.kept.forEach(tail::requireIndependent);
    log.held().forEach(tail::read);
    // The contents are gone here, and the replica that erased them may never return.
    tail.erasures.forEach((key, record) ->
        require(
            record.isPresent() || tail.erasedHere.contains(key),
            "another node has erased an entity, and the members may not know of that"));
    return tail;
  }

  private static void require(boolean holds, String obstacle) {
    if (!holds) {
      throw new MembershipException(obstacle);
    }
  }

  /** A log's last row has the dependencies of all earlier ones. A compacted row was stable. */
  private void requireIndependent(ReplicaId origin, long last) {
    require(
        log.row(origin, last).stream().allMatch(row -> kept.covers(row.after())),
        "row %s of %s depends on rows that the members lack".formatted(last, origin));
  }

  private void read(ReplicaId origin, long end) {
    for (long lsn = kept.get(origin); lsn < end; ) {
      cutOffs.putIfAbsent(origin, lsn);
      List<LogRow> page = log.log(origin, lsn, PAGE, PAGE_BYTES);
      lsn += page.size();
      require(
          !page.isEmpty() && page.getLast().lsn() == lsn,
          "rows of " + origin + " that the members lack are compacted");
      for (LogRow row : page) {
        if (row.entry() instanceof LogEntry.Event event) {
          take(origin, event);
        }
      }
    }
  }

  private void take(ReplicaId origin, LogEntry.Event event) {
    String key = event.key();
    if (origin.equals(log.self()) && Erased.shows(event) && Erased.isRecord(event.record())) {
      erasedHere.add(key);
    }
    if (log.isErased(key)) {
      erasures.computeIfAbsent(key, this::keptErasure);
    }
    require(
        keys.contains(key) || hasSnapshotsWithin.test(key, kept),
        "a snapshot may include writes that the members lack");
    if (keys.size() <= MAX_KEYS) {
      keys.add(key);
    }
  }

  private Optional<EventRecord> keptErasure(String key) {
    List<EventRecord> records = new ArrayList<>();
    for (List<LogRow> page = log.entityRows(key, 0, PAGE);
        !page.isEmpty();
        page = log.entityRows(key, page.getLast().position(), PAGE)) {
      for (LogRow row : page) {
        if (row.lsn() <= kept.get(row.origin())
            && row.entry() instanceof LogEntry.Event event
            && Erased.isRecord(event.record())) {
          records.add(event.record());
        }
      }
    }
    return records.stream().min(EventOrder.OF_RECORDS);
  }

  /** Returns the last LSN that stays, for each log that has later rows. */
  public Map<ReplicaId, Long> cutOffs() {
    return cutOffs;
  }

  /** Returns the first record outside the tail for each erased entity that has rows in it. */
  public Map<String, Optional<EventRecord>> erasures() {
    return erasures;
  }

  /** Returns the named values of the journal in which the tail is saved, given this journal's. */
  public static Map<String, byte[]> savedStates(Map<String, byte[]> present) {
    Map<String, byte[]> states = new TreeMap<>(present);
    states.keySet().removeAll(List.of(Handover.STATE, RemovedTail.STATE, RemovedTail.EARLIER));
    states.put(LostEventRecovery.TAIL_ONLY, new byte[] {1});
    return states;
  }

  /** Returns the named values in which the successor differs, once the tail is removed. */
  public Map<String, byte[]> states(Handover handover) {
    ReplicaId successor = handover.successor();
    Map<String, byte[]> states = handover.states(log);
    states.put(
        Handover.STATE,
        new Handover(successor, Handover.Way.SAME_JOURNAL, successor, handover.recalledIn())
            .encode());
    if (keys.size() <= MAX_KEYS && !handover.journalId().equals(successor)) {
      states.put(
          RemovedTail.STATE,
          new RemovedTail(handover.journalId(), successor, cutOffs, List.copyOf(keys)).encode());
      states.put(RemovedTail.EARLIER, RemovedTail.encodeAll(earlierTails()));
    }
    return states;
  }

  /** Keeps the last returns too, because a derived file may not have been renewed since. */
  private List<RemovedTail> earlierTails() {
    List<RemovedTail> earlier = new ArrayList<>();
    long all = keys.size();
    for (RemovedTail tail : Handover.removedTailsOf(log).reversed()) {
      all += tail.keys().size();
      if (all > MAX_KEYS || earlier.size() == MAX_EARLIER) {
        break;
      }
      earlier.addFirst(tail);
    }
    return earlier;
  }
}
