package dev.converge.replica.entity;

import dev.converge.engine.internal.fold.UserCode;
import dev.converge.pekko.EntityAnswer;
import dev.converge.pekko.EntityUnavailableException;
import dev.converge.replica.logging.Loggers;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Flow;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.apache.pekko.Done;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * One subscription to an entity's changes. Without demand, only the newest state is kept. The
 * subscriber runs on an executor, never on the entity's thread. Thread-safe.
 */
public final class Feed<S> implements Flow.Subscription {
  private static final Logger LOG = Loggers.of(Feed.class);

  private final Executor executor;
  private final CompletableFuture<Done> ended = new CompletableFuture<>();
  private final AtomicReference<@Nullable EntityAnswer<S>> newest = new AtomicReference<>();
  private final AtomicLong requested = new AtomicLong();

  /** The unprocessed signals. The thread that raises the count from zero starts the delivery. */
  private final AtomicInteger signals = new AtomicInteger();

  /** The last offered state. Confined to the entity's thread. */
  private @Nullable EntityAnswer<S> last;

  /**
   * Null once it has cancelled or been notified of the end. The entity keeps an ended feed until
   * its next change, and a subscriber can hold a whole stream with its unsent data.
   */
  private volatile Flow.@Nullable Subscriber<? super EntityAnswer<S>> subscriber;

  private volatile boolean begun;

  /** Creates a feed; {@link #begin} it before anything else. */
  public Feed(Flow.Subscriber<? super EntityAnswer<S>> subscriber, Executor executor) {
    this.subscriber = subscriber;
    this.executor = executor;
    ended.whenComplete((_, _) -> drain());
  }

  /** Tells the subscriber that it is subscribed. */
  public void begin() {
    executor.execute(() -> {
      signal(to -> to.onSubscribe(this));
      begun = true;
      drain();
    });
  }

  /** Returns a future that completes when the subscriber cancels or the feed ends. */
  public CompletableFuture<Done> ended() {
    return ended;
  }

  /** Publishes the entity if it has changed. For one thread at a time. */
  public void offer(EntityAnswer<S> response) {
    EntityAnswer<S> before = last;
    last = response;
    if (before == null
        || !before.version().equals(response.version())
        || before.isFinal() != response.isFinal()
        || before.parked() != response.parked()) {
      newest.set(response);
      drain();
    }
  }

  @Override
  public void request(long n) {
    if (n < 1) {
      ended.completeExceptionally(
          new IllegalArgumentException(
              "a subscriber must request at least 1 item, but requested " + n));
      return;
    }
    requested.accumulateAndGet(
        n, (held, more) -> held > Long.MAX_VALUE - more ? Long.MAX_VALUE : held + more);
    drain();
  }

  @Override
  public void cancel() {
    subscriber = null;
    ended.complete(Done.getInstance());
  }

  private void drain() {
    if (begun && signals.getAndIncrement() == 0) {
      executor.execute(this::look);
    }
  }

  private void look() {
    int seen = signals.get();
    do {
      deliver();
      seen = signals.addAndGet(-seen);
    } while (seen != 0);
  }

  private void deliver() {
    if (subscriber == null) {
      return;
    }
    if (requested.get() > 0) {
      EntityAnswer<S> response = newest.getAndSet(null);
      if (response != null) {
        requested.updateAndGet(held -> held == Long.MAX_VALUE ? held : held - 1);
        signal(to -> to.onNext(response));
      }
    }
    if (ended.isDone()) {
      Throwable error = ended.handle((_, why) -> why == null ? null : why).getNow(null);
      if (error == null) {
        signal(Flow.Subscriber::onComplete);
      } else {
        RuntimeException reason =
            error instanceof RuntimeException known
                ? known
                : new EntityUnavailableException(String.valueOf(error.getMessage()), error);
        signal(to -> to.onError(reason));
      }
      subscriber = null;
    }
  }

  /** Calls the subscriber, if any. If it throws, the subscription ends with that failure. */
  private void signal(Consumer<Flow.Subscriber<? super EntityAnswer<S>>> call) {
    Flow.Subscriber<? super EntityAnswer<S>> to = subscriber;
    try {
      if (to != null) {
        call.accept(to);
      }
    } catch (Throwable e) {
      RuntimeException failure = UserCode.failure("a subscriber to an entity's changes", e);
      LOG.warn("cancelling a subscription because its subscriber failed", failure);
      ended.completeExceptionally(failure);
    }
  }
}
