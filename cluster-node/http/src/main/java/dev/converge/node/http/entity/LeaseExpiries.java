package dev.converge.node.http.entity;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import dev.converge.node.entity.HostedType;
import dev.converge.node.entity.LeaseType;
import dev.converge.pekko.EntityAnswer;
import dev.converge.replica.threads.Daemon;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Flow;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A subscription to a lease that repeats the state when it expires, for which there is no event. A
 * slow subscriber gets only the newest state.
 */
public final class LeaseExpiries<S> implements Flow.Subscriber<EntityAnswer<S>>, Flow.Subscription {
  /** Guards the fields of all subscriptions. No step blocks, as states are rendered later. */
  private static final Executor THREAD = Daemon.pool("converge-lease-streams", 1);

  /** The node's clock can jump, so it is read again after this time. */
  private static final long MAX_WAIT_MILLIS = 1_000;

  private final EntityHost host;
  private Flow.@Nullable Subscriber<? super EntityAnswer<S>> subscriber;
  private volatile Flow.@Nullable Subscription source;
  private @Nullable EntityAnswer<S> unsent;
  private CompletableFuture<Boolean> alarm = new CompletableFuture<>();
  private long demand;

  private LeaseExpiries(EntityHost host, Flow.Subscriber<? super EntityAnswer<S>> subscriber) {
    this.host = host;
    this.subscriber = subscriber;
  }

  /** Returns the changes of an entity, with the expiries if it is a lease. */
  public static <S> Flow.Publisher<EntityAnswer<S>> addTo(
      Flow.Publisher<EntityAnswer<S>> changes, HostedType<?, ?, S> type, EntityHost host) {
    return LeaseType.TYPE.equals(type.type())
        ? subscriber -> changes.subscribe(new LeaseExpiries<>(host, subscriber))
        : changes;
  }

  @Override
  public void onSubscribe(Flow.Subscription subscription) {
    source = subscription;
    THREAD.execute(() -> {
      if (subscriber != null) {
        subscriber.onSubscribe(this);
      }
    });
    subscription.request(Long.MAX_VALUE);
  }

  @Override
  public void onNext(EntityAnswer<S> answer) {
    THREAD.execute(() -> {
      alarm.cancel(false);
      awaitExpiry(answer);
      offer(answer);
    });
  }

  /** Returns false if the lease is not held. */
  private boolean awaitExpiry(EntityAnswer<S> answer) {
    LeaseType.State lease = (LeaseType.State) answer.state();
    long now = host.trustedMillis();
    if (subscriber == null || !lease.isHeldAt(now)) {
      return false;
    }
    CompletableFuture<Boolean> due = new CompletableFuture<>();
    alarm = due;
    due.completeOnTimeout(true, Math.min(MAX_WAIT_MILLIS, lease.expiresAt() - now), MILLISECONDS)
        .thenRunAsync(
            () -> {
              if (alarm == due && !awaitExpiry(answer)) {
                offer(answer);
              }
            },
            THREAD);
    return true;
  }

  private void offer(@Nullable EntityAnswer<S> answer) {
    unsent = answer;
    if (answer != null && demand > 0 && subscriber != null) {
      unsent = null;
      demand--;
      subscriber.onNext(answer);
    }
  }

  @Override
  public void request(long count) {
    THREAD.execute(() -> {
      demand += Math.min(count, Long.MAX_VALUE - demand);
      offer(unsent);
    });
  }

  @Override
  public void onError(Throwable error) {
    end(last -> last.onError(error));
  }

  @Override
  public void onComplete() {
    end(Flow.Subscriber::onComplete);
  }

  @Override
  public void cancel() {
    end(_ -> {});
    Objects.requireNonNull(source).cancel();
  }

  private void end(Consumer<Flow.Subscriber<?>> signal) {
    THREAD.execute(() -> {
      Flow.Subscriber<?> last = subscriber;
      subscriber = null;
      alarm.cancel(false);
      if (last != null) {
        signal.accept(last);
      }
    });
  }
}
