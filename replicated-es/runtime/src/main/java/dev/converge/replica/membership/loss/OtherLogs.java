package dev.converge.replica.membership.loss;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.engine.internal.membership.Membership;
import dev.converge.engine.internal.membership.Roster;
import dev.converge.replica.journal.ReplicaLog;
import dev.converge.replica.membership.frontier.PendingTails;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The events of other members that only a former journal has. They are usually on their way, but it
 * has their last copy if their node was restored or has lost its disk. Each list describes rows.
 *
 * @param replaced those in whose place their node has written others
 * @param missing those that their node has not written again, although it has returned
 * @param awaited those that their node can still send or write again
 */
record OtherLogs(List<String> replaced, List<String> missing, List<String> awaited) {
  /** Compares the journals. The retirement of a node gives its unreplicated writes up. Blocks. */
  static OtherLogs compare(
      ReplicaLog former, ReplicaLog present, Membership set, PendingTails tails) {
    Roster roster = set.roster();
    // FormerJournal has examined the logs of another set, and knows what a restore has given up.
    boolean isSameSet = !FormerJournal.isOfAnotherSet(former, set);
    Set<String> names =
        roster.set().members().stream().map(ReplicaId::name).collect(Collectors.toSet());
    OtherLogs found = new OtherLogs(new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
    for (ReplicaId origin : former.held().entries().keySet()) {
      boolean isKnown = roster.set().contains(origin) || (isSameSet && roster.isRetired(origin));
      if (isKnown && names.contains(origin.name()) && !origin.name().equals(former.self().name())) {
        found.add(new LogCopies(former, present, origin), roster, tails);
      }
    }
    return found;
  }

  private void add(LogCopies log, Roster roster, PendingTails tails) {
    ReplicaId origin = log.origin();
    long held = roster.cutOffs().getOrDefault(origin, log.present().held().get(origin));
    long common = Math.min(log.formerEnd(), held);
    long same = log.sameUpTo(common);
    if (!log.mayHaveEventAfter(same)) {
      return;
    }
    if (same < common) {
      replaced.add(log.rowsAfter(same));
    } else if (roster.set().contains(origin) || tails.cutOffs().containsKey(origin)) {
      awaited.add(log.rowsAfter(same));
    } else if (!log.areRecoveredAfter(same)) {
      missing.add(log.rowsAfter(same));
    }
  }
}
