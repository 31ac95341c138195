package dev.converge.replica.membership;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.internal.membership.Roster;
import dev.converge.replica.membership.codec.NodeDescription;
import dev.converge.replica.membership.state.Bootstrap;
import dev.converge.replica.membership.state.Epochs;
import dev.converge.replica.membership.state.MembershipContext;
import dev.converge.replica.membership.state.Peers;
import dev.converge.replica.membership.state.ReplicasStatus;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Notices that lost journals leave the members unable to decide any change. Runs on the loop. */
final class MajorityWatch {
  private final MembershipContext context;
  private final Epochs epochs;
  private final Peers peers;
  private final Map<ReplicaId, VersionVector> reported = new TreeMap<>();
  private Optional<String> note = Optional.empty();
  private long lastAbleAt;

  MajorityWatch(MembershipContext context, Epochs epochs, Peers peers) {
    this.context = context;
    this.epochs = epochs;
    this.peers = peers;
    this.lastAbleAt = context.nanos();
  }

  /** Records the rows that a member has. */
  void reported(ReplicaId member, VersionVector held) {
    reported.keySet().removeIf(it -> !it.equals(member) && it.name().equals(member.name()));
    reported.merge(member, held, VersionVector::merge);
  }

  /**
   * Observes the members; call it periodically.
   *
   * @param mayVote false while this member waits to learn of the votes that it may have lost
   */
  void tick(boolean mayVote) {
    Optional<String> found = lostJournals(mayVote).or(this::lostBase);
    if (found.isEmpty()) {
      lastAbleAt = context.nanos();
    }
    // The delay lets a member with an outdated replica set learn the present one.
    note = found.filter(_ -> context.nanos() - lastAbleAt > context.settings.patience().toNanos());
  }

  private Optional<String> lostJournals(boolean mayVote) {
    Roster roster = epochs.roster();
    TreeSet<ReplicaId> gone = new TreeSet<>(roster.set().voters());
    gone.removeIf(member -> !isReplaced(member));
    TreeSet<ReplicaId> left = new TreeSet<>(roster.set().voters());
    left.removeAll(gone);
    Optional<ReplicaId> active = left.stream().filter(roster::isActive).findFirst();
    left.removeIf(member -> !mayVote && member.equals(context.self()));
    if (gone.isEmpty() || (active.isPresent() && epochs.membership().quorum().isAmong(left))) {
      return Optional.empty();
    }
    return Optional.of(
        "%s%s lost the journal, and the other members cannot admit new ones. Put the data back, or run 'converge retire --force %s' on %s"
            .formatted(
                ReplicasStatus.NO_MAJORITY,
                names(gone, " and "),
                names(gone, " "),
                epochs.isActive() || active.isEmpty() ? "this node" : active.get().name()));
  }

  /** Members vote only once they have all rows that the last change has counted. */
  private Optional<String> lostBase() {
    if (epochs.hasBase()) {
      return Optional.empty();
    }
    TreeSet<ReplicaId> others = new TreeSet<>(epochs.set().voters());
    others.removeIf(member -> member.name().equals(context.self().name()));
    VersionVector anywhere =
        reported.keySet().stream()
            .filter(peers::isAlive)
            .map(reported::get)
            .reduce(context.log.held(), VersionVector::merge);
    if (others.isEmpty()
        || anywhere.covers(epochs.base())
        || !others.stream().map(ReplicaId::name).allMatch(context.link::isReachable)) {
      return Optional.empty();
    }
    return Optional.of(
        "%sno member can vote, because epoch %s includes rows that only a lost journal had. Put that journal back, or run 'converge retire --force %s' on this node"
            .formatted(ReplicasStatus.NO_MAJORITY, epochs.set().epoch(), names(others, " ")));
  }

  private static String names(TreeSet<ReplicaId> members, String separator) {
    return members.stream().map(ReplicaId::name).collect(Collectors.joining(separator));
  }

  private boolean isReplaced(ReplicaId member) {
    Bootstrap.Peer now = peers.met(member.name());
    return now != null
        && !now.id().equals(member)
        && now.description().state() != NodeDescription.State.FORMED
        && peers.isAlive(now.id());
  }

  /** Returns the alarm of a joiner whose peers all respond, and have all lost their journals. */
  static Optional<String> noteOfJoiner(MembershipContext context, Peers peers) {
    boolean hasNoMember =
        !context.link.peers().isEmpty()
            && context.link.peers().stream().allMatch(context.link::isReachable)
            && context.link.peers().stream()
                .map(peers::met)
                .allMatch(
                    it -> it != null && it.description().state() != NodeDescription.State.FORMED);
    return hasNoMember
        ? Optional.of(
            ReplicasStatus.NO_MAJORITY
                + "no node has its journal any more. Put a data directory back, or restore a backup."
                + " To begin a new cluster, start this node with an empty data directory")
        : Optional.empty();
  }

  /** Returns the alarm and its remedy, if the majority is lost. */
  Optional<String> note() {
    return note;
  }
}
