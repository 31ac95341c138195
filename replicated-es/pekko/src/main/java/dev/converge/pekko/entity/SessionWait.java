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
      EntityRuntime hosting, PartitionId partition, SessionToken token, @Nullable Duration limit) {
    VersionVector seen = partition.own(token.positions(), hosting.log().held());
    if (hosting.parts().replicas().isGivenUp(seen)) {
      return CompletableFuture.failedFuture(new HistoryGivenUpException());
    }
    Duration timeout = limit == null ? hosting.settings().askTimeout() : limit;
    return here(
        hosting,
        hosting.parts().replicas().reachable(seen),
        "the history that the session has seen",
        timeout,
        timeout);
  }

  /**
   * Completes once these rows are here and handed to the entities.
   *
   * @param left what remains of the request's {@code limit}
   */
  static CompletionStage<Void> here(
      EntityRuntime hosting, VersionVector rows, String what, Duration left, Duration limit) {
    return hosting
        .handedOut()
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
