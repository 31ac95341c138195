package dev.converge.replica.remote;

import dev.converge.replica.threads.Failures;
import dev.converge.replica.threads.Scheduler;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * A worker's subscription to something in a partition on another worker: a series of long polls,
 * one at a time. Each poll names what the subscriber already has, and the region sends it to the
 * present host, so the subscription resumes after a move, and hosts keep nothing for it.
 * Thread-safe.
 */
public final class Subscription implements AutoCloseable {
  /**
   * The subscriber's end. Its methods run on the scheduler, or in {@link #start}, one at a time.
   */
  @FunctionalInterface
  public interface Subscriber {
    /** Sends one long poll, and completes when its result has been applied. */
    CompletionStage<?> poll();

    /** Returns whether to poll now. After false, polling resumes with the next {@link #start}. */
    default boolean isInterested() {
      return true;
    }

    /**
     * Reports a failed poll. Another one follows if the subscriber is still interested.
     *
     * @param isPastDeadline whether no poll has succeeded for {@link Timing#deadline}
     */
    default void failed(Throwable cause, boolean isPastDeadline) {}
  }

  /**
   * The intervals of a subscription.
   *
   * @param pause follows a successful poll, so that the changes of a busy partition gather
   * @param retry follows a failed poll
   * @param deadline counts from the last successful poll, or from the start; null for none
   */
  public record Timing(Duration pause, Duration retry, @Nullable Duration deadline) {}

  private enum State {
    IDLE,
    POLLING,
    /** Polling, and started again since the subscriber was last asked for its interest. */
    RESTARTED,
    CLOSED
  }

  private final Subscriber subscriber;
  private final Timing timing;
  private final Scheduler scheduler;
  private final AtomicReference<State> state = new AtomicReference<>(State.IDLE);

  public Subscription(Subscriber subscriber, Timing timing, Scheduler scheduler) {
    this.subscriber = subscriber;
    this.timing = timing;
    this.scheduler = scheduler;
  }

  /** Begins to poll on the calling thread, unless the subscription already does, or is closed. */
  public void start() {
    State seen = state.get();
    if (seen != State.RESTARTED
        && state.getAndUpdate(it -> it == State.CLOSED ? it : State.RESTARTED) == State.IDLE) {
      poll(scheduler.nanoTime());
    }
  }

  private void poll(long succeededAt) {
    if (continues()) {
      // The stage also catches an Error, which would otherwise end the polls for good.
      CompletableFuture.completedFuture(subscriber)
          .thenCompose(it -> it.poll().thenApply(_ -> true))
          .whenCompleteAsync((_, error) -> polled(succeededAt, error), scheduler);
    }
  }

  /** Asks again after a concurrent start, whose interest the subscriber may not have reported. */
  private boolean continues() {
    while (state.updateAndGet(it -> it == State.CLOSED ? it : State.POLLING) == State.POLLING) {
      if (subscriber.isInterested()) {
        return true;
      }
      if (state.compareAndSet(State.POLLING, State.IDLE)) {
        break;
      }
    }
    return false;
  }

  private void polled(long succeededAt, @Nullable Throwable error) {
    long now = scheduler.nanoTime();
    if (error == null) {
      pollAfter(timing.pause(), now);
      return;
    }
    try {
      Duration deadline = timing.deadline();
      subscriber.failed(
          Failures.cause(error), deadline != null && now - succeededAt > deadline.toNanos());
    } finally {
      pollAfter(timing.retry(), succeededAt);
    }
  }

  private void pollAfter(Duration delay, long succeededAt) {
    if (delay.isZero()) {
      poll(succeededAt);
    } else {
      scheduler.later(delay, () -> poll(succeededAt));
    }
  }

  /** Sends no further poll. One in flight still completes. */
  @Override
  public void close() {
    state.set(State.CLOSED);
  }
}
