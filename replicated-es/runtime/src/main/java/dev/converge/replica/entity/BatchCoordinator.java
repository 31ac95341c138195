package dev.converge.replica.entity;

import dev.converge.entity.internal.types.EventRecord;
import dev.converge.pekko.EntityAnswer;
import dev.converge.pekko.EntityUnavailableException;
import dev.converge.replica.entity.command.BatchCommand;
import dev.converge.replica.entity.command.BatchDecider;
import dev.converge.replica.entity.command.CommandResult;
import dev.converge.replica.entity.memory.RefoldNeededException;
import dev.converge.replica.journal.ErasedException;
import dev.converge.replica.journal.FencedException;
import dev.converge.replica.threads.Failures;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Runs the writes of one batch. It takes the entities from their actors one after the other, in the
 * order of their keys, so that two batches cannot wait for each other. With the last one it decides
 * all parts, and appends their events with one job of the journal.
 *
 * <p>Each write keeps its own response and timeout. The first that fails ends the batch, and
 * releases the entities. Thread-safe.
 */
final class BatchCoordinator implements BatchRun {
  /** Replaces the commands of all parts, once their entities are held. */
  private final UnaryOperator<List<BatchCommand<?, ?>>> rewriting;

  private final EntityRuntime runtime;
  private final List<String> keys;

  /** The positions of the parts, in the order of their keys. */
  private final List<Integer> order;

  // Guarded by this.
  private final Map<Integer, EntityMsg.Hold> holds = new TreeMap<>();
  private final Map<Integer, HeldEntity<?, ?, ?>> held = new TreeMap<>();
  private boolean isDecided;
  private int failedPart = NONE;

  // Used by whoever has all entities.
  private volatile boolean hasAwaited;
  private volatile boolean wasRejected;

  BatchCoordinator(EntityRuntime runtime, List<String> keys) {
    this(runtime, keys, UnaryOperator.identity());
  }

  BatchCoordinator(
      EntityRuntime runtime, List<String> keys, UnaryOperator<List<BatchCommand<?, ?>>> rewriting) {
    this.rewriting = rewriting;
    this.runtime = runtime;
    this.keys = keys;
    this.order =
        IntStream.range(0, keys.size()).boxed().sorted(Comparator.comparing(keys::get)).toList();
  }

  @Override
  public void submit(int part, EntityMsg.Write write) {
    boolean hasFailed;
    boolean isComplete;
    synchronized (this) {
      holds.put(part, new EntityMsg.Hold(write, false, entity -> taken(part, entity)));
      hasFailed = failedPart != NONE;
      isComplete = holds.size() == keys.size();
    }
    write.response().whenComplete((_, error) -> abortIf(error != null, part));
    if (hasFailed) {
      write.response().completeExceptionally(abandoned());
    } else if (isComplete) {
      start(NONE);
    }
  }

  @Override
  public void abortIf(boolean hasFailed, int part) {
    if (!hasFailed) {
      return;
    }
    List<HeldEntity<?, ?, ?>> released;
    Map<Integer, EntityMsg.Hold> others;
    synchronized (this) {
      if (isDecided || failedPart != NONE) {
        return;
      }
      failedPart = part;
      released = List.copyOf(held.values());
      held.clear();
      others = new TreeMap<>(holds);
    }
    released.forEach(HeldEntity::release);
    others.remove(part);
    RuntimeException why = abandoned();
    others.values().forEach(hold -> hold.response().completeExceptionally(why));
  }

  @Override
  public synchronized int failedPart() {
    return failedPart;
  }

  static RuntimeException abandoned() {
    return new EntityUnavailableException("another part of the batch has failed", null);
  }

  private synchronized EntityMsg.Hold hold(int part) {
    return Objects.requireNonNull(holds.get(part));
  }

  private void fail(int part, RuntimeException why) {
    abortIf(true, part);
    hold(part).response().completeExceptionally(why);
  }

  /**
   * Takes the entities once none of them is loading or folding its journal, which can take long.
   * The others would be held meanwhile.
   *
   * @param refolding the part whose entity has just been asked for a fold, or {@link #NONE}
   */
  private void start(int refolding) {
    List<CompletableFuture<Boolean>> waits = new ArrayList<>();
    for (int i = 0; i < keys.size(); i++) {
      EntityHandle handle = runtime.directory().slot(keys.get(i));
      if (i == refolding
          || (handle == null ? runtime.log().mayHave(keys.get(i)) : handle.isFolding.get())) {
        CompletableFuture<Boolean> isReady = new CompletableFuture<>();
        hold(i).response().whenComplete((_, _) -> isReady.complete(false));
        runtime.give(keys.get(i), new EntityMsg.Query<>(_ -> true, isReady));
        waits.add(isReady);
      }
    }
    // An entity that has failed reports that again when it is taken.
    CompletableFuture.allOf(waits.toArray(CompletableFuture[]::new))
        .whenComplete((_, _) -> take(0));
  }

  private void take(int step) {
    int part = order.get(step);
    runtime.give(keys.get(part), hold(part));
  }

  /** Receives an entity, on the turn of its actor. */
  private void taken(int part, HeldEntity<?, ?, ?> entity) {
    int count = 0;
    List<HeldEntity<?, ?, ?>> all = List.of();
    synchronized (this) {
      if (failedPart == NONE) {
        held.put(part, entity);
        count = held.size();
      }
      if (count == keys.size()) {
        all = List.copyOf(held.values());
        held.clear();
        isDecided = true;
      }
    }
    if (count == 0) {
      entity.release();
    } else if (all.isEmpty()) {
      take(count);
    } else {
      decide(all);
    }
  }

