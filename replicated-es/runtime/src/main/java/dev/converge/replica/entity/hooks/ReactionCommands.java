package dev.converge.replica.entity.hooks;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.converge.engine.event.OriginId;
import dev.converge.entity.internal.NamedReaction;
import dev.converge.pekko.EntityAnswer;
import dev.converge.pekko.EntityErasedException;
import dev.converge.pekko.EntityRef;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.EntityUnavailableException;
import dev.converge.pekko.ReadLevel;
import dev.converge.pekko.RunOptions;
import dev.converge.pekko.WriteLevel;
import dev.converge.replica.entity.EntityRuntime;
import dev.converge.replica.threads.Backoff;
import dev.converge.replica.threads.Failures;
import dev.converge.replica.threads.Scheduler;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;

/**
 * Runs the commands of one call of a reaction on this node, in any of its partitions, when it is
 * their {@linkplain ReactionOrder turn}. Thread-safe.
 */
final class ReactionCommands implements NamedReaction.Commands {
  private static final Backoff PAUSE_MILLIS = new Backoff(10, 500);

  private final EntityRuntime runtime;
  private final ReactionOrder order;
  private final EntityType<?, ?, ?> source;
  private final HookGroup group;
  private final HookQueue.Entry entry;
  private final long sinceNanos;

  /** The target types for which no earlier call is open. */
  private volatile Set<String> cleared = Set.of();

  private volatile ReactionOrder.Turn granted = new ReactionOrder.Turn(false, Optional.empty());
  private volatile boolean hasEnded;

  /** Completes when the commands so far have been sent, so that they leave in order. */
  private CompletionStage<?> sent = completedFuture(true);

  ReactionCommands(
      EntityRuntime runtime,
      ReactionOrder order,
      EntityType<?, ?, ?> source,
      HookGroup group,
      HookQueue.Entry entry,
      long sinceNanos) {
    this.runtime = runtime;
    this.order = order;
    this.source = source;
    this.group = group;
    this.entry = entry;
    this.sinceNanos = sinceNanos;
  }

  /**
   * Fails with {@link ReactionOrder.Deferred} if the commands that this reaction is known to send
   * would have to wait. Waiting before the call occupies no thread and repeats no side effect.
   */
  CompletionStage<Boolean> requireTurn() {
    Set<String> targets = order.of(group).ledger().targets();
    return targets.isEmpty() ? completedFuture(true) : requireTurn(targets);
  }

  private CompletionStage<Boolean> requireTurn(Set<String> targets) {
    return order
        .turn(source, group, entry, targets, sinceNanos)
        .thenApply(turn -> {
          granted = turn;
          cleared = targets;
          return true;
        });
  }

  /** Waits within the call, which happens only for a reaction's first commands to a type. */
  private CompletionStage<Boolean> awaitTurn(String type, int attempts) {
    if (cleared.contains(type)) {
      return completedFuture(true);
    }
    return requireTurn(Set.of(type))
        .exceptionallyCompose(error -> {
          if (hasEnded || !(Failures.cause(error) instanceof ReactionOrder.Deferred)) {
            return unavailable(error);
          }
          Executor later =
              Scheduler.on(runtime.executor())
                  .delayed(Duration.ofMillis(PAUSE_MILLIS.pause(attempts)));
          return CompletableFuture.runAsync(() -> {}, later)
              .thenCompose(_ -> awaitTurn(type, attempts + 1));
        });
  }

  /** Another node's command is on a majority, which need not include this node. */
  private CompletionStage<Boolean> catchUp(EntityRef<?, ?, ?> target, String id) {
    ReactionOrder.Turn turn = granted;
    if (!turn.isShared()) {
      return completedFuture(true);
    }
    ReadLevel level =
        turn.token()
            .filter(_ -> runtime.shared().isInPartition(id))
            .map(ReadLevel::session)
            .orElse(ReadLevel.majority());
    return target
        .get(level, null)
        .thenApply(_ -> true)
        .exceptionallyCompose(error ->
            // The command reports that its target is erased, as a reaction expects.
            Failures.cause(error) instanceof EntityErasedException
                ? completedFuture(true)
                : unavailable(error));
  }

  /** Fails so that the reaction is retried, even if it ignores the result of its command. */
  private static CompletionStage<Boolean> unavailable(Throwable error) {
    Throwable cause = Failures.cause(error);
    return CompletableFuture.failedFuture(
        new EntityUnavailableException("the command was not sent: " + cause.getMessage(), cause));
  }

  /** Stops waiting, because the call has completed or timed out. */
  void ended() {
    hasEnded = true;
  }

  @Override
  @SuppressWarnings("unchecked") // a name identifies one type on a node
  public synchronized <C, T> CompletionStage<T> run(
      EntityType<C, ?, T> type, String id, C command, OriginId request) {
    // By name, because a plugin cannot always refer to the instance that the node hosts.
    EntityType<C, Object, T> hosted = (EntityType<C, Object, T>) runtime.types().get(type.name());
    if (hosted == null) {
      return CompletableFuture.failedFuture(
          new EntityUnavailableException(
              "entity type '" + type.name() + "' is not hosted on this node; deploy it", null));
    }
    // Peers learn that the call is done, so its events must survive the loss of this node.
    RunOptions options = RunOptions.DEFAULT.withRequest(request).withLevel(WriteLevel.majority());
    EntityRef<C, Object, T> target = runtime.shared().target(runtime, hosted, id);
    order.of(group).sendsTo(type.name());
    CompletionStage<CompletionStage<EntityAnswer<T>>> running =
        sent.thenCompose(_ -> awaitTurn(type.name(), 0))
            .thenCompose(_ -> catchUp(target, id))
            .thenApply(_ -> target.run(command, options));
    sent = running;
    return running.thenCompose(response -> response).thenApply(EntityAnswer::state);
  }
}
