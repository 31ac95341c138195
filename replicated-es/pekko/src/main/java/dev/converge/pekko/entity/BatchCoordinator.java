package dev.converge.pekko.entity;

import dev.converge.pekko.EntityUnavailableException;
import dev.converge.pekko.entity.command.BatchCommand;
import dev.converge.pekko.entity.command.BatchDecider;
import dev.converge.pekko.entity.command.CommandResult;
import dev.converge.pekko.entity.memory.RefoldNeededException;
import dev.converge.pekko.journal.ErasedException;
import dev.converge.pekko.journal.FencedException;
import dev.converge.pekko.threads.Failures;
import dev.converge.pekko.wire.BatchMark;
import dev.converge.pekko.wire.EventRecord;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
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
final class BatchCoordinator {
  /** The value of {@link #failedPart} while no part has failed before the decision. */
  static final int NONE = -1;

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
  private volatile boolean hasAwaitedRows;
  private volatile boolean wasRejected;

  BatchCoordinator(EntityRuntime runtime, List<String> keys) {
    this.runtime = runtime;
    this.keys = keys;
    this.order =
        IntStream.range(0, keys.size()).boxed().sorted(Comparator.comparing(keys::get)).toList();
  }

  /** Accepts the write of one part. The batch starts with the last. */
  void submit(int part, EntityMsg.Write write) {
    boolean hasFailed;
    boolean isComplete;
    synchronized (this) {
      holds.put(part, new EntityMsg.Hold(write, entity -> taken(part, entity)));
      hasFailed = failedPart != NONE;
      isComplete = holds.size() == keys.size();
    }
    write.response().whenComplete((answer, error) -> abortIf(error != null, part));
    if (hasFailed) {
      write.response().completeExceptionally(abandoned());
    } else if (isComplete) {
      start();
    }
  }

  /** Ends the batch because a part has failed, unless its events are already being stored. */
  void abortIf(boolean hasFailed, int part) {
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

  /** Returns the part because of which nothing was written, or {@link #NONE}. */
  synchronized int failedPart() {
    return failedPart;
  }

  private static RuntimeException abandoned() {
    return new EntityUnavailableException("another part of the batch has failed", null);
  }

  private synchronized EntityMsg.Hold hold(int part) {
    return Objects.requireNonNull(holds.get(part));
  }

  private void fail(int part, RuntimeException why) {
    abortIf(true, part);
    hold(part).response().completeExceptionally(why);
  }

  /** Loads the cold entities first and together, so that none is held while another loads. */
  private void start() {
    List<CompletableFuture<?>> waits = new ArrayList<>();
    for (String key : keys) {
      if (runtime.directory().slot(key) == null && runtime.log().mayHave(key)) {
        // The entity reports a failure again when it is taken.
        waits.add(runtime.preload(key).exceptionally(error -> false).toCompletableFuture());
      }
    }
    waits.add(
        runtime.parts().replicas().reachLevel(BatchMark.FORMAT_VERSION).toCompletableFuture());
    CompletableFuture.allOf(waits.toArray(CompletableFuture[]::new))
        .whenComplete(
            (done, error) -> {
              if (error == null) {
                take(0);
              } else {
                String why = "batches are not available: " + Failures.cause(error).getMessage();
                fail(0, new EntityUnavailableException(why, null));
              }
            });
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
    BatchDecider decider = new BatchDecider(commands);
    Runnable minting = runtime.clock().writing();
    List<CommandResult<?>> results;
    try {
      results = decider.apply();
    } catch (Throwable e) {
      minting.run();
      undecided(all, decider.current(), e);
      return;
    }
    if (decider.isPartlyDuplicate() && !hasAwaitedRows) {
      // The earlier execution may have arrived while the entities were being taken.
      hasAwaitedRows = true;
      minting.run();
      all.forEach(HeldEntity::release);
      runtime
          .dispatchProgress()
          .await(runtime.log().held(), runtime.settings().askTimeout())
          .whenComplete((done, error) -> retry());
    } else {
      store(all, results, minting);
    }
  }

  private void undecided(List<HeldEntity<?, ?, ?>> all, int part, Throwable failure) {
    RefoldNeededException need = failure instanceof RefoldNeededException it ? it : null;
    synchronized (this) {
      isDecided = false;
    }
    for (int i = 0; i < all.size(); i++) {
      all.get(i).actor().accept(new EntityMsg.Released(i == part ? need : null));
    }
    if (need == null) {
      fail(part, WorkBatch.failureOf(keys.get(part), failure));
    } else {
      retry();
    }
  }

  /** Takes the entities again, unless a part has timed out while the batch counted as decided. */
  private void retry() {
    synchronized (this) {
      isDecided = false;
    }
    for (int i = 0; i < keys.size(); i++) {
      abortIf(hold(i).response().isDone(), i);
    }
    take(0);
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
        .whenComplete(
            (done, error) -> {
              minting.run();
              Throwable cause = error == null ? null : Failures.cause(error);
              spans.forEach(span -> span.accept(cause));
              stored(all, cause);
            });
  }

  private void stored(List<HeldEntity<?, ?, ?>> all, @Nullable Throwable error) {
    if (!(error instanceof FencedException || error instanceof ErasedException)) {
      all.forEach(entity -> entity.actor().accept(new EntityMsg.Stored(error)));
      return;
    }
    // Nothing is stored. The next attempt has new times, or finds the entity that is erased.
    for (HeldEntity<?, ?, ?> entity : all) {
      entity.live().spoil();
      entity.release();
    }
    if (wasRejected && error instanceof FencedException) {
      String why = "the journal rejected the batch twice as too old; the node may have been paused";
      hold(0).response().completeExceptionally(new EntityUnavailableException(why, null));
    }
    wasRejected = true;
    retry();
  }
}
