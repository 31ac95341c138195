package dev.converge.node.changes;

import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Collects the changed keys of a selection, so that a device that keeps up finds them without a
 * search. It lapses if the device falls behind, because every commit would pay for it. Thread-safe,
 * by the lock of its {@link RecentChanges}.
 */
public final class Subscription implements Watchers.Watcher {
  /** The most changed keys, and the most events between two requests, before it lapses. */
  static final int MOST_KEYS = 16;

  static final int MOST_EVENTS = 64;

  /**
   * The changes after a position.
   *
   * @param only the position of the event if it is known that there is just one
   */
  public record News(List<String> keys, @Nullable Dot only) {}

  private final RecentChanges recent;
  private final Watchers watchers;
  private final KeySelection want;
  private final List<String> keys = new ArrayList<>(2);

  /** All changes after this position are in {@link #keys}; null while it has lapsed. */
  private @Nullable VersionVector since;

  private @Nullable Dot only;
  private @Nullable CompletableFuture<Void> waiter;
  private int events;
  private boolean isClosed;

  Subscription(RecentChanges recent, Watchers watchers, KeySelection want) {
    this.recent = recent;
    this.watchers = watchers;
    this.want = want;
  }

  /**
   * Forgets the changes up to a position, and starts there if it has lapsed or is further ahead.
   *
   * @return false if the changes after it are unknown or too many
   */
  public boolean follow(VersionVector position) {
    synchronized (recent) {
      if (isClosed || !recent.reaches(position)) {
        return false;
      }
      if (since != null && position.covers(since)) {
        keys.removeIf(key -> !recent.hasChanged(key, position));
      } else {
        KeyPage found = recent.since(position, want, "", MOST_KEYS + 1).orElseThrow();
        if (found.end() != null) {
          return false;
        }
        keys.clear();
        keys.addAll(found.keys());
        only = null;
        watchers.add(this, want);
      }
      since = position;
      events = 0;
      return true;
    }
  }

  /**
   * Returns the changes after the position that it follows, and possibly older ones; null if they
   * are unknown.
   *
   * @param next completes at the next change, in place of the future of an earlier call
   */
  public @Nullable News news(CompletableFuture<Void> next) {
    synchronized (recent) {
      if (since == null || !recent.reaches(since)) {
        return null;
      }
      waiter = next;
      return new News(List.copyOf(keys), keys.isEmpty() ? null : only);
    }
  }

  @Override
  public boolean changed(
      String key, ReplicaId origin, long lsn, List<CompletableFuture<Void>> woken) {
    only = keys.isEmpty() ? new Dot(origin, lsn) : null;
    if (since != null && !keys.contains(key)) {
      keys.add(key);
    }
    if (++events > MOST_EVENTS || keys.size() > MOST_KEYS) {
      since = null;
    }
    wake(woken);
    return since != null;
  }

  @Override
  public void wake(List<CompletableFuture<Void>> woken) {
    if (waiter != null && !waiter.isDone()) {
      woken.add(waiter);
    }
    waiter = null;
  }

  /** Ends the subscription for good. O(keys and prefixes of the selection). */
  public void close() {
    synchronized (recent) {
      isClosed = true;
      since = null;
      watchers.remove(this, want);
    }
  }
}
