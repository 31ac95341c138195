package dev.converge.replica.membership.suspension;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.internal.membership.Roster;
import dev.converge.replica.membership.state.Epochs;
import dev.converge.replica.membership.state.MajorityReads;
import dev.converge.replica.membership.state.MembershipContext;
import dev.converge.replica.membership.state.Peers;
import java.util.HashSet;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Finds out, for a replica outside the active set, which members could admit it. Runs on the loop.
 */
final class QuorumProbe {
  /** The number of retry intervals for which a response counts. */
  private static final int VALID = 8;

  private record Response(VersionVector held, long askedInEpoch, long askedAt, long nanos) {}

  private final MembershipContext context;
  private final Epochs epochs;
  private final Peers peers;
  private final Map<ReplicaId, Response> responses = new TreeMap<>();
  private final Set<ReplicaId> asked = new HashSet<>();

  QuorumProbe(MembershipContext context, Epochs epochs, Peers peers) {
    this.context = context;
    this.epochs = epochs;
    this.peers = peers;
  }

  /**
   * Asks the active members for their log positions; call it periodically. While rows wait for the
   * link, it asks only often enough to keep the responses valid. A response that lacks the base of
   * the epoch is always renewed at once, because it cannot count toward a quorum.
   */
  void poll(Runnable onResponse) {
    Set<ReplicaId> members = epochs.roster().active().voters();
    boolean isLinkFull = members.stream().anyMatch(it -> context.link.isBacklogged(it.name()));
    long pause = isLinkFull ? context.settings.retryInterval().toNanos() * VALID / 2 : 0;
    long now = context.nanos();
    long epoch = epochs.set().epoch();
    for (ReplicaId member : members) {
      Response last = responses.get(member);
      boolean isDue = last == null || now - last.askedAt() >= pause || !hasBase(last.held());
      if (isDue && peers.isAlive(member) && asked.add(member)) {
        context.then(
            context
                .link
                .ask(member.name(), MajorityReads.TOPIC, new byte[0], context.settings.grace())
                .thenApply(MajorityReads::vectorOf),
            held -> {
              asked.remove(member);
              responses.put(member, new Response(held, epoch, now, context.nanos()));
              onResponse.run();
            },
            _ -> {
              asked.remove(member);
              responses.remove(member);
            });
      }
    }
  }

  /** Returns the active members that have just responded, with their log positions. */
  NavigableMap<ReplicaId, VersionVector> responding() {
    long limit = context.settings.retryInterval().toNanos() * VALID;
    NavigableMap<ReplicaId, VersionVector> recent = new TreeMap<>();
    responses.forEach((member, response) -> {
      if (context.nanos() - response.nanos() < limit
          && epochs.roster().isActive(member)
          && peers.isAlive(member)) {
        recent.put(member, response.held());
      }
    });
    return recent;
  }

  /**
   * Returns whether the responding members and the reachable suspended ones can decide a change.
   */
  boolean hasQuorum() {
    return isQuorum(response -> hasBase(response.held()));
  }

  /**
   * Like {@link #hasQuorum}, but counts the members that have not been asked in this epoch yet.
   * Their responses cannot show whether they have its base.
   */
  boolean mayHaveQuorum() {
    return isQuorum(
        response -> response.askedInEpoch() < epochs.set().epoch() || hasBase(response.held()));
  }

  private boolean hasBase(VersionVector held) {
    return held.merge(context.log.held()).covers(epochs.base());
  }

  private boolean isQuorum(Predicate<Response> isAble) {
    Roster roster = epochs.roster();
    Set<ReplicaId> able = responding().keySet();
    able.removeIf(member -> !isAble.test(Objects.requireNonNull(responses.get(member))));
    TreeSet<ReplicaId> voters = new TreeSet<>(able);
    for (ReplicaId member : roster.suspended()) {
      if (member.equals(roster.seatOf(context.self())) || peers.isSeatTaken(member, roster)) {
        voters.add(member);
      }
    }
    return !able.isEmpty() && epochs.membership().quorum().isAmong(voters);
  }

  /** Returns whether the reachable active members are too few for a majority. */
  boolean isNeeded() {
    return !epochs
        .set()
        .isMajority(epochs.roster().active().voters().stream().filter(peers::isAlive).toList());
  }
}
