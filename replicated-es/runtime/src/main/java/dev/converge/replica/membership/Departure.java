package dev.converge.replica.membership;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.replica.membership.state.Confirmations;
import dev.converge.replica.membership.state.MembershipContext;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * Asks the other members to suspend this one before it stops, so that finality need not wait for
 * its silence. It does so only once a majority has its rows, so that it leaves no tail. Runs on the
 * loop.
 */
record Departure(
    MembershipContext context,
    Member member,
    Confirmations confirmations,
    CompletableFuture<Void> done) {
  static final String TOPIC = "leaving";

  private static final Duration POLL = Duration.ofMillis(25);

  /**
   * Begins; {@link #done} completes at the suspension, if there can be none, or after the limit.
   */
  void start(Duration limit) {
    if (!member.mayLeave()) {
      done.complete(null);
      return;
    }
    context.later(limit, () -> done.complete(null));
    context.then(
        member.reopening().leave(),
        _ -> {
          VersionVector own =
              VersionVector.empty().with(context.self(), context.log.held().get(context.self()));
          context.then(confirmations.await(0, own, limit, true), _ -> announce(), this::giveUp);
        },
        this::giveUp);
  }

  private void giveUp(Throwable ignored) {
    done.complete(null);
  }

  private void announce() {
    if (done.isDone() || !member.mayLeave()) {
      done.complete(null);
      return;
    }
    for (ReplicaId other : member.epochs().roster().active().voters()) {
      if (!other.equals(context.self())) {
        context.link.ask(other.name(), TOPIC, new byte[0], context.settings.patience());
      }
    }
    context.later(POLL, this::announce);
  }
}
