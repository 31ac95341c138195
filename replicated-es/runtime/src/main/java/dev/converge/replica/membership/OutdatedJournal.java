package dev.converge.replica.membership;

import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.entity.internal.types.WireException;
import dev.converge.replica.logging.Loggers;
import dev.converge.replica.membership.loss.LogAudit;
import dev.converge.replica.membership.state.Epochs;
import dev.converge.replica.membership.state.MajorityReads;
import dev.converge.replica.membership.state.MembershipContext;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * A member of whose log a peer has another version. It stops writing, voting and exchanging rows,
 * but ends its incarnation only once a quorum of the other members could admit the next one.
 * Otherwise several members with older copies would all give up their votes. A member in this state
 * does not respond. One that is about to enter it is not asked, if this member has a row of its
 * fork; without such a row, it still counts until it has met the peer itself. Runs on the loop.
 */
final class OutdatedJournal {
  private static final Logger LOG = Loggers.of(OutdatedJournal.class);

  private final MembershipContext context;
  private final Epochs epochs;
  private final Member member;
  private final LogAudit audit;

  /** A peer with another version: the last row that is the same there, and its log positions. */
  private record Witness(long sameUpTo, VersionVector held) {}

  private final Map<ReplicaId, Witness> witnesses = new TreeMap<>();

  private final Set<ReplicaId> asked = new TreeSet<>();
  private long alarmAt;

  OutdatedJournal(MembershipContext context, Member member, LogAudit audit) {
    this.context = context;
    this.member = member;
    this.epochs = member.epochs();
    this.audit = audit;
  }

  /** Records the result of a handshake. */
  void compared(ReplicaId peer, boolean differs, long sameUpTo, VersionVector positions) {
    boolean held = holds();
    witnesses.keySet().removeIf(it -> it.name().equals(peer.name()));
    if (differs) {
      witnesses.put(peer, new Witness(sameUpTo, positions));
    }
    if (holds() && !held) {
      LOG.warn("{} has another version of the log of {}", peer, context.self());
      alarmAt = context.nanos() + context.settings.patience().toNanos();
    }
    if (holds() != held) {
      member.outdatedChanged();
      tick();
    }
  }

  boolean holds() {
    return !witnesses.isEmpty();
  }

  /** Asks the other members whether they take part; call it periodically. */
  void tick() {
    if (!holds() || member.isOver()) {
      return;
    }
    if (context.nanos() - alarmAt >= 0) {
      witnesses.forEach(
          (peer, it) -> audit.differs(peer.name(), new Dot(context.self(), it.sameUpTo() + 1)));
    }
    if (!asked.isEmpty()) {
      return;
    }
    Set<ReplicaId> able = new TreeSet<>();
    for (ReplicaId voter : epochs.roster().active().voters()) {
      if (!voter.name().equals(context.self().name()) && context.link.isReachable(voter.name())) {
        asked.add(voter);
        context.then(
            hasForked(voter),
            hasForked -> {
              if (hasForked) {
                asked.remove(voter);
              } else {
                ask(voter, able);
              }
            },
            _ -> ask(voter, able));
      }
    }
  }

  /**
   * Finds out whether a witness has another version of a voter's log too. That voter still responds
   * until its own handshake with the witness ends, which is usually a moment after this one's.
   */
  private CompletionStage<Boolean> hasForked(ReplicaId voter) {
    CompletionStage<Boolean> hasForked = CompletableFuture.completedFuture(false);
    for (Map.Entry<ReplicaId, Witness> witness : witnesses.entrySet()) {
      long row = witness.getValue().held().meet(context.log.held()).get(voter);
      if (row > 0 && !witness.getKey().equals(voter)) {
        CompletionStage<Boolean> differs =
            context
                .link
                .hasSameRow(witness.getKey().name(), voter, row)
                .thenCombine(context.link.hasSameRow(voter.name(), voter, row), Boolean::logicalXor)
                .exceptionally(_ -> false); // a witness that is down stops nobody
        hasForked = hasForked.thenCombine(differs, Boolean::logicalOr);
      }
    }
    return hasForked;
  }

  private void ask(ReplicaId voter, Set<ReplicaId> able) {
    context.then(
        context.link.ask(
            voter.name(), MajorityReads.TOPIC, new byte[0], context.settings.patience()),
        response -> {
          asked.remove(voter);
          responded(voter, response, able);
        },
        _ -> asked.remove(voter));
  }

  private void responded(ReplicaId voter, byte[] response, Set<ReplicaId> able) {
    try {
      able.add(MajorityReads.replicaOf(response));
    } catch (WireException e) {
      LOG.warn("cannot decode the response of {}: {}", voter, e.getMessage());
    }
    if (holds() && !member.isOver() && epochs.membership().quorum().isAmong(able)) {
      member.over(witnesses.values().stream().mapToLong(Witness::sameUpTo).min().orElseThrow());
    }
  }

  /** Returns why writes are refused; null if no peer has another version. */
  @Nullable String refusesWrites() {
    return holds()
        ? "this node has run on an older copy of its data, as the journal of %s shows; it continues as a new incarnation once a majority of the other members responds"
            .formatted(witnesses.keySet().iterator().next().name())
        : null;
  }
}
