package dev.converge.node.http.rules;

import static java.util.Objects.requireNonNull;

import dev.converge.node.security.access.Principal;
import dev.converge.pekko.EntityAnswer;
import dev.converge.pekko.EntityRef;
import dev.converge.pekko.EntityType;
import dev.converge.replica.threads.Failures;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A user's subscription to an entity. Each state is checked before it is passed on, and a slow
 * subscriber skips to the newest. The last state is checked again when the user's groups or an
 * ancestor change, so that the subscription also ends if the entity stays unchanged. Thread-safe.
 */
final class ReadableChanges<S> implements Flow.Subscription {
  private final Readers readers;
  private final Principal who;
  private final EntityType<?, ?, S> type;
  private final String id;
  private final Flow.Subscriber<? super EntityAnswer<S>> subscriber;

  /** Cancels each source of changes. */
  private final List<Runnable> cancellations = new ArrayList<>();

  /** The subscriptions to the ancestors that the last check has read, by key. */
  private final Map<String, Upstream<Object>> ancestors = new HashMap<>();

  private @Nullable EntityAnswer<S> newest;
  private boolean isUnsent;
  private boolean isInDoubt;
  private long demand;

  /** Passes on the end of the entity's changes, once no check is in flight. */
  private @Nullable Runnable ending;

  private boolean isChecking;
  private boolean isOver;

  ReadableChanges(
      Readers readers,
      Principal who,
      EntityType<?, ?, S> type,
      String id,
      Flow.Subscriber<? super EntityAnswer<S>> subscriber) {
    this.readers = readers;
    this.who = who;
    this.type = type;
    this.id = id;
    this.subscriber = subscriber;
  }

  void start(EntityRef<?, ?, S> ref) {
    subscriber.onSubscribe(this);
    try {
      onCancel(readers.watch(who, this::checkAgain));
      onCancel(() -> follow(List.of()));
      Upstream<EntityAnswer<S>> own = new Upstream<>(this::changed);
      onCancel(own::cancel);
      ref.changes().subscribe(own);
    } catch (RuntimeException e) {
      end(() -> subscriber.onError(e));
    }
  }

  @Override
  public void request(long count) {
    if (count < 1) {
      end(() -> subscriber.onError(new IllegalArgumentException("demand must be positive")));
      return;
    }
    synchronized (this) {
      demand = demand + count < 0 ? Long.MAX_VALUE : demand + count;
    }
    step();
  }

  @Override
  public void cancel() {
    List<Runnable> open;
    synchronized (this) {
      isOver = true;
      open = List.copyOf(cancellations);
      cancellations.clear();
    }
    open.forEach(Runnable::run);
  }

  private void checkAgain() {
    synchronized (this) {
      isInDoubt = true;
    }
    step();
  }

  private void changed(EntityAnswer<S> answer) {
    synchronized (this) {
      newest = answer;
      isUnsent = true;
    }
    step();
  }

  private void end(Runnable signal) {
    synchronized (this) {
      ending = ending == null ? signal : ending;
    }
    step();
  }

  private void step() {
    next().run();
  }

  /** Decides under the lock what is then done without it. */
  private synchronized Runnable next() {
    if (isOver || isChecking) {
      return () -> {};
    }
    Runnable signal = ending;
    if (signal != null) {
      isOver = true;
      return () -> {
        cancel();
        signal.run();
      };
    }
    EntityAnswer<S> answer = newest;
    boolean sends = isUnsent && demand > 0;
    if (answer == null || !(sends || isInDoubt)) {
      return () -> {};
    }
    isChecking = true;
    isInDoubt = false;
    if (sends) {
      isUnsent = false;
      demand--;
    }
    return () -> check(answer, sends);
  }

  private void check(EntityAnswer<S> answer, boolean sends) {
    CompletableFuture.completedFuture(answer)
        .thenCompose(state -> readers.require(who, type, state))
        .thenAccept(chain -> {
          follow(chain.ancestors());
          if (sends) {
            subscriber.onNext(answer);
          }
        })
        .whenComplete((_, error) -> {
          if (error != null) {
            end(() -> subscriber.onError(Failures.cause(error)));
          }
          synchronized (this) {
            isChecking = false;
          }
          step();
        });
  }

  /** A new subscription starts with the present state, so no change after the check is missed. */
  private void follow(List<String> keys) {
    List<Runnable> steps = new ArrayList<>();
    synchronized (this) {
      for (String key : List.copyOf(ancestors.keySet())) {
        if (!keys.contains(key)) {
          steps.add(requireNonNull(ancestors.remove(key))::cancel);
        }
      }
      for (String key : keys) {
        if (!isOver && !ancestors.containsKey(key)) {
          Upstream<Object> changes = new Upstream<>(_ -> checkAgain());
          ancestors.put(key, changes);
          steps.add(() -> readers.ancestor(key).changes().subscribe(changes));
        }
      }
    }
    steps.forEach(Runnable::run);
  }

  private void failed(Throwable error) {
    readers
        .<Void>fail(who, type, id, error)
        .whenComplete((_, visible) -> subscriber.onError(Failures.cause(visible)));
  }

  private void onCancel(Runnable cancellation) {
    synchronized (this) {
      if (!isOver) {
        cancellations.add(cancellation);
        return;
      }
    }
    cancellation.run();
  }

  private final class Upstream<T> implements Flow.Subscriber<T> {
    private final Consumer<T> receiver;
    private final CompletableFuture<Boolean> cancelled = new CompletableFuture<>();

    Upstream(Consumer<T> receiver) {
      this.receiver = receiver;
    }

    void cancel() {
      cancelled.complete(true);
    }

    @Override
    public void onSubscribe(Flow.Subscription subscription) {
      cancelled.thenRun(subscription::cancel);
      subscription.request(Long.MAX_VALUE);
    }

    @Override
    public void onNext(T item) {
      receiver.accept(item);
    }

    @Override
    public void onError(Throwable error) {
      if (!cancelled.isDone()) {
        end(() -> failed(error));
      }
    }

    @Override
    public void onComplete() {
      if (!cancelled.isDone()) {
        end(subscriber::onComplete);
      }
    }
  }
}
