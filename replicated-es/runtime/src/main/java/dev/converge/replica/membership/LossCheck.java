package dev.converge.replica.membership;

import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.internal.frontier.Promise;
import dev.converge.engine.internal.membership.LifecycleInput;
import dev.converge.engine.internal.membership.ReplicaLifecycle;
import dev.converge.replica.logging.Loggers;
import dev.converge.replica.membership.loss.DiskCheck;
import dev.converge.replica.membership.loss.LostEventRecovery;
import dev.converge.replica.membership.loss.OldCopy;
import dev.converge.replica.membership.loss.Succession;
import dev.converge.replica.membership.state.Bootstrap;
import dev.converge.replica.membership.state.Epochs;
import dev.converge.replica.membership.state.LifecycleDriver;
import dev.converge.replica.membership.state.MembershipContext;
import dev.converge.replica.membership.state.Peers;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Finds out whether a member's database has lost commits, and then whether the member continues,
 * takes a {@linkplain Succession successor}, or ends; see rule 12 in replicated-es/PROOFS.md. Runs
 * on the loop.
 */
final class LossCheck {
  private static final Logger LOG = Loggers.of(LossCheck.class);

  private final MembershipContext context;
  private final Member member;
  private final Peers peers;
  private final Epochs epochs;
  private final LifecycleDriver lifecycle;
  private final Succession succession;
  private final Member.Listener listener;

  /** True from a start after a machine crash until writes are accepted. */
  private boolean isUnsure;

  /** True if the own log must not grow, because clients or peers may know a longer one. */
  private boolean needsSuccessor;

  /** The members that an operator has told this replica not to wait for. */
  private Set<ReplicaId> abandoned = Set.of();

  /** True once a peer has had more of the own log than this database. */
  private boolean wasBehind;

  private final DiskCheck.Finding disk;

  /** Null if the database is known to have all that it had. */
  private final @Nullable OldCopy oldCopy;

  LossCheck(
      MembershipContext context,
      Member member,
      Peers peers,
      Succession succession,
      DiskCheck.Finding disk,
      boolean isResuming,
      Member.Listener listener) {
    this.context = context;
    this.member = member;
    this.peers = peers;
    this.epochs = member.epochs();
    this.lifecycle = member.lifecycle();
    this.succession = succession;
    this.listener = listener;
    this.isUnsure = disk == DiskCheck.Finding.UNSURE && !isResuming;
    this.disk = disk;
    this.oldCopy =
        disk.compareTo(DiskCheck.Finding.OLDER) >= 0
            ? new OldCopy(context, this::stays, () -> member.over(LostEventRecovery.AS_RETIRED))
            : null;
  }

  /** Reports a loss that is known at the start; returns whether this incarnation continues. */
  boolean start(boolean isResuming) {
    if (isResuming && oldCopy != null) {
      // The lost commits may include a vote, or this incarnation's first rows.
      lost(disk == DiskCheck.Finding.LOST);
      member.over(LostEventRecovery.AS_RETIRED);
      return false;
    }
    if (disk.compareTo(DiskCheck.Finding.CRASHED) >= 0 || (oldCopy != null && member.isAlone())) {
      lost(disk == DiskCheck.Finding.LOST);
    }
    return true;
  }

  /** Compares the own log with what a peer has reported of it in a handshake. */
  void met(
      ReplicaId replica,
      VersionVector held,
      Map<ReplicaId, Promise> peerWatermarks,
      long ownLsn,
      long sameUpTo) {
    if (epochs.set().contains(replica)) {
      // Also from a member that is still starting, and has not named its set yet.
      succession.progressReported(held, peerWatermarks.keySet());
    }
    LifecycleInput.PeerHas has =
        new LifecycleInput.PeerHas(
            replica,
            ownLsn,
            sameUpTo,
            // What a node wrote before it joined returns under another incarnation, or never.
            peers.isOfSameSet(replica) || epochs.set().contains(replica)
                ? epochs.membership().reachable(held)
                : VersionVector.empty(),
            peerWatermarks.getOrDefault(context.self(), new Promise(0, HybridTimestamp.ZERO)));
    // The cut-off of a log that has lost commits is decided without those who are retired.
    boolean isHeard = !needsSuccessor || epochs.membership().retirementOf(replica) == null;
    if (isHeard && provesLoss(has)) {
      lost(true);
    }
    boolean differs =
        isHeard && sameUpTo < Math.min(ownLsn, context.log.held().get(context.self()));
    member.outdated().compared(replica, differs, sameUpTo, held);
    if (!isHeard || differs) {
      LOG.debug("ignoring the log positions of {}, which is retired or differs", replica);
    } else if (oldCopy == null || lifecycle.isActive()) {
      lifecycle.take(has);
      lifecycle.shareResponses(epochs.set());
    } else {
      oldCopy.take(has, epochs.set(), epochs.membership().quorum());
    }
  }

