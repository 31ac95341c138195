package dev.converge.replica.membership.join;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.engine.internal.membership.Membership;
import dev.converge.engine.internal.membership.ReplicaSet;
import dev.converge.engine.internal.membership.Step;
import dev.converge.replica.logging.Loggers;
import dev.converge.replica.membership.codec.MembershipCodec;
import dev.converge.replica.membership.codec.NodeDescription;
import dev.converge.replica.membership.state.Bootstrap;
import dev.converge.replica.membership.state.Epochs;
import dev.converge.replica.membership.state.MembershipContext;
import dev.converge.replica.membership.state.Peers;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Drives {@link Bootstrap} on a node that is not in a replica set yet. The node accepts writes
 * meanwhile, unless its settings forbid that, or its database is empty and it may already have been
 * a member.
 */
public final class BootstrapDriver {
  public static final String STATE = "formation";
  private static final Duration AFTER_ERROR = Duration.ofMillis(500);
  private static final int MAX_WAITING = 1_000;
  private static final Logger LOG = Loggers.of(BootstrapDriver.class);

  /** A listener for the outcome of formation. */
  public interface Listener {
    /** Signals that this node's membership in a set is stored. */
    void formed(Membership.Durable durable);

    /** Signals that others have formed a set: this node has to join it. */
    void joins();

    /** Signals a possible change in whether writes are accepted. */
    void changed();
  }

  private final MembershipContext context;
  private final Peers peers;
  private final Listener listener;
  private final Deque<Bootstrap.Input> waiting = new ArrayDeque<>();
  private Bootstrap bootstrap;
  private boolean busy;
  private boolean graceIsOver;

  public BootstrapDriver(
      MembershipContext context, Peers peers, Bootstrap.Durable stored, Listener listener) {
    this.context = context;
    this.peers = peers;
    this.listener = listener;
    this.bootstrap = Bootstrap.start(context.self(), peers.configured(), stored);
  }

  boolean isJoining() {
    return bootstrap.durable().joining();
  }

  public void start() {
    take(new Bootstrap.Input.Started());
    context.later(
        context.settings.grace(),
        () -> {
          graceIsOver = true;
          listener.changed();
        });
  }

  public void take(Bootstrap.Input input) {
    // Peers and ticks repeat themselves for as long as a disk hangs.
    if (waiting.size() < MAX_WAITING && !waiting.contains(input)) {
      waiting.add(input);
    }
    next();
  }

  private void next() {
    while (!busy && !waiting.isEmpty() && !context.isOver()) {
      busy = true;
      apply(waiting.remove());
    }
  }

  private void done() {
    busy = false;
    listener.changed();
    next();
  }

  private void apply(Bootstrap.Input input) {
    Step<Bootstrap, Bootstrap.Effect> step = bootstrap.step(input);
    Bootstrap.Durable before = bootstrap.durable();
    Bootstrap.Durable after = step.state().durable();
    ReplicaSet first = after.formed();
    if (first != null && before.formed() == null) {
      Membership.Durable set = Membership.first(context.self(), first).durable();
      context.then(
          context.log.putState(Epochs.STATE, MembershipCodec.durable(set)),
          _ -> {
            bootstrap = step.state();
            LOG.info(
                "{} is a member of the initial replica set {}", context.self(), first.members());
            listener.formed(set);
          },
          this::failed);
    } else if (after.equals(before)) {
      carryOut(step);
    } else {
      context.then(context.log.putState(STATE, after.encode()), _ -> carryOut(step), this::failed);
    }
  }

  private void failed(Throwable error) {
    LOG.warn("cannot store the initial replica set; retrying: {}", error.toString());
    context.later(AFTER_ERROR, this::done);
  }

  private void carryOut(Step<Bootstrap, Bootstrap.Effect> step) {
    bootstrap = step.state();
    for (Bootstrap.Effect effect : step.effects()) {
      if (effect instanceof Bootstrap.Effect.Send send) {
        peers.send(send.peer(), send.message());
      } else if (effect instanceof Bootstrap.Effect.Join) {
        LOG.info("other nodes have formed a replica set without {}; joining it", context.self());
        listener.joins();
      }
    }
    done();
  }

  public void described(ReplicaId peer, NodeDescription description) {
    take(new Bootstrap.Input.Described(peer, description));
  }

  /** Returns the reason why writes are refused; null if they are accepted. */
  public @Nullable String refusesWrites() {
    if (context.settings.requiresSet()) {
      return status();
    }
    boolean isEmpty = context.log.held().get(context.self()) == 0;
    return isEmpty && !graceIsOver && !bootstrap.isKnownToBeFirst()
        ? "the database is empty; waiting up to "
            + context.settings.grace().toMillis()
            + " ms for peers to report whether this node was already a member"
        : null;
  }

  /** Describes what formation is waiting for. */
  public String status() {
    String waitsFor = bootstrap.waitsFor();
    return waitsFor != null
        ? "no replica set has been formed yet: " + waitsFor
        : "the initial replica set is waiting for " + bootstrap.founder();
  }
}
