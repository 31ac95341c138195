package dev.converge.pekko.membership;

import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.engine.membership.EpochChange;
import dev.converge.engine.membership.Membership;
import dev.converge.pekko.journal.DamagedRowException;
import dev.converge.pekko.journal.ReplicaLog;
import dev.converge.pekko.wire.Erased;
import dev.converge.pekko.wire.LogEntry;
import dev.converge.pekko.wire.LogRow;
import dev.converge.pekko.wire.RowHash;
import dev.converge.pekko.wire.WireException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The comparison of a former incarnation's journal with the present one. Equal positions are not
 * equal rows: a node that starts from an older copy of its database writes other rows at positions
 * that the members have already.
 *
 * @param after the position in the former incarnation's log after which its events are recovered
 * @param givenUpUntilMillis events up to this time were dropped on purpose by a restore; -1 if none
 * @param doubts descriptions of the events that are neither recovered nor known to be present
 */
record FormerJournal(long after, long givenUpUntilMillis, List<String> doubts) {
  /** Ends the comparison of another node's log, of which nearly all may be compacted. */
  private static final int MAX_UNDECIDED = 1_000;

  /**
   * Compares the journals, from the end of the former log back to the last equal event. Blocks.
   *
   * @param others the incarnations whose own journals are recovered too
   */
  static FormerJournal compare(
      ReplicaLog former, ReplicaLog present, Membership set, Collection<ReplicaId> others) {
    List<String> doubts = new ArrayList<>();
    long after = divergence(former, present, knownEnd(former, set), doubts);
    for (Dot fork : LogAudit.forksIn(former)) {
      LogRow own = readable(former, fork.replica(), fork.sequence());
      LogRow theirs = readable(present, fork.replica(), fork.sequence());
      boolean differs = own != null && (theirs == null || !isSame(own, theirs));
      if (differs && fork.replica().equals(former.self())) {
        after = Math.min(after, divergence(former, present, fork.sequence(), doubts));
      } else if (differs) {
        doubts.add(
            "another version of the rows of %s around row %s"
                .formatted(fork.replica(), fork.sequence()));
      }
    }
    Membership.Durable stored = Epochs.storedIn(former);
    SetName name = SetName.of(set.durable());
    boolean hasMoved = stored != null && !SetName.of(stored).equals(name);
    if (hasMoved && set.isRolledBack() && sharesHistory(former, set)) {
      return new FormerJournal(after, name.restoredAtMillis(), doubts);
    }
    Map<ReplicaId, Long> cutOffs = set.roster().cutOffs();
    former
        .held()
        .forEach(
            (origin, end) -> {
              if (origin.equals(former.self()) || others.contains(origin)) {
                return; // it is recovered
              }
              long held = cutOffs.getOrDefault(origin, present.held().get(origin));
              long common = Math.min(end, held);
              long same = sameUpTo(former, present, origin, common);
              // Within a set, the tails of other nodes return with those nodes. That does not hold
              // for a branch or an incarnation that the members lost when they were restored.
              boolean isOrphan =
                  hasMoved
                      || same < common
                      || (cutOffs.containsKey(origin)
                          ? origin.name().equals(former.self().name())
                          : !set.set().contains(origin));
              if (isOrphan && mayHaveEvent(former, origin, same)) {
                doubts.add(rowsAfter(former, origin, same));
              }
            });
    return new FormerJournal(after, -1, doubts);
  }

  /**
   * Compares the logs of the other members, before the former journal is released. Events that only
   * it has are usually on their way, unless their node was restored and writes others in their
   * place. Blocks.
   *
   * @return the doubts; empty while there are none, but some events cannot be compared yet
   */
  static Optional<List<String>> compareMembers(
      ReplicaLog former, ReplicaLog present, Membership set) {
    List<String> doubts = new ArrayList<>();
    boolean isAhead = false;
    for (ReplicaId member : set.set().members()) {
      if (!member.name().equals(former.self().name())) {
        Long cutOff = set.roster().cutOffs().get(member);
        long held = cutOff == null ? present.held().get(member) : cutOff;
        long common = Math.min(former.held().get(member), held);
        long same = sameUpTo(former, present, member, common);
        if (same < common && mayHaveEvent(former, member, same)) {
          doubts.add(rowsAfter(former, member, same));
        }
        isAhead |= cutOff == null && mayHaveEvent(former, member, common);
      }
    }
    return isAhead && doubts.isEmpty() ? Optional.empty() : Optional.of(doubts);
  }