  /** Follows the lifecycle; returns whether the own log may grow now. */
  boolean activate(boolean isActive) {
    boolean yes = isActive && !needsSuccessor;
    wasBehind |= member.isWriting() && !yes;
    isUnsure &= !yes;
    return yes;
  }

  boolean isUnsure() {
    return isUnsure;
  }

  /** Returns whether the database was known at the start to have all its commits. */
  boolean isIntact() {
    return disk == DiskCheck.Finding.SURE;
  }

  boolean wasBehind() {
    return wasBehind;
  }

  boolean hasAllVotes() {
    return oldCopy == null;
  }

  /** Advances the {@link Succession}; returns whether it has ended this incarnation. */
  boolean isSucceeded() {
    ReplicaId successor = succession.admitted();
    if (successor != null) {
      member.stop();
      listener.handOver(successor);
    } else if (succession.isOldCopy()) {
      LOG.warn(
          "{} was continued on another database; this database is an outdated copy",
          context.self());
      member.over(LostEventRecovery.AS_RETIRED);
    } else if (awaitsSuccessor()) {
      if (!isRetiringAbandoned() && !succession.insist(abandoned.isEmpty() && !member.isAlone())) {
        LOG.warn("{} keeps its incarnation, because no member can admit another", context.self());
        needsSuccessor = false;
        member.acceptsWrites(true);
      }
    } else {
      if (!isUnsure || !context.maySucceed) {
        succession.withdraw();
      }
      if (isUnsure) {
        succession.tick();
      }
    }
    return member.isOver();
  }

  private void lost(boolean isCertain) {
    needsSuccessor = true;
    listener.lost(isCertain);
  }

  /** Returns whether only the lack of a successor keeps this replica from accepting writes. */
  boolean awaitsSuccessor() {
    return needsSuccessor && lifecycle.isActive();
  }

  boolean hasAbandoned() {
    return needsSuccessor && !abandoned.isEmpty();
  }

  boolean isRetiringAbandoned() {
    return member.proposals().hasRequests() && abandoned.stream().anyMatch(epochs.set()::contains);
  }

  /**
   * Ends the check for lost commits if it waits for none but these members, which are about to be
   * retired. What only they have is lost.
   */
  void abandon(Set<ReplicaId> members) {
    Set<String> names = members.stream().map(ReplicaId::name).collect(Collectors.toSet());
    TreeSet<ReplicaId> remaining = new TreeSet<>(epochs.set().voters());
    remaining.removeIf(it -> it.name().equals(context.self().name()) || names.contains(it.name()));
    boolean waitsForThem =
        switch (lifecycle.phase()) {
          case CHECKING ->
              lifecycle.awaited().stream().map(ReplicaId::name).allMatch(names::contains);
          case FETCHING -> remaining.isEmpty();
          // Nobody would be left to write the record that reopens this log.
          case ACTIVE -> needsSuccessor || (remaining.isEmpty() && member.lacksReopening());
          default -> false;
        };
    if (waitsForThem && !member.isOver()) {
      abandoned = members;
      lost(false);
      lifecycle.stopWaiting();
      member.acceptsWrites(lifecycle.isActive());
    }
  }

  /** Returns whether a successor may still end this incarnation. */
  boolean hasPendingSuccessor() {
    return succession.isPending();
  }

  /**
   * Returns whether this replica waits for a member that can never respond, while the others can
   * decide without it. Otherwise two simultaneous failures (lost commits here, a lost disk there)
   * would wait for each other.
   */
  boolean isStuck() {
    if (isUnsure && context.maySucceed) {
      // A successor keeps this replica's vote. Several that gave up theirs could end the majority.
      return false;
    }
    TreeSet<ReplicaId> gone = new TreeSet<>(lifecycle.awaited());
    gone.removeIf(replica -> {
      Bootstrap.Peer now = peers.met(replica.name());
      // A later incarnation that belongs to the set may be a successor, which answers for it.
      return now == null
          || now.id().incarnation() <= replica.incarnation()
          || peers.isOfSameSet(now.id());
    });
    TreeSet<ReplicaId> stay = new TreeSet<>(epochs.set().members());
    stay.removeAll(gone);
    stay.remove(context.self());
    return !member.isOver() && !gone.isEmpty() && epochs.membership().quorum().isAmong(stay);
  }

  /** Returns whether a peer has rows of this replica that its database server has lost. */
  private boolean provesLoss(LifecycleInput.PeerHas has) {
    return context.log.timeline() != null
        && lifecycle.phase() != ReplicaLifecycle.Phase.FETCHING
        && (has.lsn() > context.log.held().get(context.self()) || has.sameUpTo() < has.lsn());
  }

  private void stays(LifecycleInput input) {
    lifecycle.take(input);
    lifecycle.shareResponses(epochs.set());
  }

  /** Describes why the own log may not grow yet. */
  String waitsFor() {
    String waits =
        awaitsSuccessor()
            ? "this replica's log may have lost its end, so it is continuing as a new incarnation"
            : lifecycle.waitsFor();
    return waits.isEmpty() ? "this replica is starting" : waits;
  }
}
