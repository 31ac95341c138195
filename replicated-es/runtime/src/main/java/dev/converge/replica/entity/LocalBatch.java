package dev.converge.replica.entity;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.converge.crdt.internal.Sha256;
import dev.converge.engine.event.OriginId;
import dev.converge.entity.internal.ReactionCall;
import dev.converge.entity.internal.types.Keys;
import dev.converge.pekko.EntityAnswer;
import dev.converge.pekko.EntityErasedException;
import dev.converge.pekko.EntityRef;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.EntityUnavailableException;
import dev.converge.pekko.RunOptions;
import dev.converge.pekko.WriteLevelNotReachedException;
import dev.converge.pekko.WriteOutcomeUnknownException;
import dev.converge.pekko.batch.Batch;
import dev.converge.pekko.batch.BatchRefusedException;
import dev.converge.replica.entity.command.CommandGuard;
import dev.converge.replica.entity.command.Guardable;
import dev.converge.replica.entity.command.WriteProgress;
import dev.converge.replica.partition.PartitionId;
import dev.converge.replica.partition.PartitionLayout;
import dev.converge.replica.threads.Failures;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Runs a batch on the entities of one partition. Each part makes its call on a reference, as a
 * single command would, so sessions, preconditions, guards and write levels work as usual. The
 * references pass their commands to a {@link BatchRun} instead of to the entities.
 */
public final class LocalBatch {
  private static final int MAX_SHOWN_KEY = 160;

  private LocalBatch() {}

  /**
   * One part of a batch.
   *
   * @param write calls {@code run} or {@code runIf} on the reference once in each attempt, and
   *     returns the result; it may read before that
   */
  public record Part<C, E, S>(
      EntityType<C, E, S> type,
      String id,
      Function<EntityRef<C, E, S>, CompletionStage<EntityAnswer<S>>> write) {
    public String key() {
      return type.key(id);
    }

    /** Returns this part under a guard of its type; itself if the guard is null. */
    @SuppressWarnings("unchecked") // as stated
    public Part<C, E, S> guardedBy(@Nullable CommandGuard<?> guard) {
      if (guard == null) {
        return this;
      }
      CompletionStage<CommandGuard<S>> given =
          CompletableFuture.completedFuture((CommandGuard<S>) guard);
      return new Part<>(type, id, ref -> write.apply(Guardable.guard(ref, () -> given)));
    }
  }

  /**
   * A batch that is committed, now or by an earlier execution.
   *
   * @param late why it has not reached its write level; null if it has
   */
  public record Outcome(List<EntityAnswer<?>> answers, @Nullable String late) {}

  /**
   * Returns the parts that run an application's commands with the same options. The request id of a
   * reaction stays as it is, so that it is the same when a retry has other entities.
   */
  public static List<Part<?, ?, ?>> partsOf(List<Batch.Part<?, ?>> commands, RunOptions given) {
    OriginId key = given.request();
    RunOptions options =
        new RunOptions(
            key == null || ReactionCall.isOwn(key)
                ? key
                : requestId(key, commands.stream().map(it -> it.type().key(it.id())).toList()),
            given.seen(),
            given.level(),
            given.limit(),
            given.commandHash(),
            given.own(),
            given.notAfter(),
            given.author(),
            given.attribution());
    return commands.stream().<Part<?, ?, ?>>map(it -> running(it, options)).toList();
  }

  private static <C, S> Part<C, ?, S> running(Batch.Part<C, S> part, RunOptions options) {
    return new Part<>(part.type(), part.id(), ref -> ref.run(part.command(), options));
  }

  /**
   * Returns the request id of a batch's events. It depends on the batch's entities, because one
   * entity that knows the id makes the whole batch a duplicate. A key that was used for a single
   * command, or for other entities, must not do that.
   */
  public static OriginId requestId(OriginId key, List<String> entities) {
    String text = key.value();
    String all = text + "\0" + String.join("\0", entities.stream().sorted().toList());
    String hash = HexFormat.of().formatHex(Sha256.of(all.getBytes(UTF_8)), 0, 12);
    return new OriginId((text.length() > MAX_SHOWN_KEY ? "" : text) + "#batch-" + hash);
  }

  /**
   * Checks that entities can be written in one batch.
   *
   * @param keys the entities, in the order of the parts
   * @throws IllegalArgumentException if they cannot
   */
  public static void check(List<String> keys, PartitionLayout layout) {
    if (keys.isEmpty() || keys.size() > Batch.MAX_PARTS) {
      throw new IllegalArgumentException(
          "a batch must have 1 to %s commands, but has %s".formatted(Batch.MAX_PARTS, keys.size()));
    }
    Set<String> seen = new HashSet<>();
    String first = layout.keyOf(Keys.idOf(keys.get(0)));
    for (String key : keys) {
      if (!seen.add(key)) {
        throw new IllegalArgumentException(
            "the batch has two commands for %s; combine them into one".formatted(Keys.shown(key)));
      }
      String other = layout.keyOf(Keys.idOf(key));
      if (layout.isPartitioned() && !other.equals(first)) {
        throw new IllegalArgumentException(
            ("%s and %s cannot be written in one batch, because their partition keys '%s' and '%s'"
                    + " differ; give their ids a common prefix, such as 'shop-1/', that"
                    + " converge.partitions.key-segments makes the partition key")
                .formatted(Keys.shown(keys.get(0)), Keys.shown(key), first, other));
      }
    }
  }

