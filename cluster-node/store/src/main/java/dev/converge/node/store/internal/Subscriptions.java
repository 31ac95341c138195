package dev.converge.node.store.internal;

import dev.converge.node.store.DistributedData;
import dev.converge.node.store.Entry;
import dev.converge.replica.logging.Loggers;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The subscriptions to changes. A change only marks its key, and the value is read when the
 * listener runs. A slow listener therefore sees fewer changes but always the last one, and its
 * backlog is bounded by the number of keys. Thread-safe.
 */
public final class Subscriptions {
  private static final Logger LOG = Loggers.of(Subscriptions.class);

  private final Executor executor;
  private final Map<String, Set<Subscriber>> byKey = new ConcurrentHashMap<>();
  private final Map<Subscriber, String> byPrefix = new ConcurrentHashMap<>();
  private volatile boolean over;

  public Subscriptions(Executor executor) {
    this.executor = executor;
  }

  /** Subscribes to one key, and reports its current content. */
  public DistributedData.Subscription toKey(
      String key,
      Function<String, Optional<Entry>> read,
      Consumer<DistributedData.Change> listener) {
    Subscriber subscriber = new Subscriber(read, listener, one -> leave(key, one));
    // Atomic, because the set is removed from the map with its last subscriber.
    byKey.compute(
        key,
        (_, others) -> {
          Set<Subscriber> all = others == null ? ConcurrentHashMap.newKeySet() : others;
          all.add(subscriber);
          return all;
        });
    return begun(subscriber, List.of(key), null);
  }

  private void leave(String key, Subscriber subscriber) {
    byKey.computeIfPresent(
        key,
        (_, present) -> {
          present.remove(subscriber);
          return present.isEmpty() ? null : present;
        });
  }

  private Subscriber begun(
      Subscriber subscriber, Collection<String> keys, @Nullable Runnable then) {
    subscriber.mark(keys, then);
    if (over) {
      subscriber.close();
    }
    return subscriber;
  }

  /**
   * Subscribes to all keys with a prefix, and reports the current content of those in {@code
   * present}.
   *
   * @param onListed called afterwards with their number
   */
  public DistributedData.Subscription toPrefix(
      String prefix,
      Function<String, Optional<Entry>> read,
      Iterable<Entry> present,
      Consumer<DistributedData.Change> listener,
      IntConsumer onListed) {
    Subscriber subscriber = new Subscriber(read, listener, byPrefix::remove);
    byPrefix.put(subscriber, prefix);
    Set<String> keys = new LinkedHashSet<>();
    present.forEach(entry -> keys.add(entry.key()));
    return begun(subscriber, keys, () -> onListed.accept(keys.size()));
  }

  /** Marks {@code key} as changed for its subscribers. */
  void changed(String key) {
    // No shortcut by isEmpty(): a concurrent map counts an entry only after it has become visible.
    byKey.getOrDefault(key, Set.of()).forEach(subscriber -> subscriber.mark(key));
    byPrefix.forEach((subscriber, prefix) -> {
      if (key.startsWith(prefix)) {
        subscriber.mark(key);
      }
    });
  }

  /** Ends all subscriptions. */
  public void close() {
    over = true;
    byKey.values().forEach(all -> all.forEach(Subscriber::close));
    byPrefix.keySet().forEach(Subscriber::close);
  }

  private final class Subscriber implements Runnable, DistributedData.Subscription {
    private final Function<String, Optional<Entry>> read;
    private final Consumer<DistributedData.Change> listener;
    private final Consumer<Subscriber> leave;
    private final CompletableFuture<Void> ended = new CompletableFuture<>();

    /** The keys to report. Guarded by this. */
    private Set<String> marked = new LinkedHashSet<>();

    /** The action to run once the pending keys are delivered. Guarded by this. */
    private @Nullable Runnable afterwards;

    /** True if a delivery is running or scheduled. Guarded by this. */
    private boolean scheduled;

    Subscriber(
        Function<String, Optional<Entry>> read,
        Consumer<DistributedData.Change> listener,
        Consumer<Subscriber> leave) {
      this.read = read;
      this.listener = listener;
      this.leave = leave;
    }

    @Override
    public void close() {
      leave.accept(this);
      ended.complete(null);
    }

    @Override
    public CompletionStage<Void> ended() {
      return ended.minimalCompletionStage();
    }

    void mark(String key) {
      mark(List.of(key), null);
    }

    void mark(Collection<String> keys, @Nullable Runnable then) {
      synchronized (this) {
        marked.addAll(keys);
        afterwards = then == null ? afterwards : then;
        if (scheduled) {
          return;
        }
        scheduled = true;
      }
      executor.execute(this);
    }

    @Override
    public void run() {
      while (true) {
        Set<String> keys;
        Runnable then;
        synchronized (this) {
          keys = marked;
          then = afterwards;
          marked = new LinkedHashSet<>();
          afterwards = null;
          if ((keys.isEmpty() && then == null) || ended.isDone()) {
            scheduled = false;
            return;
          }
        }
        for (String key : keys) {
          call(() -> listener.accept(new DistributedData.Change(key, read.apply(key))), key);
        }
        if (then != null) {
          call(then, "the end of the initial keys");
        }
      }
    }

    /** Calls a listener, which stays subscribed whatever it throws. */
    private void call(Runnable listening, String to) {
      if (!ended.isDone()) {
        try {
          listening.run();
        } catch (Throwable e) {
          LOG.error("A change listener failed at '{}'.", to, e);
        }
      }
    }
  }
}
