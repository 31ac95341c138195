package dev.converge.edge.client.internal.threads;

import dev.converge.edge.client.core.News;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** The application's listeners. Thread-safe. */
public final class Listeners {
  private final List<Consumer<News>> listeners = new CopyOnWriteArrayList<>();
  private final Callbacks callbacks;

  public Listeners(Callbacks callbacks) {
    this.callbacks = callbacks;
  }

  public Runnable add(Consumer<News> listener) {
    listeners.add(listener);
    return () -> listeners.remove(listener);
  }

  /**
   * Runs {@code refresh} now and after relevant events. Events that queue up cause a single run.
   */
  public Runnable watch(Predicate<News> isRelevant, Runnable refresh) {
    AtomicBoolean isDue = new AtomicBoolean(true);
    AtomicBoolean isStopped = new AtomicBoolean();
    Runnable once =
        () -> {
          isDue.set(false);
          if (!isStopped.get()) {
            refresh.run();
          }
        };
    Runnable remove =
        add(news -> {
          if (isRelevant.test(news) && !isDue.getAndSet(true)) {
            callbacks.run(once);
          }
        });
    callbacks.run(once);
    return () -> {
      isStopped.set(true);
      remove.run();
    };
  }

  public boolean isEmpty() {
    return listeners.isEmpty();
  }

  public void publish(News news) {
    callbacks.run(
        () -> listeners.forEach(listener -> callbacks.guard(() -> listener.accept(news))));
  }
}
