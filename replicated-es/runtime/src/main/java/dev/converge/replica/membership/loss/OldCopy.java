package dev.converge.replica.membership.loss;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.engine.internal.membership.LifecycleInput;
import dev.converge.engine.internal.membership.Quorum;
import dev.converge.engine.internal.membership.ReplicaSet;
import dev.converge.entity.internal.types.WireException;
import dev.converge.replica.logging.Loggers;
import dev.converge.replica.membership.state.MajorityReads;
import dev.converge.replica.membership.state.MembershipContext;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.slf4j.Logger;

/**
 * Handles a database that may be an outdated copy, as after a failover to a lagging standby. If a
 * peer has more of this replica's log than the replica itself, commits were lost, possibly
 * including votes and sequence numbers that clients have seen. The replica then continues as a new
 * incarnation, if the others can decide that without it. If they cannot (with two replicas, or when
 * several databases lost commits together), it fetches their rows and keeps its database; see
 * {@link Succession}.
 */
public final class OldCopy {
  /** Long enough for a handshake with the reachable peers. */
  private static final Duration LIMIT = Duration.ofSeconds(5);

  private static final Logger LOG = Loggers.of(OldCopy.class);

  private final MembershipContext context;
  private final Consumer<LifecycleInput> stays;
  private final Runnable over;
  private final List<LifecycleInput> waiting = new ArrayList<>();
  private final TreeSet<ReplicaId> active = new TreeSet<>();
  private boolean asks;
  private boolean isDecided;

  /**
   * Creates the handler.
   *
   * @param stays receives the peers' reports if this incarnation continues
   * @param over ends this incarnation
   */
  public OldCopy(MembershipContext context, Consumer<LifecycleInput> stays, Runnable over) {
    this.context = context;
    this.stays = stays;
    this.over = over;
  }

  /** Handles a peer's report of its positions. */
  public void take(LifecycleInput.PeerHas has, ReplicaSet set, Quorum quorum) {
    boolean isOlder = has.lsn() > context.log.held().get(context.self());
    if (isDecided || (!asks && !isOlder)) {
      stays.accept(has);
      return;
    }
    waiting.add(has);
    if (!asks) {
      asks = true;
      LOG.warn(
          "{} has {} rows of {}, but the local database has {}: it is an outdated copy",
          has.peer(),
          has.lsn(),
          context.self(),
          context.log.held().get(context.self()));
      TreeSet<ReplicaId> others = new TreeSet<>(set.voters());
      others.remove(context.self());
      ask(set, quorum);
      context.later(quorum.isAmong(others) ? LIMIT : Duration.ZERO, this::stay);
    }
  }

  private void ask(ReplicaSet set, Quorum quorum) {
    if (isDecided) {
      return;
    }
    for (ReplicaId member : set.voters()) {
      if (!member.equals(context.self()) && !active.contains(member)) {
        context.then(
            context.link.ask(member.name(), MajorityReads.TOPIC, new byte[0], LIMIT),
            bytes -> onResponse(bytes, quorum),
            _ -> {}); // it is unreachable, or unsure of its own database
      }
    }
    context.later(context.settings.retryInterval(), () -> ask(set, quorum));
  }

  private void onResponse(byte[] bytes, Quorum quorum) {
    try {
      active.add(MajorityReads.replicaOf(bytes));
    } catch (WireException e) {
      LOG.warn("cannot decode a peer's response: {}", e.getMessage());
    }
    if (!isDecided && quorum.isAmong(active)) {
      isDecided = true;
      over.run();
    }
  }

  private void stay() {
    if (!isDecided) {
      isDecided = true;
      waiting.forEach(stays);
    }
  }
}
