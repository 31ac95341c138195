package dev.converge.replica.membership.loss;

import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.internal.membership.Ballot;
import dev.converge.engine.internal.membership.Change;
import dev.converge.engine.internal.membership.EpochHistory;
import dev.converge.engine.internal.membership.Membership;
import dev.converge.engine.internal.membership.ReplicaSet;
import dev.converge.engine.internal.membership.Roster;
import dev.converge.replica.journal.ReplicaLog;
import dev.converge.replica.journal.Samples;
import dev.converge.replica.membership.codec.MembershipCodec;
import dev.converge.replica.membership.state.Epochs;
import dev.converge.replica.membership.suspension.Handover;
import java.util.List;
import java.util.TreeSet;

/** The named values of {@link Samples#SELF}, once it is suspended with {@link Samples#THREE}. */
public final class SuspendedJournal {
  public static final ReplicaId SUCCESSOR = new ReplicaId(Samples.SELF.name(), 2);

  private SuspendedJournal() {}

  /** Stores the suspension at these cut-offs, and the decision to return in place. */
  public static void decide(ReplicaLog log, VersionVector base) {
    ReplicaSet first =
        ReplicaSet.first(
            List.of(
                Samples.SELF, Samples.TWO, Samples.THREE, ReplicaId.of("x"), ReplicaId.of("y")));
    Change change = Change.suspend(List.of(Samples.SELF, Samples.THREE));
    Membership.Durable membership =
        new Membership.Durable(
            Samples.SELF,
            first,
            EpochHistory.of(List.of(Roster.decision(1, change, base))),
            log.held(),
            new Ballot(7, Samples.TWO),
            null,
            new TreeSet<>());
    log.putState(Epochs.STATE, MembershipCodec.durable(membership));
    Handover handover = new Handover(SUCCESSOR, Handover.Way.WITHOUT_TAIL, Samples.SELF, 0);
    Samples.await(log.putState(Handover.STATE, handover.encode()));
  }

  /** Stores that two members have had different versions of a row. */
  public static void fork(ReplicaLog log) {
    Samples.await(log.putState(LogAudit.STATE, LogAudit.encode(List.of(new Dot(Samples.TWO, 1)))));
  }

  public static boolean wantsCopy(ReplicaLog log) {
    return Handover.wantedCopy(log);
  }
}
