package dev.converge.replica.entity;

import dev.converge.pekko.EntityAnswer;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.EntityUnavailableException;
import dev.converge.replica.partition.PartitionId;
import dev.converge.replica.threads.Scheduler;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Flow;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The route to the entities of one partition, which stays valid when the partition reopens. It
 * moves the partition's subscriptions from one runtime to the next. Thread-safe; nothing blocks.
 */
public final class EntityRoute {
  private final PartitionId partition;
  private final Supplier<EntityRuntime> lookUp;
  private final Duration reopeningLimit;

  /** Concurrent, so that a subscription can end without this object's lock. */
  private final Set<ResumingSubscription<?>> subscriptions = ConcurrentHashMap.newKeySet();

  // Guarded by this.
  private @Nullable EntityRuntime current;
  private long openings;
  private boolean isStopped;

  /**
   * Creates the route to a partition that is not open yet.
   *
   * @param lookUp returns the partition's runtime, or throws an {@link EntityUnavailableException}
   *     that says why there is none
   * @param reopeningLimit how long subscriptions wait for the partition once it has closed
   */
  public EntityRoute(
      PartitionId partition, Supplier<EntityRuntime> lookUp, Duration reopeningLimit) {
    this.partition = partition;
    this.lookUp = lookUp;
    this.reopeningLimit = reopeningLimit;
  }

  /** Returns a reference for one call; throws if the partition is closed. */
  <C, E, S> LocalRef<C, E, S> ref(EntityType<C, E, S> type, String id) {
    return new LocalRef<>(lookUp.get(), partition, type, id);
  }

  /** Subscribes to an entity; the subscription fails at once if the partition is closed. */
  <S> void subscribe(
      EntityType<?, ?, S> type, String id, Flow.Subscriber<? super EntityAnswer<S>> subscriber) {
    Feed<S> feed;
    try {
      feed = new Feed<>(subscriber, lookUp.get().executor());
    } catch (EntityUnavailableException e) {
      Feed<S> refused = new Feed<>(subscriber, Runnable::run);
      refused.ended().completeExceptionally(e);
      refused.begin();
      return;
    }
    ResumingSubscription<S> subscription =
        new ResumingSubscription<>(partition, type, id, feed, reopeningLimit);
    subscriptions.add(subscription);
    feed.ended()
        .whenComplete((_, _) -> {
          subscriptions.remove(subscription);
          subscription.detach();
        });
    feed.begin();
    start(subscription);
  }

  private synchronized void start(ResumingSubscription<?> subscription) {
    EntityRuntime runtime = current;
    if (isStopped) {
      subscription.complete();
    } else if (runtime != null) {
      subscription.attach(runtime);
    } else {
      expireLater();
    }
  }

  /** Resumes the subscriptions in a new runtime. */
  public synchronized void opened(EntityRuntime runtime) {
    current = runtime;
    openings++;
    subscriptions.forEach(subscription -> subscription.attach(runtime));
  }

  /** Suspends the subscriptions; call it before the runtime stops, which would complete them. */
  public synchronized void closed(EntityRuntime runtime) {
    if (current != runtime) {
      return;
    }
    current = null;
    subscriptions.forEach(ResumingSubscription::detach);
    if (!subscriptions.isEmpty()) {
      expireLater();
    }
  }

  /** Completes the subscriptions, because the node is stopping. */
  public synchronized void stop() {
    isStopped = true;
    subscriptions.forEach(ResumingSubscription::complete);
  }

  private void expireLater() {
    long before = openings;
    Scheduler.on(Runnable::run).later(reopeningLimit, () -> expire(before));
  }

  private void expire(long before) {
    // Outside the lock: the partition's host may hold its own while it calls this object.
    try {
      EntityRuntime unused = lookUp.get();
    } catch (EntityUnavailableException e) {
      synchronized (this) {
        if (openings == before) {
          subscriptions.forEach(subscription -> subscription.fail(e));
        }
      }
    }
  }
}
