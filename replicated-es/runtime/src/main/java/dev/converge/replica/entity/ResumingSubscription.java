package dev.converge.replica.entity;

import dev.converge.pekko.EntityAnswer;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.ReadLevel;
import dev.converge.pekko.SessionToken;
import dev.converge.replica.partition.PartitionId;
import dev.converge.replica.threads.Failures;
import java.time.Duration;
import java.util.concurrent.Flow;
import org.apache.pekko.Done;
import org.jspecify.annotations.Nullable;

/**
 * A subscription to an entity that continues in the next runtime of its partition. The subscriber's
 * own {@link Feed} keeps its demand and drops a state that it already has. Thread-safe.
 */
final class ResumingSubscription<S> {
  private final PartitionId partition;
  private final EntityType<?, ?, S> type;
  private final String id;
  private final Feed<S> feed;
  private final Duration catchUpLimit;

  // Guarded by this.
  private @Nullable Source source;
  private SessionToken seen = SessionToken.EMPTY;

  ResumingSubscription(
      PartitionId partition,
      EntityType<?, ?, S> type,
      String id,
      Feed<S> feed,
      Duration catchUpLimit) {
    this.partition = partition;
    this.type = type;
    this.id = id;
    this.feed = feed;
    this.catchUpLimit = catchUpLimit;
  }

  /** Follows the entity in {@code runtime}, and no longer in an earlier one. */
  void attach(EntityRuntime runtime) {
    Source next = new Source();
    Feed<S> changes = new Feed<>(next, Runnable::run);
    changes.begin();
    SessionToken token;
    synchronized (this) {
      if (feed.ended().isDone()) {
        return;
      }
      detach();
      source = next;
      token = seen;
    }
    Runnable subscribe = () -> runtime.give(type.key(id), new EntityMsg.Subscribe(changes));
    if (token.equals(SessionToken.EMPTY) && runtime.log().missingData() == null) {
      subscribe.run();
      return;
    }
    // A partition that reopens with a new database must not take the subscriber back in time.
    new LocalRef<>(runtime, partition, type, id)
        .get(ReadLevel.session(token), catchUpLimit)
        .whenComplete((_, error) -> {
          if (error == null) {
            subscribe.run();
          } else {
            next.onError(Failures.cause(error));
          }
        });
  }

  /** Stops following the entity, without telling the subscriber. */
  synchronized void detach() {
    Source old = source;
    source = null;
    if (old != null) {
      old.cancel();
    }
  }

  void complete() {
    feed.ended().complete(Done.getInstance());
  }

  void fail(Throwable error) {
    feed.ended().completeExceptionally(LocalRef.withNodeName(error, partition, type.key(id)));
  }

  /** The subscription in one runtime. Its signals count only while it is the current one. */
  private final class Source implements Flow.Subscriber<EntityAnswer<S>> {
    private volatile Flow.@Nullable Subscription subscription;

    void cancel() {
      Flow.Subscription begun = subscription;
      if (begun != null) {
        begun.cancel();
      }
    }

    @Override
    public void onSubscribe(Flow.Subscription begun) {
      subscription = begun;
      begun.request(Long.MAX_VALUE);
    }

    @Override
    public void onNext(EntityAnswer<S> response) {
      ifCurrent(() -> {
        seen = response.token();
        feed.offer(response);
      });
    }

    @Override
    public void onError(Throwable error) {
      ifCurrent(() -> fail(error));
    }

    @Override
    public void onComplete() {
      ifCurrent(() -> complete());
    }

    private void ifCurrent(Runnable signal) {
      synchronized (ResumingSubscription.this) {
        if (source == this) {
          signal.run();
        }
      }
    }
  }
}
