package dev.converge.pekko.membership;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.membership.ReplicaSet;
import dev.converge.pekko.wire.WireException;
import java.time.Duration;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;

/** Waits until this replica has all that other members had when they were asked. On the loop. */
final class CatchUp {
  private static final Duration LOOK = Duration.ofMillis(20);

  private final MembershipContext shell;
  private final CompletableFuture<Void> done;
  private final TreeSet<String> asked = new TreeSet<>();
  private VersionVector wanted = VersionVector.empty();

  private CatchUp(MembershipContext shell, CompletableFuture<Void> done) {
    this.shell = shell;
    this.done = done;
  }

  /** Asks those of a set that can be reached. */
  static void with(
      ReplicaSet set, MembershipContext shell, Duration limit, CompletableFuture<Void> done) {
    CatchUp waiting = new CatchUp(shell, done);
    for (ReplicaId member : set.voters()) {
      String name = member.name();
      if (!member.equals(shell.self()) && shell.link.isReachable(name)) {
        waiting.asked.add(name);
        shell.then(
            shell.link.ask(name, MajorityReads.TOPIC, new byte[0], limit),
            bytes -> waiting.answered(name, bytes),
            error ->
                waiting.fail(name + " did not report its log positions: " + error.getMessage()));
      }
    }
    shell.later(
        limit,
        () -> waiting.fail("catching up did not complete within " + limit.toSeconds() + " s"));
    waiting.look();
  }

  private void answered(String name, byte[] bytes) {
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

  @SuppressWarnings("NullAway") // the one value that Void has
  private void look() {
    if (asked.isEmpty() && shell.log.held().covers(wanted)) {
      done.complete(null);
    } else if (!done.isDone()) {
      shell.later(LOOK, this::look);
    }
  }
}
