package dev.converge.pekko.entity;

import dev.converge.pekko.EntityUnavailableException;
import dev.converge.pekko.threads.Failures;
import dev.converge.pekko.threads.Scheduler;
import dev.converge.pekko.wire.EventRecord;
import dev.converge.pekko.wire.Forms;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/** The wait of a write for a cluster format version that is written only on demand. */
final class FormatWait {
  /** A node that has just started learns the versions of the members as it connects to them. */
  private static final int ATTEMPTS = 15;

  private static final Duration RETRY = Duration.ofMillis(200);

  private FormatWait() {}

  /**
   * Stores events, and first switches to {@link Forms#WHOLE_COMMANDS} if they need that. They have
   * its mark only if all members read it, so the switch is a local commit.
   */
  static CompletionStage<Void> write(EntityRuntime runtime, String key, List<EventRecord> events) {
    if (runtime.level() >= Forms.WHOLE_COMMANDS || !hasMarkedCommand(events)) {
      return runtime.log().write(key, events);
    }
    return runtime
        .parts()
        .replicas()
        .reachLevel(Forms.WHOLE_COMMANDS)
        .toCompletableFuture()
        .orTimeout(runtime.settings().askTimeout().toMillis(), TimeUnit.MILLISECONDS)
        .exceptionally(
            error -> {
              throw new EntityUnavailableException(
                  "cannot switch the cluster format for a command with several events; retry: "
                      + Failures.cause(error),
                  error);
            })
        .thenCompose(reached -> runtime.log().write(key, events));
  }

  private static boolean hasMarkedCommand(List<EventRecord> events) {
    return events.size() > 1 && events.stream().anyMatch(it -> it.fields().eventsAfter() > 0);
  }

  /**
   * Completes once the cluster writes a version; the message of a failure begins with {@code
   * outcome}.
   */
  static CompletionStage<Void> reach(EntityRuntime runtime, int version, String outcome) {
    return reach(runtime, version, outcome, 1);
  }

  private static CompletionStage<Void> reach(
      EntityRuntime runtime, int version, String outcome, int attempt) {
    return runtime
        .parts()
        .replicas()
        .reachLevel(version)
        .exceptionallyComposeAsync(
            error ->
                attempt < ATTEMPTS
                    ? reach(runtime, version, outcome, attempt + 1)
                    : CompletableFuture.failedFuture(
                        new EntityUnavailableException(
                            outcome + ": " + Failures.cause(error).getMessage(), null)),
            Scheduler.on(runtime.executor()).delayed(RETRY));
  }
}
