package dev.converge.replica.membership.loss;

import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.engine.internal.membership.EpochChange;
import dev.converge.engine.internal.membership.Membership;
import dev.converge.replica.journal.ReplicaLog;
import dev.converge.replica.membership.state.Epochs;
import dev.converge.replica.membership.state.SetName;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The comparison of a former incarnation's journal with the present one, before its recovery.
 *
 * @param after the position in the former incarnation's log after which its events are recovered
 * @param givenUpUntilMillis events up to this time were dropped on purpose by a restore; -1 if none
 * @param doubts descriptions of the events that are neither recovered nor known to be present
 */
record FormerJournal(long after, long givenUpUntilMillis, List<String> doubts) {
  /**
   * Compares the journals, from the end of the former log back to the last equal event. Blocks.
   *
   * @param recovered the incarnations whose own journals are recovered too
   */
  static FormerJournal compare(
      ReplicaLog former, ReplicaLog present, Membership set, Collection<ReplicaId> recovered) {
    List<String> doubts = new ArrayList<>();
    long after = divergence(former, present, knownEnd(former, set), doubts);
    Map<ReplicaId, String> others = new TreeMap<>();
    for (Dot fork : LogAudit.forksIn(former)) {
      boolean differs = new LogCopies(former, present, fork.replica()).differsAt(fork.sequence());
      if (differs && fork.replica().equals(former.self())) {
        after = Math.min(after, divergence(former, present, fork.sequence(), doubts));
      } else if (differs) {
        others.putIfAbsent(
            fork.replica(),
            "another version of the rows of %s around row %s"
                .formatted(fork.replica(), fork.sequence()));
      }
    }
    boolean hasMoved = isOfAnotherSet(former, set);
    if (hasMoved && set.isRolledBack() && sharesHistory(former, set)) {
      doubts.addAll(others.values());
      return new FormerJournal(after, SetName.of(set.durable()).restoredAtMillis(), doubts);
    }
    Map<ReplicaId, Long> cutOffs = set.roster().cutOffs();
    former
        .held()
        .forEach((origin, end) -> {
          if (origin.equals(former.self()) || recovered.contains(origin)) {
            return; // it is recovered
          }
          LogCopies log = new LogCopies(former, present, origin);
          long common = Math.min(end, cutOffs.getOrDefault(origin, present.held().get(origin)));
          long same = log.sameUpTo(common);
          // Within a set, the tails of other nodes return with those nodes. That does not hold
          // for a branch or an incarnation that the members lost when they were restored.
          boolean isOrphan =
              hasMoved
                  || same < common
                  || (cutOffs.containsKey(origin)
                      ? origin.name().equals(former.self().name())
                      : !set.set().contains(origin));
          if (isOrphan && log.mayHaveEventAfter(same)) {
            others.put(origin, log.rowsAfter(same));
          }
        });
    doubts.addAll(others.values());
    return new FormerJournal(after, -1, doubts);
  }

  /** Returns whether a journal was written before a merge or a restore. Blocks. */
  static boolean isOfAnotherSet(ReplicaLog former, Membership set) {
    Membership.Durable stored = Epochs.storedIn(former);
    return stored != null && !SetName.of(stored).equals(SetName.of(set.durable()));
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
    LogCopies.Divergence found =
        new LogCopies(former, present, former.self())
            .divergence(end, UnconfirmedRows.in(former), Long.MAX_VALUE);
    if (found.undecided() > 0) {
      doubts.add(
          "%s rows of %s up to row %s, which cannot be compared with the members' copies"
              .formatted(found.undecided(), former.self(), found.after()));
    }
    return found.after();
  }

  /** Returns whether a set was restored from a backup of the one that has written this journal. */
  private static boolean sharesHistory(ReplicaLog former, Membership set) {
    return former.held().entries().keySet().stream().anyMatch(set.durable().first()::contains);
  }
}