  private static String rowsAfter(ReplicaLog former, ReplicaId origin, long after) {
    return "rows %s to %s of %s".formatted(after + 1, former.held().get(origin), origin);
  }

  /** Returns whether a write of the former log is to be recovered. */
  boolean keeps(TailReader.Unit write) {
    return write.damage() != null
        || write.events().values().stream()
            .flatMap(List::stream)
            .anyMatch(event -> event.time().millis() > givenUpUntilMillis);
  }

  /** Returns the position after which the members certainly lack the former log. */
  private static long knownEnd(ReplicaLog former, Membership set) {
    long over =
        former
            .state(LostEventRecovery.OVER)
            .map(LostEventRecovery::readOver)
            .orElse(LostEventRecovery.AS_RETIRED);
    EpochChange end = set.retirementOf(former.self());
    long cutOff = end == null ? 0 : end.cutOff(former.self());
    return Math.min(
        former.held().get(former.self()),
        over == LostEventRecovery.AS_RETIRED ? cutOff : Math.min(over, cutOff));
  }

  private static long divergence(
      ReplicaLog former, ReplicaLog present, long end, List<String> doubts) {
    ReplicaId origin = former.self();
    long confirmed = UnconfirmedRows.in(former);
    long after = end;
    long undecided = 0;
    for (long lsn = end; lsn > 0; lsn--) {
      LogRow own = readable(former, origin, lsn);
      LogRow theirs = readable(present, origin, lsn);
      if (own == null || theirs == null) {
        if (lsn <= confirmed) {
          break;
        }
        undecided += own == null || own.entry() instanceof LogEntry.Event ? 1 : 0;
      } else if (!isSame(own, theirs)) {
        after = lsn - 1;
        undecided = 0; // all later rows are recovered
      } else if (own.entry() instanceof LogEntry.Event) {
        break; // two branches of a log can have the same floor, but not the same event
      }
    }
    if (undecided > 0) {
      doubts.add(
          "%s rows of %s up to row %s, which cannot be compared with the members' copies"
              .formatted(undecided, origin, after));
    }
    return after;
  }

  /** Returns the position before the first row that differs among the last ones up to an end. */
  private static long sameUpTo(ReplicaLog former, ReplicaLog present, ReplicaId origin, long end) {
    long same = end;
    for (long lsn = end; lsn > 0 && same - lsn < MAX_UNDECIDED; lsn--) {
      LogRow own = readable(former, origin, lsn);
      LogRow theirs = own == null ? null : readable(present, origin, lsn);
      if (own != null && theirs != null) {
        if (!isSame(own, theirs)) {
          same = lsn - 1;
        } else if (own.entry() instanceof LogEntry.Event) {
          break;
        }
      }
    }
    return same;
  }

  /** Returns null for a row that is compacted or damaged. */
  private static @Nullable LogRow readable(ReplicaLog log, ReplicaId origin, long lsn) {
    try {
      return log.row(origin, lsn).orElse(null);
    } catch (DamagedRowException e) {
      return null;
    }
  }

  /** One side may know already that the row's entity is erased. */
  private static boolean isSame(LogRow own, LogRow theirs) {
    try {
      return hasSameHash(own, theirs)
          || hasSameHash(Erased.of(own), theirs)
          || hasSameHash(own, Erased.of(theirs));
    } catch (WireException e) {
      return false; // the recovery reports the row as damaged
    }
  }

  private static boolean hasSameHash(LogRow one, LogRow other) {
    return Arrays.equals(RowHash.of(one), RowHash.of(other));
  }

  /** Only events are ever compacted, so a missing row was one. */
  private static boolean mayHaveEvent(ReplicaLog log, ReplicaId origin, long after) {
    for (long lsn = after + 1; lsn <= log.held().get(origin); lsn++) {
      LogRow row = readable(log, origin, lsn);
      if (row == null || row.entry() instanceof LogEntry.Event) {
        return true;
      }
    }
    return false;
  }

  /** Returns whether a set was restored from a backup of the one that has written this journal. */
  private static boolean sharesHistory(ReplicaLog former, Membership set) {
    return former.held().entries().keySet().stream().anyMatch(set.durable().first()::contains);
  }
}
