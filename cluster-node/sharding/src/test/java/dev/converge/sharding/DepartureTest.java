package dev.converge.sharding;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.converge.replica.remote.Region.Delivery;
import dev.converge.sharding.Message.Outcome;
import dev.converge.sharding.Services.Result;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.apache.pekko.Done;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.pattern.Patterns;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Calls to a worker that leaves its region. Its endpoint stops at the start of the shutdown, so
 * that a late message is always lost, and not only on an overloaded machine.
 */
@Tag("integration")
class DepartureTest {
  private static final Duration LIMIT = Duration.ofSeconds(60);

  private final Services services = new Services(new InstantHosting());
  private final CompletableFuture<Void> endpointStopped = new CompletableFuture<>();
  private WorkerSystem host;
  private WorkerSystem caller;

  @BeforeEach
  void startTwoWorkers() {
    host = TestSystems.start("host", "", services, this::stopEndpointFirst);
    host.found();
    awaitRoute(host, () -> services.isServing(0));
    caller = TestSystems.start("caller", "", new Services(new InstantHosting()), system -> {});
    caller.join(List.of(host.address()));
    await().atMost(LIMIT).until(host.directory::hasSuccessor);
    awaitRoute(caller, () -> caller.exchange.isServedElsewhere(0));
  }

  @AfterEach
  void stop() {
    host.leave();
    caller.leave();
  }

  @Test
  void aCallWithAnOldRouteCanBeRepeatedAtTheNextHost() {
    CompletableFuture<Result> late = endpointStopped.thenCompose(stopped -> call());

    host.handOver();
    host.leave();

    assertThat(late).succeedsWithin(LIMIT).returns(Outcome.NOT_HERE, Result::outcome);
  }

  @Test
  void aCallThatOutlastsItsPartitionGetsItsResponse() {
    CompletableFuture<Void> running = new CompletableFuture<>();
    CompletableFuture<byte[]> response = new CompletableFuture<>();
    services.serve(
        "s/1",
        request -> {
          running.complete(null);
          return response;
        });
    CompletableFuture<Result> result = call();
    assertThat(running).succeedsWithin(LIMIT);

    services.drop(0);
    CompletableFuture<Void> left = CompletableFuture.runAsync(host::leave);
    await().atMost(LIMIT).until(() -> !caller.exchange.isServedElsewhere(0));
    response.complete(new byte[] {7});

    assertThat(result.join().outcome()).isEqualTo(Outcome.DONE);
    assertThat(result.join().bytes()).containsExactly(7);
    left.join();
  }

  private CompletableFuture<Result> call() {
    return caller.exchange.call(0, "s/1", new byte[0], Delivery.ONCE, LIMIT).toCompletableFuture();
  }

  private void stopEndpointFirst(ActorSystem<Void> system) {
    CoordinatedShutdown.get(system)
        .addTask(
            CoordinatedShutdown.PhaseBeforeServiceUnbind(),
            "stop-endpoint",
            () ->
                Patterns.gracefulStop(host.exchange.endpoint(), LIMIT)
                    .thenRun(() -> endpointStopped.complete(null))
                    .thenApply(stopped -> Done.done()));
  }

  private static void awaitRoute(WorkerSystem from, BooleanSupplier isFound) {
    await()
        .atMost(LIMIT)
        .until(() -> {
          if (isFound.getAsBoolean()) {
            return true;
          }
          from.exchange.locateAll();
          return false;
        });
  }
}
