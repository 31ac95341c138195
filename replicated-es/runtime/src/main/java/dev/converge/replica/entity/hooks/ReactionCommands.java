package dev.converge.replica.entity.hooks;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.converge.engine.event.OriginId;
import dev.converge.entity.internal.NamedReaction;
import dev.converge.pekko.CommandBatch;
import dev.converge.pekko.EntityAnswer;
import dev.converge.pekko.EntityErasedException;
import dev.converge.pekko.EntityQuery;
import dev.converge.pekko.EntityRef;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.EntityUnavailableException;
import dev.converge.pekko.ReadLevel;
import dev.converge.pekko.RunOptions;
import dev.converge.pekko.WriteLevel;
import dev.converge.pekko.batch.Batch;
import dev.converge.replica.entity.EntityRuntime;
import dev.converge.replica.entity.LocalBatch;
import dev.converge.replica.threads.Backoff;
import dev.converge.replica.threads.Failures;
import dev.converge.replica.threads.Scheduler;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;

/**
 * Runs the commands, reads and queries of one call of a reaction on this node, in any of its
 * partitions, when it is their {@linkplain ReactionOrder turn}. Thread-safe.
 */
final class ReactionCommands implements NamedReaction.Commands {
  private static final Backoff PAUSE_MILLIS = new Backoff(10, 500);

  /** Peers learn that the call is done, so its events must survive the loss of this node. */
  private static final RunOptions DURABLE = RunOptions.DEFAULT.withLevel(WriteLevel.majority());

  private final EntityRuntime runtime;
  private final ReactionOrder order;
  private final EntityType<?, ?, ?> source;
  private final HookGroup group;
  private final HookQueue.Entry entry;
  private final long sinceNanos;

  /** {entity type → completes when no earlier call that may send commands to it is open}. */
  private final Map<String, CompletionStage<ReactionOrder.Turn>> turns = new ConcurrentHashMap<>();

  private volatile boolean hasEnded;

  /** {entity → completes when its commands so far have been sent}, so that they leave in order. */
  private final Map<String, CompletionStage<?>> sent = new HashMap<>();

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
    if (targets.isEmpty()) {
      return completedFuture(true);
    }
    return order
        .turn(source, group, entry, targets, sinceNanos)
        .thenApply(turn -> {
          targets.forEach(type -> turns.put(type, completedFuture(turn)));
          return true;
        });
  }

  private CompletionStage<ReactionOrder.Turn> turn(String type) {
    return turns.computeIfAbsent(type, _ -> awaitTurn(type, 0));
  }

  /**
   * Waits within the call, which happens for reads, and for a reaction's first commands to a type.
   */
  private CompletionStage<ReactionOrder.Turn> awaitTurn(String type, int attempts) {
    return order
        .turn(source, group, entry, Set.of(type), sinceNanos)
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
  private CompletionStage<Boolean> catchUp(
      ReactionOrder.Turn turn, EntityType<?, ?, ?> type, String id) {
    if (!turn.isShared()) {
      return completedFuture(true);
    }
    ReadLevel level =
        turn.token()
            .filter(_ -> runtime.shared().isInPartition(id))
            .map(ReadLevel::session)
            .orElse(ReadLevel.majority());
    return target(type, id)
        .get(level, null)
        .thenApply(_ -> true)
        .exceptionallyCompose(error ->
            // The command reports that its target is erased, as a reaction expects.
            Failures.cause(error) instanceof EntityErasedException
                ? completedFuture(true)
                : unavailable(error));
  }

  /** Fails so that the reaction is retried, even if it ignores the result of its command. */
  private static <T> CompletionStage<T> unavailable(Throwable error) {
    Throwable cause = Failures.cause(error);
    return CompletableFuture.failedFuture(
        new EntityUnavailableException("the request was not sent: " + cause.getMessage(), cause));
  }

  /** Stops waiting, because the call has completed or timed out. */
  void ended() {
    hasEnded = true;
  }

  /** Looks a type up by name, because a plugin cannot always refer to the hosted instance. */
  @SuppressWarnings("unchecked") // a name identifies one type on a node
  private <C, T> EntityType<C, Object, T> hosted(EntityType<C, ?, T> type) {
    EntityType<C, Object, T> hosted = (EntityType<C, Object, T>) runtime.types().get(type.name());
    if (hosted == null) {
      throw new EntityUnavailableException(
          "entity type '" + type.name() + "' is not hosted on this node; deploy it", null);
    }
    return hosted;
  }

  private <C, T> EntityRef<C, Object, T> target(EntityType<C, ?, T> type, String id) {
    return runtime.shared().target(runtime, hosted(type), id);
  }

  /** Completes when a command may be sent to an entity. Call it under the lock. */
  private CompletionStage<?> ready(EntityType<?, ?, ?> type, String id) {
    order.of(group).sendsTo(hosted(type).name());
    return sent.getOrDefault(type.key(id), completedFuture(true))
        .thenCompose(_ -> turn(type.name()))
        .thenCompose(turn -> catchUp(turn, type, id));
  }

  @Override
  public synchronized <C, T> CompletionStage<T> run(
      EntityType<C, ?, T> type, String id, C command, OriginId request) {
    return Failures.attempt(() -> {
      CompletionStage<CompletionStage<EntityAnswer<T>>> running =
          ready(type, id)
              .thenApply(_ -> target(type, id).run(command, DURABLE.withRequest(request)));
      sent.put(type.key(id), running);
      return running.thenCompose(response -> response).thenApply(EntityAnswer::state);
    });
  }

  @Override
  public synchronized CompletionStage<List<EntityAnswer<?>>> run(
      CommandBatch<?> commands, OriginId request, byte[] content) {
    List<String> keys = commands.parts().stream().map(it -> it.type().key(it.id())).toList();
    // Thrown, so that a reaction that ignores the result fails too.
    LocalBatch.check(keys, runtime.shared().layout());
    return Failures.attempt(() -> {
      Batch batch = new Batch();
      commands.parts().forEach(part -> add(part, batch));
      CompletableFuture<?>[] waits =
          batch.parts().stream()
              .map(part -> ready(part.type(), part.id()).toCompletableFuture())
              .toArray(CompletableFuture<?>[]::new);
      CompletionStage<CompletionStage<List<EntityAnswer<?>>>> running =
          CompletableFuture.allOf(waits)
              .thenApply(
                  _ -> StepBatches.run(runtime, batch, DURABLE.withRequest(request, content)));
      // A batch takes its entities one by one, so a command could overtake it until it has ended.
      CompletionStage<?> ended = running.thenCompose(response -> response.handle((_, _) -> true));
      keys.forEach(key -> sent.put(key, ended));
      return running.thenCompose(response -> response);
    });
  }

  private <C> void add(CommandBatch.Member<C, ?> part, Batch batch) {
    batch.add(hosted(part.type()), part.id(), part.command());
  }

  @Override
  public <T> CompletionStage<T> get(EntityType<?, ?, T> type, String id) {
    return turn(type.name())
        .thenCompose(_ -> {
          // A majority can hold an attempt that will be discarded.
          boolean needsFinal = hosted(type).isLinearizable();
          return target(type, id)
              .get(needsFinal ? ReadLevel.linearizable() : ReadLevel.majority(), null);
        })
        .thenApply(EntityAnswer::state);
  }

  @Override
  public <P> CompletionStage<P> find(EntityType<?, ?, ?> type, EntityQuery<P> query) {
    return runtime.shared().finder().thenCompose(indexes -> indexes.find(hosted(type), query));
  }
}
