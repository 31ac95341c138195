package dev.converge.pekko.entity;

import dev.converge.crdt.clock.VersionVector;
import dev.converge.pekko.EntityUnavailableException;
import dev.converge.pekko.HistoryGivenUpException;
import dev.converge.pekko.SessionToken;
import dev.converge.pekko.partition.PartitionId;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** The wait of one partition for rows that a request depends on. */
public final class SessionWait {
  private SessionWait() {}

  /**
   * Completes once the partition has its share of what a session has seen.
   *
   * @param limit null for the default timeout
   */
  public static CompletionStage<Void> reach(
      EntityRuntime runtime, PartitionId partition, SessionToken token, @Nullable Duration limit) {
    VersionVector seen = partition.own(token.positions(), runtime.log().held());
    if (runtime.parts().replicas().isGivenUp(seen)) {
      return CompletableFuture.failedFuture(new HistoryGivenUpException());
    }
    Duration timeout = limit == null ? runtime.settings().askTimeout() : limit;
    return here(
        runtime,
        runtime.parts().replicas().reachable(seen),
        "the history that the session has seen",
        timeout,
        timeout);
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
        .exceptionally(
            error -> {
              throw new EntityUnavailableException(
                  what
                      + " was not replicated to this node within "
                      + limit.toMillis()
                      + " ms; retry, or use a node that has it",
                  error);
            });
  }
}
