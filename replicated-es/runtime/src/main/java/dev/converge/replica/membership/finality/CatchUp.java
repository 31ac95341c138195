package dev.converge.replica.membership.finality;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.internal.membership.ReplicaSet;
import dev.converge.entity.internal.types.WireException;
import dev.converge.replica.membership.state.MajorityReads;
import dev.converge.replica.membership.state.MembershipContext;
import java.time.Duration;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;

/**
 * Waits until this replica has all rows that other members had at the time of the request. Runs on
 * the loop.
 */
public final class CatchUp {
  private static final Duration LOOK = Duration.ofMillis(20);

  private final MembershipContext context;
  private final CompletableFuture<Void> done;
  private final TreeSet<String> asked = new TreeSet<>();
  private VersionVector wanted = VersionVector.empty();

  private CatchUp(MembershipContext context, CompletableFuture<Void> done) {
    this.context = context;
    this.done = done;
  }

  /** Requests the log positions of the reachable members. */
  public static void with(
      ReplicaSet set, MembershipContext context, Duration limit, CompletableFuture<Void> done) {
    CatchUp waiting = new CatchUp(context, done);
    for (ReplicaId member : set.voters()) {
      String name = member.name();
      if (!member.equals(context.self()) && context.link.isReachable(name)) {
        waiting.asked.add(name);
        context.then(
            context.link.ask(name, MajorityReads.TOPIC, new byte[0], limit),
            bytes -> waiting.onResponse(name, bytes),
            error ->
                waiting.fail(name + " did not report its log positions: " + error.getMessage()));
      }
    }
    context.later(
        limit,
        () -> waiting.fail("catching up did not complete within " + limit.toSeconds() + " s"));
    waiting.look();
  }

  private void onResponse(String name, byte[] bytes) {
    try {
      wanted = wanted.merge(MajorityReads.vectorOf(bytes));
      asked.remove(name);
    } catch (WireException e) {
      fail(name + " sent a response that this node cannot decode: " + e.getMessage());
    }
  }

  private void fail(String why) {
    done.completeExceptionally(new TimeoutException(why));
  }

  @SuppressWarnings("NullAway") // null is the only value of Void
  private void look() {
    if (asked.isEmpty() && context.log.held().covers(wanted)) {
      done.complete(null);
    } else if (!done.isDone()) {
      context.later(LOOK, this::look);
    }
  }
}
