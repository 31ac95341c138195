package dev.converge.node.access;

import dev.converge.crdt.clock.VersionVector;
import dev.converge.node.changes.ChangeRouter;
import dev.converge.node.security.access.User;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Passes the updates of the indexes of groups to their routers and listeners. A change of a user's
 * grants counts as one in the user's own group. Thread-safe.
 */
public final class GroupNotifier {
  /** The entities of all partitions whose condition values are remembered. */
  private static final int REMEMBERED = 10_000;

  private static final long BETWEEN_POLLS_NANOS = TimeUnit.SECONDS.toNanos(5);

  private final Executor executor;
  private final int partitions;
  private final Map<Integer, ChangeRouter> routers = new ConcurrentHashMap<>();
  private long requestedAt = System.nanoTime() - BETWEEN_POLLS_NANOS;
  private long grantsVersion;
  private long openings;
  private volatile Consumer<GroupChanges> listener = _ -> {};
  private volatile Consumer<GroupChanges> observer = _ -> {};

  /** Runs all that follows an update on {@code executor}, so that the next one does not wait. */
  GroupNotifier(Executor executor) {
    this(executor, 1);
  }

  GroupNotifier(Executor executor, int partitions) {
    this.partitions = partitions;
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

  /** Returns the router of a partition's index. On a worker it gets only signals, and no keys. */
  public ChangeRouter router(int partition) {
    return routers.computeIfAbsent(
        partition, _ -> new ChangeRouter(1 + REMEMBERED / partitions, VersionVector.empty()));
  }

  /** Makes the indexes follow commits closely for a while, since somebody is about to wait. */
  synchronized void expectWaiter() {
    requestedAt = System.nanoTime();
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
    return System.nanoTime() - requestedAt < BETWEEN_POLLS_NANOS
        || routers.values().stream().anyMatch(ChangeRouter::hasSubscriptions);
  }

  Executor executor() {
    return executor;
  }

  void complete(CompletableFuture<Boolean> waiter) {
    executor.execute(() -> waiter.complete(true));
  }

  /** Routes a step of a partition's index, after its commit. */
  void stepped(int partition, GroupStep step, VersionVector upTo) {
    List<Runnable> later = new ArrayList<>();
    step.route(router(partition), upTo, later);
    run(later);
  }

  void changed(GroupChanges changes) {
    if (!changes.users().isEmpty()) {
      synchronized (this) {
        grantsVersion++;
      }
      signal(changes.users().stream().map(user -> User.OWN_GROUP + user).toList());
    }
    observer.accept(changes);
    if (!changes.users().isEmpty() || !changes.departed().isEmpty()) {
      executor.execute(() -> listener.accept(changes));
    }
  }

  /** Wakes everybody, after updates were missed. */
  void allChanged() {
    synchronized (this) {
      grantsVersion++;
    }
    List<Runnable> later = new ArrayList<>();
    routers.values().forEach(router -> router.skipTo(router.upTo(), later));
    run(later);
  }

  /** Wakes the members of some groups. */
  void signal(Collection<String> groups) {
    List<Runnable> later = new ArrayList<>();
    routers.values().forEach(router -> router.signal(groups, later));
    run(later);
  }

  private void run(List<Runnable> later) {
    if (!later.isEmpty()) {
      executor.execute(() -> later.forEach(Runnable::run));
    }
  }
}
