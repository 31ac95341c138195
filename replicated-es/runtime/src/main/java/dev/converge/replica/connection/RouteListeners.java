package dev.converge.replica.connection;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import java.util.function.Supplier;

/** The listeners for peers whose route has changed. Thread-safe. */
final class RouteListeners {
  private record Entry(int partition, Consumer<String> listener) {}

  /** Locked to add one and to bring a line up, so that each hears of a connection exactly once. */
  private final List<Entry> entries = new CopyOnWriteArrayList<>();

  /**
   * Adds a listener, and calls it with the peers that are connected already.
   *
   * @param partition the partition whose routes matter, or {@link ChannelNumbers#NODE}
   */
  void add(int partition, Consumer<String> listener, Supplier<List<String>> connected) {
    List<String> up;
    synchronized (entries) {
      entries.add(new Entry(partition, listener));
      up = connected.get();
    }
    // Peers call a node as soon as it listens, and its parts may begin later.
    up.forEach(listener);
  }

  void remove(Consumer<String> listener) {
    entries.removeIf(entry -> entry.listener().equals(listener));
  }

  /** Runs a change that affects all routes to a peer, and calls the listeners. */
  void change(String peer, Runnable change) {
    List<Entry> earlier;
    synchronized (entries) {
      change.run();
      earlier = List.copyOf(entries);
    }
    earlier.forEach(entry -> entry.listener().accept(peer));
  }

  /** Calls the listeners of some partitions, after their routes have changed. */
  void signal(String peer, IntPredicate isAffected) {
    for (Entry entry : entries) {
      if (isAffected.test(entry.partition())) {
        entry.listener().accept(peer);
      }
    }
  }
}
