package dev.converge.pekko.entity;

import dev.converge.pekko.EntityUnavailableException;
import dev.converge.pekko.threads.Failures;
import dev.converge.pekko.threads.Scheduler;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** The wait of a write for a cluster format version that is written only on demand. */
final class FormatWait {
  /** A node that has just started learns the versions of the members as it connects to them. */
  private static final int ATTEMPTS = 15;

  private static final Duration RETRY = Duration.ofMillis(200);

  private FormatWait() {}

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
