package dev.converge.replica.entity;

import dev.converge.entity.internal.types.Keys;
import dev.converge.pekko.EntityAnswer;
import dev.converge.pekko.EntityErasedException;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.EntityUnavailableException;
import dev.converge.pekko.Erasure;
import dev.converge.replica.entity.command.EntityResponses;
import dev.converge.replica.entity.command.LiveEntity;
import dev.converge.replica.threads.Failures;
import dev.converge.replica.threads.Scheduler;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The two halves of a linearizable read: the barrier, and the wait for a final state. */
public final class FinalReads {
  /** The rows of a barrier may never arrive, if their only holder is then suspended. */
  private static final Duration ROWS_LIMIT = Duration.ofSeconds(2);

  private static final Duration RETRY = Duration.ofMillis(50);

  static final String NEEDS_ALL = "it needs every replica that is not suspended";

  private FinalReads() {}

  /** Returns a final state with every event that was final anywhere at the time of the call. */
  static CompletionStage<EntityAnswer<?>> read(
      EntityRuntime runtime, EntityType<?, ?, ?> type, String key, Duration limit) {
    CompletableFuture<EntityAnswer<?>> response = new CompletableFuture<>();
    AtomicReference<Throwable> obstacle = new AtomicReference<>();
    barrier(runtime, response, obstacle::set)
        .thenCompose(_ -> finalState(runtime, type, key, limit))
        .whenComplete((answer, error) -> {
          if (error == null) {
            response.complete(answer);
          } else {
            response.completeExceptionally(error);
          }
        });
    return response
        .orTimeout(limit.toMillis(), TimeUnit.MILLISECONDS)
        .exceptionallyCompose(error -> {
          if (!(Failures.cause(error) instanceof TimeoutException)) {
            return CompletableFuture.failedFuture(error);
          }
          Throwable last = obstacle.get();
          String why =
              last == null || last.getMessage() == null ? "" : " (" + last.getMessage() + ")";
          throw new EntityUnavailableException(
              "the linearizable read did not complete within %s ms; %s%s"
                  .formatted(limit.toMillis(), NEEDS_ALL, why),
              error);
        });
  }

  /**
   * Completes once the entities have every event that was final anywhere at the time of the call.
   * It fails only if the caller is done or the runtime stops.
   *
   * @param obstacles gets the reason of each round that fails
   */
  public static CompletionStage<Boolean> barrier(
      EntityRuntime runtime, Future<?> caller, Consumer<Throwable> obstacles) {
    CompletableFuture<Boolean> passed = new CompletableFuture<>();
    round(runtime, caller, obstacles, passed);
    return passed;
  }

  private static void round(
      EntityRuntime runtime,
      Future<?> caller,
      Consumer<Throwable> obstacles,
      CompletableFuture<Boolean> passed) {
    if (caller.isDone() || runtime.directory().isStopping) {
      passed.completeExceptionally(
          new EntityUnavailableException("the node is stopping; retry, or use another node", null));
      return;
    }
    runtime
        .parts()
        .replicas()
        .allHold()
        .thenCompose(rows -> runtime.dispatchProgress().await(rows, ROWS_LIMIT))
        .whenComplete((_, error) -> {
          if (error == null) {
            passed.complete(true);
          } else {
            obstacles.accept(Failures.cause(error));
            Scheduler.on(runtime.executor())
                .later(RETRY, () -> round(runtime, caller, obstacles, passed));
          }
        });
  }

  /**
   * Returns a final state with all events that the entity has now, or fails with a final erasure.
   *
   * @return fails with a {@link java.util.concurrent.TimeoutException} after the limit
   */
  static CompletionStage<EntityAnswer<?>> finalState(
      EntityRuntime runtime, EntityType<?, ?, ?> type, String key, Duration limit) {
    return state(runtime, type, key, limit)
        .exceptionallyCompose(error ->
            Failures.cause(error) instanceof EntityErasedException erased
                ? awaitFinal(runtime, key, erased, limit)
                    .thenCompose(_ -> CompletableFuture.failedFuture(erased))
                : CompletableFuture.failedFuture(error));
  }

  /**
   * Waits until an erasure is final. Until then its node may be suspended, and the others would
   * continue with the entity.
   */
  public static CompletionStage<?> awaitFinal(
      EntityRuntime runtime, String key, EntityErasedException erased, @Nullable Duration limit) {
    Erasure erasure = erased.erasure().orElse(null);
    return erasure != null
        ? runtime.awaitFinal(erasure.time(), limit)
        : CompletableFuture.failedFuture(
            new EntityUnavailableException(
                Keys.shown(key)
                    + " is being erased, and the erasure's record has not reached this node; retry",
                null));
  }

  private static CompletionStage<EntityAnswer<?>> state(
      EntityRuntime runtime, EntityType<?, ?, ?> type, String key, Duration limit) {
    CompletableFuture<EntityAnswer<?>> present = new CompletableFuture<>();
    runtime.coldReads().read(type, key, new EntityMsg.Query<>(FinalReads::present, present));
    return present.thenCompose(now ->
        now.isFinal()
            ? CompletableFuture.completedFuture(now)
            : runtime
                .awaitFinal(now.time(), limit)
                .thenCompose(_ ->
                    FinalReads.<EntityAnswer<?>>await(
                        runtime,
                        key,
                        live -> live.isFinal(now.time()) ? EntityResponses.finalPart(live) : null,
                        limit)));
  }

  private static EntityAnswer<?> present(LiveEntity<?, ?, ?> live) {
    EntityResponses.requireReadable(live);
    return live.response();
  }

  /** Completes with the first result of a query that is not null. */
  public static <A> CompletionStage<A> await(
      EntityRuntime runtime,
      String key,
      Function<LiveEntity<?, ?, ?>, @Nullable A> query,
      Duration limit) {
    CompletableFuture<A> response = new CompletableFuture<>();
    runtime.give(key, new EntityMsg.Await<>(query, response));
    return response.orTimeout(limit.toMillis(), TimeUnit.MILLISECONDS);
  }
}