  /**
   * Runs parts that have passed {@link #check}.
   *
   * @return fails with a {@link BatchRefusedException} or an {@link EntityUnavailableException} if
   *     this attempt has written nothing, unless that is a {@link WriteOutcomeUnknownException}
   */
  public static CompletionStage<Outcome> run(
      EntityRuntime runtime, PartitionId partition, List<Part<?, ?, ?>> parts) {
    CommandHook hook = runtime.commandHook();
    return hook != null && parts.stream().anyMatch(part -> hook.covers(part.type()))
        ? hook.around(
            part -> hook.covers(parts.get(part).type()),
            call -> attempt(runtime, partition, parts, call))
        : attempt(runtime, partition, parts, null);
  }

  private static CompletionStage<Outcome> attempt(
      EntityRuntime runtime,
      PartitionId partition,
      List<Part<?, ?, ?>> parts,
      CommandHook.@Nullable Call call) {
    BatchRun coordinator;
    try {
      coordinator =
          Objects.requireNonNullElseGet(
              DecidedBatch.of(runtime, parts),
              () -> new BatchCoordinator(runtime, parts.stream().map(Part::key).toList()));
    } catch (BatchRefusedException e) {
      return CompletableFuture.failedFuture(e);
    }
    CompletableFuture<Outcome> outcome = new CompletableFuture<>();
    List<CompletableFuture<? extends EntityAnswer<?>>> results = new ArrayList<>();
    for (Part<?, ?, ?> part : parts) {
      int index = results.size();
      results.add(
          start(runtime, partition, part, call, coordinator, index)
              .whenComplete((_, error) -> {
                coordinator.abortIf(error != null, index);
                if (error != null && coordinator.failedPart() == index) {
                  outcome.completeExceptionally(refused(index, part.key(), error));
                }
              })
              .toCompletableFuture());
    }
    CompletableFuture.allOf(results.toArray(CompletableFuture[]::new))
        .whenComplete((_, _) -> finish(results, outcome));
    return outcome;
  }

  private static <C, E, S> CompletionStage<EntityAnswer<S>> start(
      EntityRuntime runtime,
      PartitionId partition,
      Part<C, E, S> part,
      CommandHook.@Nullable Call call,
      BatchRun coordinator,
      int index) {
    LocalRef<C, E, S> ref = new LocalRef<>(runtime, partition, part.type(), part.id()).within(call);
    return Failures.attempt(
        () -> part.write().apply(ref.inBatch(new BatchRun.Slot(coordinator, index))));
  }

  /** Returns why a part has failed. Only the coordinator knows what that means for the batch. */
  private static Throwable ofPart(Throwable error) {
    Throwable cause = Failures.cause(error);
    return cause instanceof WriteOutcomeUnknownException
        ? Objects.requireNonNullElse(cause.getCause(), cause)
        : cause;
  }

  private static BatchRefusedException refused(int part, String key, Throwable error) {
    Throwable cause = ofPart(error);
    return new BatchRefusedException(
        part,
        Keys.shown(key),
        cause instanceof RuntimeException unchecked
            ? unchecked
            : new EntityUnavailableException(String.valueOf(cause), cause));
  }

  private static void finish(
      List<CompletableFuture<? extends EntityAnswer<?>>> results,
      CompletableFuture<Outcome> outcome) {
    List<EntityAnswer<?>> answers = new ArrayList<>();
    String late = null;
    Throwable failure = null;
    boolean mayBeStored = false;
    for (CompletableFuture<? extends EntityAnswer<?>> result : results) {
      Throwable error = result.handle((_, e) -> e == null ? null : Failures.cause(e)).join();
      if (error instanceof WriteLevelNotReachedException notReached) {
        answers.add(notReached.answer());
        late = notReached.getMessage();
      } else if (error == null) {
        answers.add(result.join());
      } else {
        failure = failure == null ? error : failure;
        mayBeStored |=
            error instanceof WriteOutcomeUnknownException || error instanceof EntityErasedException;
      }
    }
    if (failure == null) {
      outcome.complete(new Outcome(answers, late));
    } else if (mayBeStored || !answers.isEmpty()) {
      outcome.completeExceptionally(
          new WriteOutcomeUnknownException(
              "either all or none of the batch is stored; repeat it with the same idempotency key: "
                  + WriteProgress.reason(ofPart(failure)),
              null,
              failure));
    } else {
      outcome.completeExceptionally(
          new EntityUnavailableException(WriteProgress.reason(failure), failure));
    }
  }
}
