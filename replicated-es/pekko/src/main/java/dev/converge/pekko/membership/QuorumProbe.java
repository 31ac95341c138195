package dev.converge.pekko.membership;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.membership.Roster;
import java.util.HashSet;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Finds out, for a replica outside the active set, which members could admit it. Runs on the loop.
 */
final class QuorumProbe {
  private record Response(VersionVector held, long nanos) {}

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

  /** Asks the active members for their log positions; call it periodically. */
  void poll(Runnable onResponse) {
    for (ReplicaId member : epochs.roster().active().voters()) {
      if (peers.isAlive(member) && asked.add(member)) {
        context.then(
            context
                .link
                .ask(member.name(), MajorityReads.TOPIC, new byte[0], context.settings.grace())
                .thenApply(MajorityReads::vectorOf),
            held -> {
              asked.remove(member);
              responses.put(member, new Response(held, context.nanos()));
              onResponse.run();
            },
            error -> {
              asked.remove(member);
              responses.remove(member);
            });
      }
    }
  }

  /** Returns the active members that have just responded, with their log positions. */
  NavigableMap<ReplicaId, VersionVector> responding() {
    long limit = context.settings.retryInterval().toNanos() * 8;
    NavigableMap<ReplicaId, VersionVector> recent = new TreeMap<>();
    responses.forEach(
        (member, response) -> {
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
    Roster roster = epochs.roster();
    NavigableMap<ReplicaId, VersionVector> able = responding();
    able.values().removeIf(held -> !held.merge(context.log.held()).covers(epochs.base()));
    TreeSet<ReplicaId> voters = new TreeSet<>(able.keySet());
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
