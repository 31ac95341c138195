package dev.converge.replica.membership.state;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.internal.membership.LifecycleEffect;
import dev.converge.engine.internal.membership.LifecycleInput;
import dev.converge.engine.internal.membership.ReplicaLifecycle;
import dev.converge.engine.internal.membership.ReplicaSet;
import dev.converge.engine.internal.membership.Roster;
import dev.converge.engine.internal.membership.Step;
import dev.converge.replica.logging.Loggers;
import dev.converge.replica.wire.LogRow;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.HashSet;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import org.slf4j.Logger;

/**
 * Drives {@link ReplicaLifecycle}, which decides whether this member accepts writes. Effects are
 * carried out in order; a watermark is durable before the next effect begins.
 */
public final class LifecycleDriver {
  private static final Duration AFTER_ERROR = Duration.ofMillis(500);
  private static final Logger LOG = Loggers.of(LifecycleDriver.class);

  /** A listener for whether writes are accepted. */
  public interface Listener {
    void acceptsWrites(boolean accepts);

    /** Signals the end of this incarnation. */
    void over(long after);
  }

  private final MembershipContext context;
  private final Listener listener;
  private final Deque<LifecycleEffect> effects = new ArrayDeque<>();
  private final LossBounds losses = new LossBounds();
  private final Set<ReplicaId> responded = new HashSet<>();
  private ReplicaLifecycle lifecycle;
  private boolean busy;

  /**
   * Creates the driver.
   *
   * @param closed the logs that were fenced before the start
   */
  public LifecycleDriver(
      MembershipContext context,
      ReplicaLifecycle.Disk disk,
      Collection<ReplicaId> others,
      Collection<ReplicaId> closed,
      Listener listener) {
    this.context = context;
    this.listener = listener;
    // The fence was flushed, and with it all stored rows of these logs.
    closed.forEach(origin -> losses.closed(origin, context.log.held().get(origin)));
    Step<ReplicaLifecycle, LifecycleEffect> start =
        ReplicaLifecycle.start(context.self(), disk, context.log.held(), others);
    this.lifecycle = start.state();
    this.effects.addAll(start.effects());
  }

  public void start() {
    next();
  }

  public void take(LifecycleInput input) {
    // A recovered row may have been committed just after the link compared the logs. It is no fork,
    // and stored() will report it.
    boolean isRecovering =
        lifecycle.phase() == ReplicaLifecycle.Phase.FETCHING
            && input instanceof LifecycleInput.PeerHas;
    if (lifecycle.phase() != ReplicaLifecycle.Phase.JOINING && !isRecovering) {
      // What a peer has is compared with what is here now.
      step(new LifecycleInput.Stored(context.log.held()));
    }
    if (input instanceof LifecycleInput.PeerHas has) {
      responded.add(has.peer());
      step(
          new LifecycleInput.PeerHas(
              has.peer(), has.lsn(), has.sameUpTo(), losses.among(has.holds()), has.promise()));
    } else {
      step(input);
    }
  }

  private void step(LifecycleInput input) {
    try {
      Step<ReplicaLifecycle, LifecycleEffect> step = lifecycle.step(input);
      lifecycle = step.state();
      effects.addAll(step.effects());
    } catch (IllegalStateException e) {
      LOG.error("{}: {}", context.self(), e.getMessage());
    }
    next();
  }

  /** Handles newly committed rows. */
  public void stored() {
    if (lifecycle.phase() == ReplicaLifecycle.Phase.FETCHING) {
      step(new LifecycleInput.Stored(context.log.held()));
    }
  }

  /** Records that a row depends on rows that are missing here. */
  public void waits(LogRow row) {
    if (lifecycle.phase() == ReplicaLifecycle.Phase.FETCHING
        && !row.origin().equals(lifecycle.self())
        && losses.waits(row.origin(), row.lsn(), row.after())) {
      await(lifecycle.awaited());
    }
  }

