package dev.converge.node.access;

import dev.converge.node.security.access.User;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Wakes the users who wait for a change in their groups, so that a write costs nothing for the
 * sessions that may not read it. A change of a user's grants counts as one in the user's own group.
 * Thread-safe.
 */
public final class GroupNotifier {
  private static final int SLOTS = 1_024;
  private static final long BETWEEN_POLLS_NANOS = TimeUnit.SECONDS.toNanos(5);

  private final Executor executor;
  private final Map<String, Set<CompletableFuture<Void>>> waiting = new HashMap<>();

  /** The last version that changed a group, by its hash. A collision wakes a user needlessly. */
  private final long[] changedAt = new long[SLOTS];

  private long requestedAt = System.nanoTime() - BETWEEN_POLLS_NANOS;
  private long version;
  private long grantsVersion;
  private long openings;
  private volatile Consumer<GroupChanges> listener = changes -> {};
  private volatile Consumer<GroupChanges> observer = changes -> {};

  /** Runs all that follows an update on {@code executor}, so that the next one does not wait. */
  GroupNotifier(Executor executor) {
    this.executor = executor;
  }

  /** Sets the receiver of the updates in which anybody may have lost access. */
  public void onLoss(Consumer<GroupChanges> receiver) {
    listener = receiver;
  }

  /** Sets the receiver of all updates. It runs on the thread of the update. */
  void onChange(Consumer<GroupChanges> receiver) {
    observer = receiver;
  }

  /** Returns a number for {@link #next}; read it before the index. */
  synchronized long version() {
    requestedAt = System.nanoTime();
    return version;
  }

  /** Returns a number that changes whenever a grant may have changed. */
  synchronized long grantsVersion() {
    return grantsVersion;
  }

  /** Returns how often a file was opened, which may be a new one without earlier departures. */
  public synchronized long openings() {
    return openings;
  }

  synchronized void reopened() {
    openings++;
    grantsVersion++;
  }

  /** Returns whether anybody waits for a change, or is about to. */
  synchronized boolean isAwaited() {
    return !waiting.isEmpty() || System.nanoTime() - requestedAt < BETWEEN_POLLS_NANOS;
  }

  Executor executor() {
    return executor;
  }

  void complete(CompletableFuture<Boolean> waiter) {
    executor.execute(() -> waiter.complete(true));
  }

  void changed(GroupChanges changes) {
    List<String> groups = new ArrayList<>(changes.groups());
    changes.users().forEach(user -> groups.add(User.OWN_GROUP + user));
    List<CompletableFuture<Void>> woken = new ArrayList<>();
    synchronized (this) {
      version++;
      grantsVersion += changes.users().isEmpty() ? 0 : 1;
      for (String group : groups) {
        changedAt[slot(group)] = version;
        woken.addAll(waiting.getOrDefault(group, Set.of()));
      }
    }
    if (!woken.isEmpty()) {
      executor.execute(() -> woken.forEach(waiter -> waiter.complete(null)));
    }
    observer.accept(changes);
    if (!changes.users().isEmpty() || !changes.departed().isEmpty()) {
      executor.execute(() -> listener.accept(changes));
    }
  }

  /** Wakes everybody, after updates were missed. */
  void allChanged() {
    List<CompletableFuture<Void>> woken = new ArrayList<>();
    synchronized (this) {
      version++;
      grantsVersion++;
      Arrays.fill(changedAt, version);
      waiting.values().forEach(woken::addAll);
    }
    executor.execute(() -> woken.forEach(waiter -> waiter.complete(null)));
  }

  private static int slot(String group) {
    return Math.floorMod(group.hashCode(), SLOTS);
  }

  /**
   * Completes when one of these groups changes after a {@link #version}. The caller has to complete
   * it if it stops waiting.
   */
  public CompletableFuture<Void> next(Set<String> groups, long since) {
    CompletableFuture<Void> changed = new CompletableFuture<>();
    synchronized (this) {
      for (String group : groups) {
        if (changedAt[slot(group)] > since) {
          return CompletableFuture.allOf();
        }
      }
      for (String group : groups) {
        waiting.computeIfAbsent(group, first -> new HashSet<>(2)).add(changed);
      }
    }
    changed.thenRun(() -> forget(groups, changed));
    return changed;
  }

  @SuppressWarnings("CollectionUndefinedEquality") // identity is meant
  private synchronized void forget(Set<String> groups, CompletableFuture<Void> waiter) {
    for (String group : groups) {
      waiting.computeIfPresent(
          group, (one, waiters) -> waiters.remove(waiter) && waiters.isEmpty() ? null : waiters);
    }
  }
}
