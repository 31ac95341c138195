package dev.converge.pekko.entity;

import dev.converge.pekko.replication.ReplicaState;
import dev.converge.pekko.threads.Failures;
import dev.converge.pekko.threads.Scheduler;
import dev.converge.pekko.wire.EventRecord;
import dev.converge.pekko.wire.Forms;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Marks the events to recover with their original times, if every member reads that mark. An older
 * release would ignore it, and fold the events differently. Thread-safe.
 */
final class OriginalTimes {
  private static final Logger LOG = LoggerFactory.getLogger(OriginalTimes.class);
  private static final Duration RETRY = Duration.ofMillis(200);

  /** A node that has just joined learns the versions of the members as it connects to them. */
  private static final int ATTEMPTS = 15;

  private final ReplicaState replicas;
  private final Scheduler scheduler;
  private final AtomicBoolean hasAsked = new AtomicBoolean();
  private final CompletableFuture<Boolean> decided = new CompletableFuture<>();

  OriginalTimes(ReplicaState replicas, Scheduler scheduler) {
    this.replicas = replicas;
    this.scheduler = scheduler;
  }

  /** Returns the events as they are to be written again. Their hashes are not updated. */
  CompletionStage<List<EventRecord>> mark(List<EventRecord> events) {
    if (!hasAsked.getAndSet(true)) {
      reachFormat(1);
    }
    return decided.thenApply(
        ignored ->
            replicas.level() < Forms.RETURNS
                ? events
                : events.stream().map(OriginalTimes::marked).toList());
  }

  private void reachFormat(int attempt) {
    replicas
        .reachLevel(Forms.RETURNS)
        .whenComplete(
            (done, error) -> {
              if (error == null) {
                decided.complete(true);
              } else if (attempt < ATTEMPTS) {
                scheduler.later(RETRY, () -> reachFormat(attempt + 1));
              } else {
                LOG.warn(
                    "recovered writes may replace newer ones, because their original time cannot be stored: {}",
                    Failures.cause(error).getMessage());
                decided.complete(false);
              }
            });
  }

  private static EventRecord marked(EventRecord event) {
    return event.fields().originalTime() != null
        ? event
        : event.with(event.fields().withOriginalTime(event.time()));
  }
}
