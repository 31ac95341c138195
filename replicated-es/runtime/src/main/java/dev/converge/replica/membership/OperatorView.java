package dev.converge.replica.membership;

import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.internal.frontier.Promise;
import dev.converge.engine.internal.membership.ReplicaSet;
import dev.converge.engine.internal.membership.Roster;
import dev.converge.replica.membership.codec.NodeDescription;
import dev.converge.replica.membership.state.Confirmations;
import dev.converge.replica.membership.state.MembershipContext;
import dev.converge.replica.membership.state.MembershipException;
import dev.converge.replica.membership.state.Peers;
import dev.converge.replica.membership.state.ReplicaPhase;
import dev.converge.replica.membership.state.ReplicasStatus;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Status for operators, and resolution of the replica names that they give. */
final class OperatorView {
  private final MembershipContext context;
  private final Peers peers;
  private final Confirmations confirmations;

  OperatorView(MembershipContext context, Peers peers, Confirmations confirmations) {
    this.context = context;
    this.peers = peers;
    this.confirmations = confirmations;
  }

  /**
   * Resolves names to members.
   *
   * @throws MembershipException if one of them is not a member
   */
  static Collection<ReplicaId> resolve(Collection<String> names, ReplicaSet set) {
    TreeSet<ReplicaId> found = new TreeSet<>();
    for (String name : names) {
      ReplicaId member = null;
      for (ReplicaId candidate : set.members()) {
        if (candidate.toString().equals(name) || candidate.name().equals(name)) {
          member = candidate;
        }
      }
      if (member == null) {
        throw new MembershipException(
            "member '" + name + "' not found; the members are " + set.members());
      }
      found.add(member);
    }
    if (found.isEmpty()) {
      throw new MembershipException("specify at least one of the members " + set.members());
    }
    return found;
  }

  /** Returns the status of a replica that is about to found a set of its own. */
  static ReplicasStatus ofFounder(ReplicaId self, @Nullable String refusal) {
    return new ReplicasStatus(
        self,
        1,
        ReplicaPhase.OVER.text(),
        refusal,
        List.of(new ReplicasStatus.Member(self, true, Map.of(), -1)),
        HybridTimestamp.ZERO,
        0,
        List.of(),
        List.of(),
        List.of(),
        List.of());
  }

  ReplicasStatus status(
      @Nullable Member member,
      HybridTimestamp finalTime,
      NodeDescription.State state,
      @Nullable String refusal,
      List<String> notes) {
    if (member == null) {
      return new ReplicasStatus(
          context.self(),
          -1,
          (state == NodeDescription.State.UNFORMED ? ReplicaPhase.UNFORMED : ReplicaPhase.JOINING)
              .text(),
          refusal,
          List.of(),
          HybridTimestamp.ZERO,
          0,
          List.of(),
          List.of(),
          List.of(),
          notes);
    }
    List<String> all = new ArrayList<>(notes);
    all.addAll(member.notes());
    String refused = member.proposals().lastRefusal();
    if (!refused.isEmpty()) {
      all.add("last rejection: " + refused);
    }
    member.set().superseded().stream()
        .map(ReplicaId::name)
        .distinct()
        .forEach(name ->
            all.add(
                name
                    + " continued as a new incarnation after a crash or a failover; its former log is closed"
                    + " when all members are reachable or retired"));
    HybridTimestamp oldest = member.progress().openEvents().oldest(finalTime);
    List<ReplicasStatus.Member> members = members(member);
    return new ReplicasStatus(
        context.self(),
        member.set().epoch(),
        member.phase().text(),
        refusal,
        members,
        finalTime,
        oldest == null ? 0 : Math.max(0, context.clock.presentMillis() - oldest.millis()),
        oldest == null ? List.of() : awaited(member, members),
        List.copyOf(member.epochs().membership().fenced()),
        member.proposals().open(),
        all);
  }

  private List<ReplicaId> awaited(Member member, List<ReplicasStatus.Member> members) {
    if (peers.sets().isSplit()) {
      return peers.sets().configuredForeign().keySet().stream().map(ReplicaId::of).toList();
    }
    // Without a majority the watermarks of healthy members do not count either.
    List<ReplicaId> down =
        members.stream()
            .filter(it -> !it.reachable() && !it.suspended())
            .map(ReplicasStatus.Member::replica)
            .toList();
    return down.isEmpty() ? member.frontiers().heldBackBy() : down;
  }

  private List<ReplicasStatus.Member> members(Member member) {
    Roster roster = member.epochs().roster();
    ReplicaId ownSeat = roster.seatOf(context.self());
    Map<ReplicaId, VersionVector> rows = new TreeMap<>();
    VersionVector known = VersionVector.empty();
    for (ReplicaId replica : member.set().voters()) {
      ReplicaId holder =
          context
              .link
              .replicaOf(replica.name())
              .filter(peer -> replica.equals(roster.seatOf(peer)))
              .orElse(replica);
      VersionVector held =
          member
              .membership()
              .reachable(
                  replica.equals(ownSeat) ? context.log.held() : confirmations.heldBy(holder));
      rows.put(replica, held);
      known = known.merge(held);
    }
    long now = context.clock.now().millis();
    Map<ReplicaId, Promise> promises = member.progress().newestWatermarks();
    List<ReplicasStatus.Member> members = new ArrayList<>();
    for (Map.Entry<ReplicaId, VersionVector> row : rows.entrySet()) {
      ReplicaId replica = row.getKey();
      Map<ReplicaId, Long> lag = new TreeMap<>();
      known.forEach((origin, lsn) -> {
        long missing = lsn - row.getValue().get(origin);
        if (missing > 0) {
          lag.put(origin, missing);
        }
      });
      boolean isSelf = replica.equals(ownSeat);
      Promise promise = isSelf ? context.log.promise() : promises.get(replica);
      members.add(
          new ReplicasStatus.Member(
              replica,
              isSelf || peers.isAlive(replica) || peers.isSeatTaken(replica, roster),
              lag,
              promise == null || promise.time().equals(HybridTimestamp.ZERO)
                  ? -1
                  : Math.max(0, now - promise.time().millis()),
              roster.suspended().contains(replica),
              roster.isReleased(replica)));
    }
    return members;
  }
}
