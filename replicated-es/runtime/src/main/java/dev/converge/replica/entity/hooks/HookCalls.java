package dev.converge.replica.entity.hooks;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.engine.fold.Folded;
import dev.converge.entity.internal.NamedReaction;
import dev.converge.entity.internal.types.Keys;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.EntityUnavailableException;
import dev.converge.pekko.FinalEvent;
import dev.converge.pekko.FinalHook;
import dev.converge.replica.entity.ChangeReceiver;
import dev.converge.replica.entity.EntityResources;
import dev.converge.replica.entity.EntityRuntime;
import dev.converge.replica.entity.LocalRef;
import dev.converge.replica.entity.Outcomes;
import dev.converge.replica.logging.Loggers;
import dev.converge.replica.threads.Failures;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Looks up an event's outcome and calls its hook, with a timeout. Hooks run on threads of their
 * own, so that one that blocks cannot stall an entity or the journal. Thread-safe.
 */
final class HookCalls {
  static final String TIMEOUT_SETTING = "converge.entities.hook-timeout";

  private static final Logger LOG = Loggers.of(HookCalls.class);

  private final EntityRuntime runtime;
  private final HookGroup group;
  private final int groups;
  private final Duration timeout;
  private final ReactionOrder order;
  private final Function<ReplicaId, String> names;
  private final EntityResources.View shared;

  /** Creates the caller for one of a partition's groups, which divide its threads equally. */
  HookCalls(
      EntityRuntime runtime,
      HookGroup group,
      int groups,
      Duration timeout,
      ReactionOrder order,
      Function<ReplicaId, String> names) {
    this.names = names;
    this.order = order;
    this.runtime = runtime;
    this.group = group;
    this.groups = groups;
    this.timeout = timeout;
    this.shared = runtime.shared();
  }

  HookGroup group() {
    return group;
  }

  /** Returns this group's present share of a limit on calls, at least 1. */
  int shareOf(int limit) {
    return Math.max(1, limit * shared.hookAllowance() / EntityResources.HOOK_CALLS / groups);
  }

  /**
   * Completes when the event needs no further call. Fails with {@link ReactionOrder.Deferred} if it
   * was not made because others come first.
   *
   * @param sinceNanos when the entity's calls in this group began to wait
   */
  CompletionStage<?> call(HookQueue.Entry entry, long sinceNanos) {
    EntityType<?, ?, ?> type = runtime.types().get(Keys.typeOf(entry.key()));
    if (type == null) {
      return failedFuture(
          new EntityUnavailableException("this node does not host the entity's type", null));
    }
    // A stored execution may still lose, or win although it seems to have lost.
    if (group.awaitsFinality() || entry.isErasure()) {
      return call(type, entry, sinceNanos);
    }
    Supplier<CompletionStage<Boolean>> onceFinal =
        () ->
            runtime
                .awaitFinal(entry.time(), timeout)
                .thenCompose(_ -> call(type, entry, sinceNanos))
                .thenApply(_ -> true);
    // Of another type's events, only those of conditional commands are such executions.
    return type.isLinearizable()
        ? onceFinal.get()
        : call(type, entry, sinceNanos)
            .thenApply(_ -> true)
            .exceptionallyCompose(error ->
                Failures.cause(error) instanceof NotFinalException
                    ? onceFinal.get()
                    : failedFuture(error));
  }

  private static final class NotFinalException extends EntityUnavailableException {
    private static final long serialVersionUID = 1;

    NotFinalException() {
      super("the event is blocked by events that this node cannot read", null);
    }
  }

  private CompletionStage<?> call(
      EntityType<?, ?, ?> type, HookQueue.Entry entry, long sinceNanos) {
    ChangeReceiver receiver = group.receiver();
    CompletionStage<?> called;
    if (receiver != null) {
      called = deliver(receiver, type, entry);
    } else {
      called = group.isNamed() ? react(type, entry, sinceNanos) : call(type, entry);
    }
    shared.hookCalls.incrementAndGet();
    called.whenComplete((_, _) -> shared.hookCalls.decrementAndGet());
    return called;
  }

  private <E> CompletionStage<?> call(EntityType<?, E, ?> type, HookQueue.Entry entry) {
    FinalHook<E> hook = type.finalHook();
    if (hook == null) {
      return completedFuture(entry);
    }
    return new Outcomes(runtime)
        .of(type, entry.key(), List.of(entry.dot()))
        .thenCompose(found -> call(entry, found, event -> withTimeout(() -> hook.onFinal(event))));
  }

