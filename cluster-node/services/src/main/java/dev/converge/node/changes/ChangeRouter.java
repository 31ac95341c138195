package dev.converge.node.changes;

import dev.converge.crdt.clock.VersionVector;
import dev.converge.node.changes.ConditionValues.Transition;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Hands each changed key of a partition to the {@link Subscription}s that it concerns, so that a
 * write costs nothing for the others. The journal feeds one router, and the index of groups another
 * for the users under access rules. A router only proposes keys; the gateway checks each state.
 *
 * <p>Thread-safe. Methods add wake-ups and reads to a list {@code later}, which the caller runs
 * once it holds no lock.
 */
public final class ChangeRouter {
  /** Beyond this many changes whose states are being read, the next ones ignore conditions. */
  private static final int MOST_UNDECIDED = 512;

  /** Up to this many subscriptions are cheaper to wake than to tell apart by their conditions. */
  static final int FEW = 8;

  private record Awaited(VersionVector position, Consumer<List<Runnable>> action) {}

  final Routes routes = new Routes();
  private final int capacity;
  private final List<Awaited> awaited = new ArrayList<>();
  private @Nullable ConditionValues values;
  private VersionVector upTo;
  private VersionVector listedTo = VersionVector.empty();
  private CompletableFuture<Void> decided = CompletableFuture.allOf();
  private int undecided;

  /** Creates a router that remembers the condition values of up to {@code capacity} entities. */
  public ChangeRouter(int capacity, VersionVector start) {
    this.capacity = capacity;
    this.upTo = start;
  }

  /**
   * Returns a subscription that has not been started. The caller has to close it.
   *
   * @param states the same for all subscriptions
   * @param signal is called, without a lock, whenever the subscriber has to look again
   */
  public synchronized Subscription subscribe(
      Interest interest, StateSource states, Runnable signal) {
    if (values == null) {
      values = new ConditionValues(capacity, states);
    }
    return new Subscription(this, interest, signal);
  }

  /** Returns the position up to which it has been given the changes. */
  public synchronized VersionVector upTo() {
    return upTo;
  }

  public synchronized boolean hasSubscriptions() {
    return !routes.all().isEmpty();
  }

  /**
   * Routes all changes up to a position, in one step, so that nobody sees a part of them.
   *
   * @param changed the groups of each changed entity, by key
   * @param regrouped the groups with further changes, which their members have to list
   */
  public synchronized void advance(
      VersionVector to,
      Map<String, Set<String>> changed,
      Set<String> regrouped,
      List<Runnable> later) {
    VersionVector from = upTo;
    upTo = to;
    regrouped.forEach(group -> routes.inGroup(group).forEach(one -> one.skipTo(to)));
    signal(regrouped, later);
    ConditionValues known = values;
    if (known != null) {
      changed.forEach((key, groups) -> route(key, groups, from, known, later));
    }
    runAwaited(later);
  }

  private void route(
      String key,
      Set<String> groups,
      VersionVector from,
      ConditionValues known,
      List<Runnable> later) {
    VersionVector to = upTo;
    List<Subscription> few = new ArrayList<>();
    List<Subscription> found = new ArrayList<>();
    Set<List<String>> tested = new HashSet<>();
    routes.named(key, groups, found);
    routes.visit(
        key,
        groups,
        (paths, byHash) -> {
          if (paths.isEmpty() || undecided >= MOST_UNDECIDED) {
            byHash.values().forEach(found::addAll);
          } else {
            tested.add(paths);
            addFirst(byHash.values(), few);
          }
        });
    found.forEach(one -> one.add(key, to, later));
    if (few.size() <= FEW) {
      few.forEach(one -> one.add(key, to, later));
      known.forget(key);
      return;
    }
    undecided++;
    CompletableFuture<Void> done =
        known
            .change(key, tested, from, to, later)
            .thenAccept(change -> decide(key, groups, to, change));
    decided = CompletableFuture.allOf(decided, done);
  }

  /** Adds subscriptions to a list until it has more than a few. */
  private static void addFirst(Collection<Set<Subscription>> all, List<Subscription> few) {
    for (Set<Subscription> some : all) {
      for (Subscription one : some) {
        if (few.size() > FEW) {
          return;
        }
        few.add(one);
      }
    }
  }

  private void decide(String key, Set<String> groups, VersionVector at, Transition change) {
    List<Runnable> later = new ArrayList<>();
    synchronized (this) {
      undecided--;
      Set<Subscription> found = new LinkedHashSet<>();
      routes.visit(
          key,
          groups,
          (paths, byHash) -> {
            if (!paths.isEmpty()) {
              change.select(paths, byHash).forEach(found::addAll);
            }
          });
      found.forEach(one -> one.add(key, at, later));
    }
    later.forEach(Runnable::run);
  }

  /** Completes when the changes so far have also reached the subscriptions with conditions. */
  synchronized CompletableFuture<Void> decided() {
    return decided;
  }

  /** Moves to a position before which anything may have changed. */
  public synchronized void skipTo(VersionVector to, List<Runnable> later) {
    upTo = to;
    if (values != null) {
      values.clear();
    }
    requireLists(to);
    routes.all().forEach(one -> one.signal(later));
    runAwaited(later);
  }

  /** Makes all subscribers list their changes up to the next position, but wakes none of them. */
  public synchronized void requireLists(VersionVector next) {
    routes.all().forEach(one -> one.skipTo(next));
    listedTo = next;
  }

  /** Returns the position after which a new subscription gets all changes. */
  VersionVector completeFrom() {
    return upTo.merge(listedTo);
  }

  /** Signals the members of some groups, without giving them keys. */
  public synchronized void signal(Collection<String> groups, List<Runnable> later) {
    groups.forEach(group -> routes.inGroup(group).forEach(one -> one.signal(later)));
  }

  /** Completes when it has reached a position that its journal holds already. */
  public CompletableFuture<Void> reach(VersionVector position) {
    CompletableFuture<Void> reached = new CompletableFuture<>();
    whenAt(position, later -> later.add(() -> reached.complete(null)));
    return reached;
  }

  /** Runs an action under the lock, before anybody can see that a position is reached. */
  void whenAt(VersionVector position, Consumer<List<Runnable>> action) {
    List<Runnable> later = new ArrayList<>();
    synchronized (this) {
      if (upTo.covers(position)) {
        action.accept(later);
      } else {
        awaited.add(new Awaited(position, action));
      }
    }
    later.forEach(Runnable::run);
  }

  private void runAwaited(List<Runnable> later) {
    for (Awaited one : awaited) {
      if (upTo.covers(one.position())) {
        one.action().accept(later);
      }
    }
    awaited.removeIf(one -> upTo.covers(one.position()));
  }
}
