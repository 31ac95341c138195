package dev.converge.replica.feed.rows;

import dev.converge.crdt.clock.HybridTimestamp;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The final time of the merged feed, which is the lowest of all partitions. An idle partition
 * writes no watermarks, so this class requests finality from it, but only while a reader wants rows
 * that are later. Without readers, or without new rows, it requests nothing. Thread-safe; nothing
 * blocks.
 */
public final class LowestFinalTime {
  static final Duration ROUND = Duration.ofSeconds(1);

  /** The lag that a read tolerates without waiting, and the longest that it waits. */
  static final Duration MAX_LAG = Duration.ofSeconds(2);

  /** An open partition. Nothing may block. */
  public interface Member {
    HybridTimestamp finalTime();

    /** Returns a time at or after all stored events, which changes only when rows are stored. */
    HybridTimestamp newest();

    /** Requests that this time becomes final. The request may be lost. */
    void requestFinality(HybridTimestamp time);
  }

  private final Supplier<List<? extends Member>> members;
  private final Executor executor;
  private final BiConsumer<Duration, Runnable> timer;

  // Guarded by this.
  private @Nullable CompletableFuture<Void> moved;
  private HybridTimestamp announced = HybridTimestamp.ZERO;
  private @Nullable HybridTimestamp stalledAt;
  private boolean isPaused;

  /**
   * Creates the tracker.
   *
   * @param members returns all partitions, or none while one is closed
   * @param executor runs the code of waiting readers
   * @param timer runs a task, which does not block, after a delay
   */
  public LowestFinalTime(
      Supplier<List<? extends Member>> members,
      Executor executor,
      BiConsumer<Duration, Runnable> timer) {
    this.members = members;
    this.executor = executor;
    this.timer = timer;
  }

  /** Returns the lowest final time of these partitions. */
  public static HybridTimestamp of(List<? extends Member> all) {
    return all.stream()
        .map(Member::finalTime)
        .min(Comparator.naturalOrder())
        .orElse(HybridTimestamp.ZERO);
  }

  /** Returns a time at or after all events of these partitions. */
  public static HybridTimestamp newest(List<? extends Member> all) {
    return all.stream().map(Member::newest).reduce(HybridTimestamp.ZERO, HybridTimestamp::max);
  }

  /** Returns whether the lowest final time is as recent as it is while a reader follows. */
  public static boolean isCurrent(HybridTimestamp lowest, HybridTimestamp newest) {
    return newest.millis() - lowest.millis() <= MAX_LAG.toMillis();
  }

  /** Completes when the lowest final time has changed, or a partition has closed. */
  public CompletionStage<Void> moved() {
    return awaited().minimalCompletionStage();
  }

  private synchronized CompletableFuture<Void> awaited() {
    CompletableFuture<Void> next = moved;
    if (next == null) {
      next = new CompletableFuture<>();
      moved = next;
      announced = of(members.get());
    }
    return next;
  }

  /** Call it when the frontier of a partition has moved, and when a partition has closed. */
  public void changed() {
    CompletableFuture<Void> waiting;
    List<? extends Member> all;
    boolean wakes;
    synchronized (this) {
      waiting = moved;
      if (waiting == null) {
        return;
      }
      all = members.get();
      wakes = all.isEmpty() || !of(all).equals(announced);
      if (wakes) {
        moved = null;
      }
    }
    if (wakes) {
      executor.execute(() -> waiting.complete(null));
    } else {
      request(all);
    }
  }

  /**
   * Prepares a read: requests finality if rows are held back, and waits for it if nobody has
   * requested it recently. Otherwise a first page would end long before the present. Never fails.
   */
  public CompletionStage<Void> current() {
    List<? extends Member> all = members.get();
    request(all);
    return isCurrent(of(all), newest(all)) ? CompletableFuture.allOf() : caughtUp();
  }

  /**
   * Completes when all rows that are stored now are final, or after {@link #MAX_LAG}. After such a
   * timeout, as while a member is down, it does not wait again until the time has moved.
   */
  public CompletionStage<Void> caughtUp() {
    List<? extends Member> all = members.get();
    HybridTimestamp lowest = of(all);
    HybridTimestamp target = newest(all);
    CompletableFuture<Void> done = new CompletableFuture<>();
    if (lowest.compareTo(target) >= 0 || isStalledAt(lowest)) {
      done.complete(null);
    } else {
      timer.accept(MAX_LAG, () -> giveUp(lowest, done));
      await(target, done);
    }
    // Last, so that a pause that ends meanwhile finds the waiting reader.
    request(all);
    return done;
  }

  private void await(HybridTimestamp target, CompletableFuture<Void> done) {
    if (done.isDone()) {
      return;
    }
    CompletableFuture<Void> next = awaited();
    List<? extends Member> all = members.get();
    if (all.isEmpty() || of(all).compareTo(target) >= 0) {
      done.complete(null);
    } else {
      next.thenRun(() -> await(target, done));
    }
  }

  private void giveUp(HybridTimestamp lowest, CompletableFuture<Void> done) {
    if (!done.isDone()) {
      synchronized (this) {
        stalledAt = lowest;
      }
      executor.execute(() -> done.complete(null));
    }
  }

  private synchronized boolean isStalledAt(HybridTimestamp lowest) {
    return lowest.equals(stalledAt);
  }

  /** Starts a round if rows are held back. The end of the pause repeats it for waiting readers. */
  private void request(List<? extends Member> all) {
    HybridTimestamp target;
    synchronized (this) {
      if (isPaused) {
        return;
      }
      target = newest(all);
      if (of(all).compareTo(target) >= 0) {
        return;
      }
      isPaused = true;
    }
    timer.accept(ROUND, this::resume);
    for (Member member : all) {
      if (member.finalTime().compareTo(target) < 0) {
        member.requestFinality(target);
      }
    }
  }

  private void resume() {
    synchronized (this) {
      isPaused = false;
    }
    changed();
  }
}
