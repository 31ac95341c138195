package dev.converge.replica.entity;

import dev.converge.crdt.clock.VersionVector;
import dev.converge.pekko.EntityUnavailableException;
import dev.converge.pekko.HistoryGivenUpException;
import dev.converge.pekko.SessionToken;
import dev.converge.replica.partition.PartitionId;
import dev.converge.replica.replication.ReplicaState;
import dev.converge.replica.threads.Scheduler;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** The wait of one partition for rows that a request depends on. */
public final class SessionWait {
  private static final Duration TAIL_POLL = Duration.ofMillis(200);

  private SessionWait() {}

  /** Returns a partition's share of a token, with the rows that it is known to imply. */
  static VersionVector rowsOf(EntityRuntime runtime, PartitionId partition, SessionToken token) {
    VersionVector listed = partition.own(token.positions(), runtime.log().held());
    VersionVector all = runtime.log().lineage().expand(listed);
    return all == listed ? listed : listed.merge(runtime.parts().replicas().reachable(all));
  }

  /**
   * Completes once the partition has its share of what a session has seen.
   *
   * @param limit null for the default timeout
   */
  public static CompletionStage<Void> reach(
      EntityRuntime runtime, PartitionId partition, SessionToken token, @Nullable Duration limit) {
    VersionVector seen = rowsOf(runtime, partition, token);
    if (runtime.parts().replicas().isGivenUp(seen)) {
      return CompletableFuture.failedFuture(new HistoryGivenUpException());
    }
    Duration timeout = limit == null ? runtime.settings().askTimeout() : limit;
    return seen(runtime, seen, "the history that the session has seen", timeout, timeout)
        .thenRun(() -> {
          // Only now, because the wait for a tail also ends when the tail is given up.
          if (runtime.parts().replicas().isLost(seen)) {
            throw new HistoryGivenUpException();
          }
        });
  }

  /**
   * Works like {@link #here} for the rows of a token, which a cut-off may have replaced or removed.
   */
  static CompletionStage<Void> seen(
      EntityRuntime runtime, VersionVector rows, String what, Duration left, Duration limit) {
    ReplicaState replicas = runtime.parts().replicas();
    VersionVector reachable = replicas.reachable(rows);
    if (!replicas.awaitsTail(rows)) {
      // Recovered events have other positions, which are stored but may not be dispatched yet.
      return here(
          runtime,
          reachable.covers(rows) ? rows : reachable.merge(runtime.log().held()),
          what,
          left,
          limit);
    }
    if (left.compareTo(TAIL_POLL) <= 0) {
      return CompletableFuture.failedFuture(
          new EntityUnavailableException(
              what
                  + " includes writes that only a suspended node has; retry when that node has returned",
              null));
    }
    return CompletableFuture.allOf()
        .thenComposeAsync(
            _ -> seen(runtime, rows, what, left.minus(TAIL_POLL), limit),
            Scheduler.on(runtime.executor()).delayed(TAIL_POLL));
  }

  /**
   * Completes once these rows are stored and dispatched to the entities.
   *
   * @param left what remains of the request's {@code limit}
   */
  static CompletionStage<Void> here(
      EntityRuntime runtime, VersionVector rows, String what, Duration left, Duration limit) {
    return runtime
        .dispatchProgress()
        .await(rows, left)
        .exceptionally(error -> {
          throw new EntityUnavailableException(
              what
                  + " was not replicated to this node within "
                  + limit.toMillis()
                  + " ms; retry, or use a node that has it",
              error);
        });
  }
}
