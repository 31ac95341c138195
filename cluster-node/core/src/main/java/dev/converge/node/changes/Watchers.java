package dev.converge.node.changes;

import dev.converge.crdt.clock.ReplicaId;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * The watchers of keys and prefixes. A change visits only those that select it. Guarded by its
 * {@link RecentChanges}.
 */
final class Watchers {
  /** Adds the futures that are to complete to {@code woken}, which happens outside the lock. */
  interface Watcher {
    /** Takes an event; returns false if it needs no further ones. */
    boolean changed(String key, ReplicaId origin, long lsn, List<CompletableFuture<Void>> woken);

    /** Is told that any entity may have changed. */
    void wake(List<CompletableFuture<Void>> woken);
  }

  /** Completes at the first change. */
  static final class Once extends CompletableFuture<Void> implements Watcher {
    @Override
    public boolean changed(
        String key, ReplicaId origin, long lsn, List<CompletableFuture<Void>> woken) {
      wake(woken);
      return false;
    }

    @Override
    public void wake(List<CompletableFuture<Void>> woken) {
      woken.add(this);
    }
  }

  private final Map<String, Set<Watcher>> byKey = new HashMap<>();
  private final Map<String, Set<Watcher>> byPrefix = new HashMap<>();

  /** The lengths that prefixes have had, so that a change looks up few parts of its key. */
  private final BitSet lengths = new BitSet();

  void add(Watcher watcher, KeySelection want) {
    for (String key : want.keys()) {
      byKey.computeIfAbsent(key, first -> new HashSet<>(2)).add(watcher);
    }
    for (String prefix : want.prefixes()) {
      byPrefix.computeIfAbsent(prefix, first -> new HashSet<>(2)).add(watcher);
      lengths.set(prefix.length());
    }
  }

  void remove(Watcher watcher, KeySelection want) {
    want.keys().forEach(key -> remove(byKey, key, watcher));
    want.prefixes().forEach(prefix -> remove(byPrefix, prefix, watcher));
  }

  private static void remove(Map<String, Set<Watcher>> from, String name, Watcher watcher) {
    from.computeIfPresent(name, (same, all) -> all.remove(watcher) && all.isEmpty() ? null : all);
  }

  void changed(String key, ReplicaId origin, long lsn, List<CompletableFuture<Void>> woken) {
    notify(byKey, key, key, origin, lsn, woken);
    for (int i = lengths.previousSetBit(key.length()); i > 0; i = lengths.previousSetBit(i - 1)) {
      notify(byPrefix, key.substring(0, i), key, origin, lsn, woken);
    }
  }

  private static void notify(
      Map<String, Set<Watcher>> in,
      String name,
      String key,
      ReplicaId origin,
      long lsn,
      List<CompletableFuture<Void>> woken) {
    Set<Watcher> all = in.get(name);
    if (all == null) {
      return;
    }
    for (Iterator<Watcher> each = all.iterator(); each.hasNext(); ) {
      if (!each.next().changed(key, origin, lsn, woken)) {
        each.remove();
      }
    }
    if (all.isEmpty()) {
      in.remove(name);
    }
  }

  void wakeAll(List<CompletableFuture<Void>> woken) {
    byKey.values().forEach(all -> all.forEach(watcher -> watcher.wake(woken)));
    byPrefix.values().forEach(all -> all.forEach(watcher -> watcher.wake(woken)));
  }
}