  /** Stops waiting for retired replicas and records where closed logs end. */
  public void gone(long sinceEpoch, Roster roster) {
    roster.set().members().stream()
        .filter(member -> roster.reopenedIn(member) > sinceEpoch)
        .forEach(losses::reopened);
    roster.cutOffs().forEach(losses::closed);
    TreeSet<ReplicaId> awaited = new TreeSet<>(lifecycle.awaited());
    if (awaited.removeIf(roster::isRetired)
        || lifecycle.phase() == ReplicaLifecycle.Phase.FETCHING) {
      await(awaited);
    }
  }

  /** Stops waiting for members whose predecessor or successor has answered from their database. */
  public void shareResponses(ReplicaSet set) {
    TreeSet<ReplicaId> awaited = new TreeSet<>(lifecycle.awaited());
    for (ReplicaId peer : responded) {
      if (set.contains(peer)) {
        awaited.removeIf(member -> member.name().equals(peer.name()));
      }
    }
    if (awaited.size() < lifecycle.awaited().size()
        && lifecycle.phase() != ReplicaLifecycle.Phase.OVER) {
      await(awaited);
    }
  }

  /** Stops waiting for members and for rows, and so becomes active with what is here. */
  public void stopWaiting() {
    VersionVector none = VersionVector.empty();
    lifecycle =
        new ReplicaLifecycle(
            lifecycle.self(),
            ReplicaLifecycle.Phase.FETCHING,
            lifecycle.held(),
            none,
            new TreeSet<>());
    stored();
  }

  /** Re-enters the fetching phase, and advances to whatever is still awaited. */
  private void await(NavigableSet<ReplicaId> awaited) {
    lifecycle =
        new ReplicaLifecycle(
            lifecycle.self(),
            ReplicaLifecycle.Phase.FETCHING,
            lifecycle.held(),
            losses.among(lifecycle.wanted()),
            awaited);
    stored();
  }

  private void next() {
    while (!busy && !effects.isEmpty() && !context.isOver()) {
      carryOut(effects.remove());
    }
  }

  private void carryOut(LifecycleEffect effect) {
    switch (effect) {
      case LifecycleEffect.RaisePromise raise -> {
        context.clock.observe(raise.time());
        if (context.log.promise().time().compareTo(raise.time()) < 0) {
          raise(raise);
        }
      }
      case LifecycleEffect.Fetch fetch -> {
        LOG.info("recovering missing rows from {}, up to {}", fetch.peer(), fetch.upTo());
        context.link.fetch(fetch.peer().name(), fetch.upTo());
      }
      case LifecycleEffect.AcceptWrites _ -> listener.acceptsWrites(true);
      case LifecycleEffect.StopWrites _ -> listener.acceptsWrites(false);
      case LifecycleEffect.ComeBack back -> listener.over(back.after());
      case LifecycleEffect.AskToJoin _ -> {}
    }
  }

  private void raise(LifecycleEffect.RaisePromise raise) {
    busy = true;
    context.then(
        context.log.promise(raise.time()),
        _ -> {
          busy = false;
          next();
        },
        error -> {
          LOG.warn("cannot store a watermark; retrying: {}", error.toString());
          context.later(AFTER_ERROR, () -> raise(raise));
        });
  }

  public ReplicaLifecycle.Phase phase() {
    return lifecycle.phase();
  }

  public boolean isActive() {
    return lifecycle.isActive();
  }

  /** Returns whether an own row that was lost here may be stored again. */
  public boolean mayStoreOwn(long lsn) {
    return lifecycle.phase() == ReplicaLifecycle.Phase.FETCHING
        && lsn <= lifecycle.wanted().get(lifecycle.self());
  }

  /** Returns the replicas that have not yet reported on the rows possibly missing here. */
  public Collection<ReplicaId> awaited() {
    return lifecycle.awaited();
  }

  /** Describes what the replica is waiting for; empty if nothing. */
  public String waitsFor() {
    return switch (lifecycle.phase()) {
      case CHECKING ->
          "the journal may have lost its last commits in a crash or a failover; waiting for "
              + lifecycle.awaited().stream().map(ReplicaId::name).distinct().toList()
              + " to report their log positions";
      case FETCHING -> "recovering lost rows from peers, up to " + lifecycle.wanted();
      default -> "";
    };
  }
}
