package dev.converge.crdt;

import dev.converge.crdt.causal.Causal;
import dev.converge.crdt.causal.DotFun;
import dev.converge.crdt.causal.DotMap;
import dev.converge.crdt.clock.CausalContext;
import dev.converge.crdt.clock.Dot;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/** Elements with the last writes about each: adds, and removals that have to be remembered. */
abstract class RecordedSet<E, W, V extends RecordedSet<E, W, V>>
    extends CausalValue<V, DotMap<E, DotFun<W>>> implements Iterable<E> {
  /** The number of present elements; -1 until first computed. A race only computes it twice. */
  private int size = -1;

  RecordedSet(Causal<DotMap<E, DotFun<W>>> causal) {
    super(causal);
  }

  /** Returns whether an element with these writes is in the set. */
  abstract boolean isPresent(DotFun<W> writes);

  /** Returns whether the element is absent because of a removal that {@code stable} covers. */
  abstract boolean isGoneForGood(DotFun<W> writes, CausalContext stable);

  /**
   * Returns the delta that discards the removal records covered by {@code stable}, together with
   * the older adds that they hide. The visible elements do not change. O(n).
   *
   * <p>The caller must ensure that {@code stable} contains a dot only if every replica has received
   * it, <em>and</em> all writes that any replica made before receiving it have been merged into
   * this set. To meet this precondition, merge the full state of every other replica whose writes
   * may still arrive, and intersect their contexts:
   *
   * <pre>{@code
   * mine = mine.merge(fromLaptop).merge(fromTablet);
   * VersionVector stable = fromLaptop.causal().context().vector()
   *     .meet(fromTablet.causal().context().vector());
   * mine = mine.merge(mine.forget(CausalContext.of(stable)));
   * }</pre>
   *
   * <p>If a removal is forgotten too early, replicas still converge, but a delayed add that should
   * have lost to the removal becomes visible.
   */
  public final V forget(CausalContext stable) {
    var whole = whole();
    List<Dot> forgotten = new ArrayList<>();
    for (Map.Entry<E, DotFun<W>> e : whole.store()) {
      if (isGoneForGood(e.getValue(), stable)) {
        e.getValue().forEachDot(forgotten::add);
      }
    }
    return whole.delta(Causal.delta(DotMap.none(), forgotten));
  }

  /** Returns the whole set after {@link #forget}. */
  public final V withoutRemovalRecords(CausalContext stable) {
    return merge(forget(stable));
  }

  /**
   * Returns the number of removed elements still remembered, which {@link #forget} can reduce. O(n)
   * for the first call on a value, then O(1).
   */
  public final int removalRecords() {
    return store().keyCount() - size();
  }

  /** Returns whether {@code element} is in the set. O(log n). */
  public final boolean contains(E element) {
    DotFun<W> writes = store().get(element);
    return writes != null && isPresent(writes);
  }

  /** Returns the number of elements. O(n) for the first call on a value, then O(1). */
  public final int size() {
    if (size < 0) {
      int present = 0;
      for (Map.Entry<E, DotFun<W>> e : store()) {
        present += isPresent(e.getValue()) ? 1 : 0;
      }
      size = present;
    }
    return size;
  }

  /** Returns whether there are no elements. O(n) for the first call on a value, then O(1). */
  public final boolean isEmpty() {
    return size() == 0;
  }

  /**
   * Returns an unmodifiable view of the elements, in unspecified order. Creating it costs the same
   * as {@link #size()}.
   */
  public final Set<E> elements() {
    return Views.keys(this::present, size(), this::contains);
  }

  private Iterator<Map.Entry<E, DotFun<W>>> present() {
    return StreamSupport.stream(store().spliterator(), false)
        .filter(e -> isPresent(e.getValue()))
        .iterator();
  }

  @Override
  public final Iterator<E> iterator() {
    return elements().iterator();
  }

  public final Stream<E> stream() {
    return elements().stream();
  }

  /** Formats the elements as {@code [a, b]}. */
  @Override
  public final String toString() {
    return elements().toString();
  }
}
