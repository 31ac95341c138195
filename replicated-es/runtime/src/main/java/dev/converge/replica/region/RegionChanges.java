package dev.converge.replica.region;

import dev.converge.pekko.EntityAnswer;
import dev.converge.pekko.EntityUnavailableException;
import dev.converge.pekko.ReadLevel;
import dev.converge.replica.entity.Feed;
import dev.converge.replica.remote.EntityVersion;
import dev.converge.replica.remote.Subscription;
import dev.converge.replica.remote.Subscription.Timing;
import dev.converge.replica.threads.Failures;
import dev.converge.replica.threads.Scheduler;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.Flow;
import org.apache.pekko.Done;
import org.jspecify.annotations.Nullable;

/**
 * A worker's subscriptions to entities. All subscribers to one entity share one long poll, which
 * names the last state, so a host keeps nothing that a move could lose. Thread-safe; nothing
 * blocks.
 */
final class RegionChanges {
  /** Bounds the polls that outlast their subscribers, which no caller's quota counts. */
  private static final int MOST_ABANDONED = 5_000;

  private static final Timing NO_PAUSE = new Timing(Duration.ZERO, Duration.ZERO, null);

  /** Sends the next poll from the thread of the last response. */
  private static final Scheduler AT_ONCE = Scheduler.on(Runnable::run);

  private final Executor executor;

  /** Guarded by this, like all state of the watches. */
  private final Map<String, Watch<?>> watches = new HashMap<>();

  private final Set<Watch<?>> abandoned = new HashSet<>();
  private boolean isStopped;

  /** Creates the subscriptions, whose subscribers run on {@code executor}. */
  RegionChanges(Executor executor) {
    this.executor = executor;
  }

  <S> void subscribe(RegionRef<?, ?, S> ref, Flow.Subscriber<? super EntityAnswer<S>> subscriber) {
    Feed<S> feed = new Feed<>(subscriber, executor);
    feed.begin();
    // The shared state can lack a write that this subscriber has just made.
    ref.get(ReadLevel.local(), null)
        .whenComplete((present, error) -> {
          if (error == null) {
            join(ref, feed, present);
          } else {
            feed.ended().completeExceptionally(Failures.cause(error));
          }
        });
  }

  @SuppressWarnings("unchecked") // a key identifies the entity's type
  private <S> void join(RegionRef<?, ?, S> ref, Feed<S> feed, EntityAnswer<S> present) {
    Watch<S> created = new Watch<>(ref, present);
    Watch<S> watch;
    synchronized (this) {
      if (isStopped) {
        feed.ended().complete(Done.getInstance());
        return;
      }
      if (abandoned.size() >= MOST_ABANDONED && !watches.containsKey(ref.key())) {
        feed.ended()
            .completeExceptionally(
                new EntityUnavailableException(
                    "too many subscriptions have just ended on this worker; retry in a few seconds",
                    null));
        return;
      }
      watch = (Watch<S>) watches.computeIfAbsent(ref.key(), _ -> created);
      abandoned.remove(watch);
      watch.advance(present);
      watch.feeds.add(feed);
      feed.offer(watch.latest);
    }
    feed.ended().whenComplete((_, _) -> leave(watch, feed));
    if (watch == created) {
      watch.subscription.start();
    }
  }

  private synchronized void leave(Watch<?> watch, Feed<?> feed) {
    watch.feeds.remove(feed);
    if (watch.feeds.isEmpty() && watches.get(watch.ref.key()) == watch) {
      abandoned.add(watch);
    }
  }

  /** Completes the subscriptions, because the worker is stopping. */
  synchronized void stop() {
    isStopped = true;
    List.copyOf(watches.values()).forEach(watch -> watch.end(null));
  }

  /** The subscribers to one entity. It stays until its poll returns, even without any. */
  private final class Watch<S> implements Subscription.Subscriber {
    private final Subscription subscription = new Subscription(this, NO_PAUSE, AT_ONCE);
    private final RegionRef<?, ?, S> ref;
    private final Set<Feed<S>> feeds = new HashSet<>();
    private EntityAnswer<S> latest;

    Watch(RegionRef<?, ?, S> ref, EntityAnswer<S> first) {
      this.ref = ref;
      this.latest = first;
    }

    void advance(EntityAnswer<S> answer) {
      if (EntityVersion.of(answer).follows(EntityVersion.of(latest))) {
        latest = answer;
        feeds.forEach(feed -> feed.offer(answer));
      }
    }

    @Override
    public CompletionStage<?> poll() {
      EntityVersion known;
      synchronized (RegionChanges.this) {
        known = EntityVersion.of(latest);
      }
      return ref.changeAfter(known).thenAccept(this::polled);
    }

    private void polled(Optional<EntityAnswer<S>> change) {
      synchronized (RegionChanges.this) {
        if (feeds.isEmpty()) {
          end(null);
        } else {
          change.ifPresent(this::advance);
        }
      }
    }

    @Override
    public void failed(Throwable cause, boolean isPastDeadline) {
      synchronized (RegionChanges.this) {
        end(cause);
      }
    }

    void end(@Nullable Throwable error) {
      subscription.close();
      watches.remove(ref.key(), this);
      abandoned.remove(this);
      for (Feed<S> feed : List.copyOf(feeds)) {
        if (error == null) {
          feed.ended().complete(Done.getInstance());
        } else {
          feed.ended().completeExceptionally(error);
        }
      }
    }
  }
}