  private void decide(List<HeldEntity<?, ?, ?>> all) {
    List<BatchCommand<?, ?>> commands = new ArrayList<>();
    for (int i = 0; i < all.size(); i++) {
      commands.add(all.get(i).command(hold(i).write()));
    }
    BatchDecider decider = new BatchDecider(rewriting.apply(commands));
    Runnable minting = runtime.clock().writing();
    List<CommandResult<?>> results;
    try {
      CompletionStage<Void> wait = neededFirst(decider);
      if (wait != null) {
        minting.run();
        all.forEach(HeldEntity::release);
        wait.whenComplete((_, error) -> retryUnless(error));
        return;
      }
      for (int i = 0; i < all.size(); i++) {
        if (!hold(i).progress().begin()) {
          minting.run();
          undecided(all, i, abandoned());
          return;
        }
      }
      results = decider.apply();
    } catch (Throwable e) {
      minting.run();
      undecided(all, decider.current(), e);
      return;
    }
    store(all, results, minting);
  }

  /** Decides the parts, and returns what must happen before another attempt; null if nothing. */
  private @Nullable CompletionStage<Void> neededFirst(BatchDecider decider) {
    decider.decide();
    if (hasAwaited || !decider.isPartlyDuplicate()) {
      return null;
    }
    // The earlier execution may have arrived while the entities were being taken.
    hasAwaited = true;
    return runtime.dispatchProgress().await(runtime.log().held(), runtime.settings().askTimeout());
  }

  /** Ends the batch because nobody waits for it, unless its events are already being stored. */
  void abandon() {
    abortIf(true, 0);
    if (failedPart() == 0) {
      hold(0).response().completeExceptionally(abandoned());
    }
  }

  /** Returns the responses of all parts, or fails with the cause of the part that has failed. */
  CompletableFuture<List<EntityAnswer<Object>>> outcome(
      List<CompletableFuture<EntityAnswer<Object>>> responses) {
    return CompletableFuture.allOf(responses.toArray(CompletableFuture[]::new))
        .handle((_, _) -> {
          if (failedPart() != NONE) {
            responses.get(failedPart()).join(); // throws the cause
          }
          return responses.stream().map(CompletableFuture::join).toList();
        });
  }

  private void retryUnless(@Nullable Throwable error) {
    if (error != null) {
      String why = "the batch was not run: " + Failures.cause(error).getMessage();
      hold(0).response().completeExceptionally(new EntityUnavailableException(why, null));
    }
    retry(NONE);
  }

  private void undecided(List<HeldEntity<?, ?, ?>> all, int part, Throwable failure) {
    RefoldNeededException need = failure instanceof RefoldNeededException it ? it : null;
    synchronized (this) {
      isDecided = false;
    }
    for (int i = 0; i < all.size(); i++) {
      hold(i).progress().undo();
      all.get(i).actor().accept(new EntityMsg.Released(i == part ? need : null));
    }
    if (need == null) {
      fail(part, WorkBatch.failureOf(keys.get(part), failure));
    } else {
      retry(part);
    }
  }

  /** Takes the entities again, unless a part has timed out while the batch counted as decided. */
  private void retry(int refolding) {
    synchronized (this) {
      isDecided = false;
    }
    for (int i = 0; i < keys.size(); i++) {
      abortIf(hold(i).response().isDone(), i);
    }
    start(refolding);
  }

  private void store(
      List<HeldEntity<?, ?, ?>> all, List<CommandResult<?>> results, Runnable minting) {
    Map<String, List<EventRecord>> events = new LinkedHashMap<>();
    List<Consumer<@Nullable Throwable>> spans = new ArrayList<>();
    for (int i = 0; i < all.size(); i++) {
      WorkBatch<?, ?, ?> commit = all.get(i).commit();
      commit.add(hold(i).write(), results.get(i));
      if (!commit.events().isEmpty()) {
        events.put(keys.get(i), commit.events());
        spans.add(runtime.traces().commits(keys.get(i), commit.followed()));
      }
    }
    Failures.attempt(
            () -> events.isEmpty() ? CompletableFuture.allOf() : runtime.log().write(events))
        .whenComplete((_, error) -> {
          minting.run();
          Throwable cause = error == null ? null : Failures.cause(error);
          spans.forEach(span -> span.accept(cause));
          stored(all, cause);
        });
  }

  private void stored(List<HeldEntity<?, ?, ?>> all, @Nullable Throwable error) {
    if (!(error instanceof FencedException || error instanceof ErasedException)) {
      for (int i = 0; i < all.size(); i++) {
        HeldEntity<?, ?, ?> entity = all.get(i);
        if (error == null && entity.live().isSpoiled()) {
          // Its part was only tried; see Staging.
          entity.commit().respond();
          entity.release();
        } else {
          entity.actor().accept(new EntityMsg.Stored(error));
        }
      }
      return;
    }
    // Nothing is stored. The next attempt has new times, or finds the entity that is erased.
    for (int i = 0; i < all.size(); i++) {
      hold(i).progress().undo();
      all.get(i).live().spoil();
      all.get(i).release();
    }
    if (wasRejected && error instanceof FencedException) {
      String why = "the journal rejected the batch twice as too old; the node may have been paused";
      hold(0).response().completeExceptionally(new EntityUnavailableException(why, null));
    }
    wasRejected = true;
    retry(NONE);
  }
}
