package dev.converge.engine.simulation;

import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.internal.frontier.FinalFrontier;
import dev.converge.engine.internal.frontier.Promise;
import dev.converge.engine.internal.membership.EpochChange;
import dev.converge.engine.internal.membership.JoinRecord;
import dev.converge.engine.internal.membership.MemberFrontiers;
import dev.converge.engine.internal.membership.ReplicaSet;
import dev.converge.engine.internal.membership.Roster;
import java.util.Collection;
import java.util.HashSet;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The real frontiers of a node, and beside them the one that {@link
 * Mutation#FINAL_WITHOUT_MAJORITY} uses in their place.
 */
final class Frontiers {
  private final MemberFrontiers real;
  private final @Nullable FinalFrontier careless;
  private final Set<ReplicaId> known = new HashSet<>();

  private final ReplicaId self;
  private final Mutation mutation;
  private Roster roster;

  Frontiers(ReplicaId self, ReplicaSet first, Mutation mutation) {
    this.self = self;
    this.mutation = mutation;
    this.roster = Roster.of(first);
    this.real = new MemberFrontiers(self, first);
    this.careless =
        mutation == Mutation.FINAL_WITHOUT_MAJORITY || mutation == Mutation.SUSPENDED_FINALIZES
            ? new FinalFrontier()
            : null;
    if (careless != null) {
      first.members().forEach(member -> careless.join(member, HybridTimestamp.ZERO));
      known.addAll(first.members());
    }
  }

  void joined(JoinRecord record) {
    real.joined(record);
    if (careless != null && known.add(record.joiner())) {
      careless.join(record.joiner(), record.time());
    }
  }

  void received(ReplicaId origin, long lsn) {
    real.received(origin, lsn);
    if (careless != null) {
      careless.received(origin, lsn);
    }
  }

  void promised(ReplicaId replica, Promise promise) {
    real.promised(replica, promise);
    if (careless != null && known.contains(replica)) {
      careless.promised(replica, promise);
    }
  }

  void confirmed(ReplicaId from, long epoch, VersionVector holds) {
    real.confirmed(from, epoch, holds);
  }

  void fence(Collection<ReplicaId> replicas) {
    real.fence(replicas);
  }

  void began(EpochChange change) {
    roster = roster.after(change);
    TreeSet<ReplicaId> closed = new TreeSet<>(roster.cutOffs().keySet());
    real.began(
        mutation == Mutation.SUSPENDED_NOT_AWAITED
            ? new EpochChange(change.epoch(), change.admission(), closed, change.base())
            : change);
    if (careless != null) {
      for (ReplicaId gone : closed) {
        if (known.contains(gone)) {
          careless.retire(gone, roster.cutOffs().get(gone));
        }
      }
    }
  }

  boolean isKnown(ReplicaId replica) {
    return real.isKnown(replica);
  }

  HybridTimestamp finalTime() {
    boolean isCareless =
        mutation == Mutation.FINAL_WITHOUT_MAJORITY || roster.suspended().contains(self);
    return careless != null && isCareless ? careless.time() : real.finalTime();
  }

  VersionVector safe() {
    return real.safe();
  }

  VersionVector stable() {
    return real.stable();
  }

  Collection<ReplicaId> heldBackBy() {
    return real.heldBackBy();
  }
}
