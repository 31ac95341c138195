package dev.converge.pekko.entity;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import dev.converge.engine.fold.Folded;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.EntityUnavailableException;
import dev.converge.pekko.FinalEvent;
import dev.converge.pekko.FinalHook;
import dev.converge.pekko.peer.Keys;
import dev.converge.pekko.threads.Failures;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Looks up an event's outcome and calls its hook, with a timeout. Hooks run on threads of their
 * own, so that one that blocks cannot stall an entity or the journal. Thread-safe.
 */
final class HookCalls {
  static final String TIMEOUT_SETTING = "converge.entities.hook-timeout";

  private static final Logger LOG = LoggerFactory.getLogger(HookCalls.class);

  /** The calls in flight that the partitions of a node divide among them. */
  static final int THREADS = OriginHooks.MAX_CALLS + OriginHooks.MAX_RETRIES;

  private final EntityRuntime hosting;
  private final Duration timeout;
  private final EntityResources.View shared;

  HookCalls(EntityRuntime hosting, Duration timeout) {
    this.hosting = hosting;
    this.timeout = timeout;
    this.shared = hosting.shared();
  }

  /** Returns this partition's present share of a limit on calls, at least 1. */
  int shareOf(int limit) {
    return Math.max(1, limit * shared.hookAllowance() / THREADS);
  }

  /** Completes when the event needs no further call. */
  CompletionStage<?> call(HookQueue.Entry entry) {
    EntityType<?, ?, ?> type = hosting.types().get(Keys.typeOf(entry.key()));
    if (type == null) {
      return failedFuture(
          new EntityUnavailableException("this node does not host the entity's type", null));
    }
    CompletionStage<?> called = call(type, entry);
    shared.hookCalls.incrementAndGet();
    called.whenComplete((done, error) -> shared.hookCalls.decrementAndGet());
    return called;
  }

  private <E> CompletionStage<?> call(EntityType<?, E, ?> type, HookQueue.Entry entry) {
    FinalHook<E> hook = type.finalHook();
    if (hook == null) {
      return completedFuture(entry);
    }
    return new Outcomes(hosting)
        .of(type, entry.key(), List.of(entry.dot()))
        .thenCompose(found -> call(hook, entry, found));
  }

  private <E> CompletionStage<?> call(
      FinalHook<E> hook, HookQueue.Entry entry, Outcomes.Found<E> found) {
    String key = entry.key();
    if (hosting.isErased(key)) {
      return completedFuture(entry);
    }
    Folded<E> folded = found.outcomes().get(entry.dot());
    if (folded == null && found.parked().isEmpty()) {
      LOG.warn("event {} of {} is no longer in the journal", entry.dot(), key);
      return completedFuture(entry);
    }
    if (folded == null || !folded.isFinal()) {
      return failedFuture(
          new EntityUnavailableException(
              "the event is blocked by events that this node cannot read", null));
    }
    return withTimeout(hook, new FinalEvent<>(Keys.typeOf(key), Keys.idOf(key), folded));
  }

  private <E> CompletionStage<?> withTimeout(FinalHook<E> hook, FinalEvent<E> event) {
    // A separate future, because the timeout must not complete one that belongs to the hook.
    CompletableFuture<Boolean> ended = new CompletableFuture<>();
    FutureTask<Boolean> task = new FutureTask<>(() -> run(hook, event, ended), true);
    shared.hookThreads.execute(task);
    return ended
        .completeOnTimeout(false, timeout.toMillis(), TimeUnit.MILLISECONDS)
        .thenCompose(
            isDone -> {
              if (isDone) {
                return completedFuture(event);
              }
              task.cancel(true);
              shared.hookThreads.remove(task);
              return failedFuture(
                  new TimeoutException(
                      "the hook did not complete within %d ms (%s)"
                          .formatted(timeout.toMillis(), TIMEOUT_SETTING)));
            });
  }

  private <E> void run(FinalHook<E> hook, FinalEvent<E> event, CompletableFuture<Boolean> ended) {
    try {
      // The process may have been paused while the entity loaded or the call was queued.
      LocalRef.requireConfirmed(hosting.log());
      hook.onFinal(event)
          .whenComplete(
              (value, error) -> {
                if (error == null) {
                  ended.complete(true);
                } else {
                  ended.completeExceptionally(Failures.cause(error));
                }
              });
    } catch (Throwable e) {
      ended.completeExceptionally(e);
    }
  }
}