  private <C, E, S> CompletionStage<?> deliver(
      ChangeReceiver receiver, EntityType<C, E, S> type, HookQueue.Entry entry) {
    if (entry.isErasure()) {
      String key = NamedReaction.erasureKey(group.name(), type.name(), Keys.idOf(entry.key()));
      return withTimeout(() -> receiver.receive(change(entry, key, null, null)));
    }
    return new Outcomes(runtime)
        .withStates(type, entry.key(), List.of(entry.dot()))
        .thenCompose(result ->
            call(entry, result.found(), event -> deliver(receiver, entry, event, result)));
  }

  private <E, S> CompletionStage<Boolean> deliver(
      ChangeReceiver receiver,
      HookQueue.Entry entry,
      FinalEvent<E> event,
      Outcomes.WithStates<E, S> result) {
    E effect = event.outcome().effect().orElse(null);
    if (effect == null || event.outcome().duplicateOf() != null) {
      return completedFuture(true);
    }
    S state = Objects.requireNonNull(result.states().get(event.dot()), "state");
    String key = NamedReaction.key(group.name(), group.awaitsFinality(), event);
    return withTimeout(() -> receiver.receive(change(entry, key, effect, state)));
  }

  private ChangeReceiver.Change change(
      HookQueue.Entry entry, String key, @Nullable Object event, @Nullable Object state) {
    return new ChangeReceiver.Change(
        Keys.typeOf(entry.key()),
        Keys.idOf(entry.key()),
        names.apply(entry.dot().replica()),
        entry.dot(),
        entry.time(),
        key,
        event,
        state);
  }

  private <C, E, S> CompletionStage<?> react(
      EntityType<C, E, S> type, HookQueue.Entry entry, long sinceNanos) {
    NamedReaction<E, S> reaction = group.reactionOf(type);
    if (reaction == null) {
      return completedFuture(entry);
    }
    ReactionCommands commands =
        new ReactionCommands(runtime, order, type, group, entry, sinceNanos);
    return new Outcomes(runtime)
        .withStates(type, entry.key(), List.of(entry.dot()))
        .thenCompose(result ->
            call(entry, result.found(), event -> react(reaction, event, result, commands)));
  }

  private <E, S> CompletionStage<Boolean> react(
      NamedReaction<E, S> reaction,
      FinalEvent<E> event,
      Outcomes.WithStates<E, S> result,
      ReactionCommands commands) {
    if (!reaction.appliesTo(event.outcome())) {
      return completedFuture(true);
    }
    S state = Objects.requireNonNull(result.states().get(event.dot()), "state");
    return commands
        .requireTurn()
        .thenCompose(_ -> withTimeout(() -> reaction.call(event, state, commands)))
        .whenComplete((_, _) -> commands.ended());
  }

  private <E> CompletionStage<Boolean> call(
      HookQueue.Entry entry,
      Outcomes.Found<E> found,
      Function<FinalEvent<E>, CompletionStage<Boolean>> hook) {
    String key = entry.key();
    if (runtime.isErased(key)) {
      return completedFuture(true);
    }
    Folded<E> folded = found.outcomes().get(entry.dot());
    if (folded == null && found.parked().isEmpty()) {
      LOG.warn("event {} of {} is no longer in the journal", entry.dot(), key);
      return completedFuture(true);
    }
    if (folded == null
        || (!folded.isFinal()
            && (group.awaitsFinality() || folded.event().fields().isLinearizable()))) {
      return failedFuture(new NotFinalException());
    }
    return hook.apply(new FinalEvent<>(Keys.typeOf(key), Keys.idOf(key), folded));
  }

  private CompletionStage<Boolean> withTimeout(Supplier<CompletionStage<?>> hook) {
    // A separate future, because the timeout must not complete one that belongs to the hook.
    CompletableFuture<Boolean> ended = new CompletableFuture<>();
    FutureTask<Boolean> task = new FutureTask<>(() -> run(hook, ended), true);
    shared.hookThreads.execute(task);
    return ended
        .completeOnTimeout(false, timeout.toMillis(), TimeUnit.MILLISECONDS)
        .thenCompose(isDone -> {
          if (isDone) {
            return completedFuture(true);
          }
          task.cancel(true);
          shared.hookThreads.remove(task);
          return failedFuture(
              new TimeoutException(
                  "%s did not complete within %s ms (%s)"
                      .formatted(group.shown(), timeout.toMillis(), TIMEOUT_SETTING)));
        });
  }

  private void run(Supplier<CompletionStage<?>> hook, CompletableFuture<Boolean> ended) {
    try {
      // The process may have been paused while the entity loaded or the call was queued.
      LocalRef.requireConfirmed(runtime.log());
      hook.get()
          .whenComplete((_, error) -> {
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
