package dev.converge.node.store.internal.bucket;

import dev.converge.crdt.ORMap;
import dev.converge.crdt.Variant;
import dev.converge.crdt.causal.Causal;
import dev.converge.crdt.causal.DotMap;
import dev.converge.crdt.causal.DotStore;
import dev.converge.crdt.clock.CausalContext;
import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.ReplicaId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The deltas of local writes that have not been sent to peers yet. They are joined by the thread
 * that takes them, not by the writer. Not thread-safe: guarded by its bucket's lock until it is
 * taken.
 */
public final class UnsentDeltas {
  /** The most deltas kept unjoined, since they may go untaken for a long time. */
  private static final int MAX_WAITING = 1_024;

  private final List<ORMap<String, Variant>> deltas = new ArrayList<>(1);
  private long base;

  /** The contexts of deltas whose values a later one has replaced. */
  private CausalContext replaced = CausalContext.empty();

  /** The only value's dot in the last delta; null if that has none or several. */
  private @Nullable Dot lastWritten;

  public boolean isEmpty() {
    return deltas.isEmpty();
  }

  /** Returns the writer's sequence number before the first delta. */
  public long base() {
    return base;
  }

  /**
   * Adds the latest delta. Each write to a busy counter or register replaces the previous one, in
   * which case only their contexts need to be joined.
   *
   * @param next the writer's next dot before this delta
   */
  public void add(ORMap<String, Variant> delta, Dot next) {
    if (deltas.isEmpty()) {
      base = next.sequence() - 1;
    }
    DotStore written = Buckets.store(delta);
    boolean isSingle = written.size() == 1 && written.contains(next);
    if (isSingle && lastWritten != null && Buckets.context(delta).contains(lastWritten)) {
      replaced = replaced.merge(Buckets.context(deltas.remove(deltas.size() - 1)));
    }
    deltas.add(delta);
    lastWritten = isSingle ? next : null;
    if (deltas.size() >= MAX_WAITING) {
      joined();
    }
  }

  /** Puts back an earlier delta that could not be sent. */
  public void addFirst(ORMap<String, Variant> delta, long counted) {
    deltas.add(0, delta);
    base = counted;
  }

  /**
   * Extends the pending deltas' context, if there are any, to all numbers of {@code replica} up to
   * {@code last}.
   */
  public void widen(ReplicaId replica, long last) {
    if (!isEmpty()) {
      ORMap<String, Variant> all = joined();
      deltas.set(0, Buckets.widened(all, Buckets.context(all).withRange(replica, 1, last)));
    }
  }

  /** Returns the join of the deltas, of which there must be at least one. */
  public ORMap<String, Variant> joined() {
    boolean isOne = deltas.size() == 1 && replaced.isEmpty();
    ORMap<String, Variant> all = isOne ? deltas.get(0) : latestOfEachKey();
    if (all == null) {
      all = deltas.get(0);
      for (ORMap<String, Variant> delta : deltas.subList(1, deltas.size())) {
        all = all.merge(delta);
      }
      all = replaced.isEmpty() ? all : all.merge(Buckets.widened(Buckets.EMPTY, replaced));
    }
    replaced = CausalContext.empty();
    lastWritten = null;
    deltas.clear();
    deltas.add(all);
    return all;
  }

  /**
   * Returns the join without merging stores, if each delta writes one dot and at most one for each
   * key survives, as with counters and registers; otherwise null.
   */
  private @Nullable ORMap<String, Variant> latestOfEachKey() {
    Map<String, DotStore> latest = new HashMap<>();
    CausalContext later = replaced;
    Dot[] written = new Dot[1];
    for (int i = deltas.size() - 1; i >= 0; i--) {
      DotMap<String, DotStore> store = Buckets.store(deltas.get(i));
      if (store.size() != 1) {
        return null;
      }
      store.forEachDot(dot -> written[0] = dot);
      if (!later.contains(written[0])) {
        int keys = latest.size();
        store.forEach(latest::put);
        if (latest.size() == keys) {
          return null;
        }
      }
      later = later.merge(Buckets.context(deltas.get(i)));
    }
    return Buckets.TYPE.restoreUnchecked(
        Causal.of(
            DotMap.ofLists(List.copyOf(latest.keySet()), List.copyOf(latest.values())), later));
  }
}
