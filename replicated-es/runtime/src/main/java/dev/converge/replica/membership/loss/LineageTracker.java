package dev.converge.replica.membership.loss;

import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.internal.membership.Lineage;
import dev.converge.engine.internal.membership.Roster;
import dev.converge.replica.membership.frontier.LogSummary;
import dev.converge.replica.membership.state.MembershipContext;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Keeps the journal's {@link Lineage} up to date. Runs on the loop. */
public final class LineageTracker {
  private final MembershipContext context;
  private final LostTails lostTails;

  public LineageTracker(MembershipContext context, LostTails lostTails) {
    this.context = context;
    this.lostTails = lostTails;
  }

  /** Publishes new join records. Call it before a row of their joiners can be stored. */
  public void joined(LogSummary summary) {
    Lineage known = context.log.lineage();
    if (known.starts() != summary.lineage().starts()) {
      context.log.setLineage(
          new Lineage(summary.lineage().starts(), known.retired(), known.tails()));
    }
  }

  /**
   * Publishes what may be omitted; call it periodically.
   *
   * @param isRecovered whether these rows are neither lost nor still awaited
   */
  public void tick(Roster roster, LogSummary summary, Predicate<VersionVector> isRecovered) {
    Set<ReplicaId> retired = new HashSet<>(roster.cutOffs().keySet());
    retired.removeAll(roster.set().members());
    Lineage known = context.log.lineage();
    Map<ReplicaId, Lineage.Tail> tails = new HashMap<>(known.tails());
    lostTails
        .ends()
        .forEach((log, end) -> {
          // Nobody awaits the tail of a log that was retired without a suspension.
          if (retired.contains(log)
              && summary.hasFloorAfter(log)
              && !tails.containsKey(log)
              && end > roster.cutOffs().getOrDefault(log, end)) {
            Dot last = lastRowOfSuccessor(log, roster);
            if (last != null && isRecovered.test(VersionVector.empty().with(log, end))) {
              tails.put(log, new Lineage.Tail(end, last));
            }
          }
        });
    if (!retired.equals(known.retired()) || tails.size() > known.tails().size()) {
      context.log.setLineage(new Lineage(known.starts(), retired, tails));
    }
  }

  /** Returns the last stored row of the member that has a log's name, if it began after its end. */
  private @Nullable Dot lastRowOfSuccessor(ReplicaId log, Roster roster) {
    for (ReplicaId member : roster.active().voters()) {
      long lsn = context.log.held().get(member);
      if (member.name().equals(log.name()) && lsn > 0) {
        VersionVector start =
            context.log.lineage().starts().getOrDefault(member, VersionVector.empty());
        return start.get(log) >= roster.cutOffs().getOrDefault(log, Long.MAX_VALUE)
            ? new Dot(member, lsn)
            : null;
      }
    }
    return null;
  }
}
