package dev.converge.node.changes;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.converge.crdt.clock.VersionVector;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The keys that a {@link ChangeRouter} has found for a session, until its cursor passes them. It
 * lapses if the device falls behind, which bounds its memory and what commits pay for it.
 * Thread-safe, by the lock of its router.
 *
 * <p>Conditions leave out an entity that meets them neither before nor after a change. That is
 * right only if the device holds no state in between. So they apply once the router has passed all
 * that the device had at the {@link #start}, and later states that are ahead need a {@link
 * #recheck}.
 */
public final class Subscription {
  /** The most changed keys, and the most changes between two requests, before it lapses. */
  static final int MOST_KEYS = 64;

  static final int MOST_CHANGES = 256;

  private final ChangeRouter router;
  private final Interest interest;
  private final Runnable signal;
  private final boolean hasConditions;

  /** The position that a cursor must cover to have passed each key. */
  private final Map<String, VersionVector> pending = new HashMap<>(2);

  /** All changes after this position are pending; null while it has lapsed. */
  private @Nullable VersionVector since;

  /** The position from which the conditions can apply; null if they do, or there are none. */
  private @Nullable VersionVector narrowsAt;

  private int changes;
  private boolean isClosed;

  Subscription(ChangeRouter router, Interest interest, Runnable signal) {
    this.router = router;
    this.interest = interest;
    this.signal = signal;
    this.hasConditions = interest.hasConditions();
  }

  Interest interest() {
    return interest;
  }

  public ChangeRouter router() {
    return router;
  }

  /** Returns whether it has not been started, or has lapsed. */
  public boolean isIdle() {
    synchronized (router) {
      return since == null;
    }
  }

  /**
   * Collects the changes from now on, unless it does already.
   *
   * @param seen covers the events of all states that the device may hold
   */
  public void start(VersionVector seen) {
    synchronized (router) {
      if (since == null && !isClosed) {
        since = router.completeFrom();
        changes = 0;
        narrowsAt = hasConditions && !router.upTo().covers(seen) ? seen : null;
        router.routes.put(this, interest.routes(narrowsAt == null));
      }
    }
  }

  /**
   * Returns the keys that have changed between a cursor and this call, and possibly later ones;
   * empty if they are unknown. Forgets those before the cursor.
   */
  public CompletableFuture<Optional<List<String>>> after(VersionVector cursor) {
    return hasConditions
        ? router.decided().thenApply(_ -> take(cursor))
        : completedFuture(take(cursor));
  }

  private Optional<List<String>> take(VersionVector cursor) {
    synchronized (router) {
      VersionVector known = since;
      if (known == null || !cursor.covers(known)) {
        return Optional.empty();
      }
      if (narrowsAt != null && router.upTo().covers(narrowsAt)) {
        narrowsAt = null;
        router.routes.put(this, interest.routes(true));
      }
      for (Iterator<VersionVector> each = pending.values().iterator(); each.hasNext(); ) {
        VersionVector position = each.next();
        if (cursor.covers(position)) {
          known = known.merge(position);
          each.remove();
        }
      }
      since = known;
      changes = 0;
      return Optional.of(List.copyOf(pending.keySet()));
    }
  }

  /** Counts an entity as changed at a position, whatever the conditions say. */
  public void recheck(String key, VersionVector position) {
    if (interest.want().has(key) && !isIdle()) {
      router.whenAt(position, later -> add(key, position, later));
    }
  }

  void add(String key, VersionVector position, List<Runnable> later) {
    if (since == null || !interest.want().has(key)) {
      return;
    }
    pending.merge(key, position, VersionVector::merge);
    if (++changes > MOST_CHANGES || pending.size() > MOST_KEYS) {
      lapse();
    }
    signal(later);
  }

  /** Notes that the changes up to a position are unknown. */
  void skipTo(VersionVector position) {
    since = position;
    pending.clear();
  }

  void signal(List<Runnable> later) {
    later.add(signal);
  }

  private void lapse() {
    since = null;
    pending.clear();
    router.routes.remove(this);
  }

  /** Ends the subscription for good. O(routes). */
  public void close() {
    synchronized (router) {
      isClosed = true;
      lapse();
    }
  }
}
