package dev.converge.crdt;

import dev.converge.crdt.causal.Causal;
import dev.converge.crdt.causal.CausalType;
import dev.converge.crdt.causal.DotMap;
import dev.converge.crdt.causal.DotSet;
import dev.converge.crdt.clock.Dot;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/**
 * An observed-remove (add-wins) set. A removal affects only the adds that it has observed, so a
 * concurrent add of the same element wins.
 *
 * <p>Use it for shopping carts, members or tags. The set keeps no tombstones: it stores its
 * elements, one dot for each concurrent add, and a causal context.
 *
 * <pre>{@code
 * ORSet<String> tags = ORSet.empty();
 * tags = tags.with(phone, "new");
 * ORSet<String> removed = tags.without("new");
 * ORSet<String> addedAgain = tags.with(laptop, "new");
 * boolean in = removed.merge(addedAgain).contains("new"); // true
 * }</pre>
 *
 * <p>Immutable and thread-safe. The {@code with} methods return the whole value, and mutators
 * return deltas (see {@link dev.converge.crdt.algebra.Crdt}). See Bieniusa et al., <em>An Optimized
 * Conflict-free Replicated Set</em> (2012); Almeida, Shoker, Baquero, <em>Delta State Replicated
 * Data Types</em> (2018).
 *
 * @param <E> the element type, which must be immutable and implement {@code equals} and {@code
 *     hashCode}
 */
public final class ORSet<E> extends DottedSet<E, ORSet<E>> {
  private static final CausalType<ORSet<Object>> TYPE =
      CausalType.of("orset", DotMap.<Object, DotSet>none(), ORSet::new, Shapes::checkDotSets);

  private ORSet(Causal<DotMap<E, DotSet>> causal) {
    super(causal);
  }

  /** Returns the empty set, without history. */
  public static <E> ORSet<E> empty() {
    return ORSet.<E>type().empty();
  }

  /** Returns the type descriptor, used to nest sets in a map and to restore one from its state. */
  @SuppressWarnings({"unchecked", "rawtypes"}) // It treats all elements alike.
  public static <E> CausalType<ORSet<E>> type() {
    return (CausalType) TYPE;
  }

  @Override
  ORSet<E> wrap(Causal<DotMap<E, DotSet>> state) {
    return new ORSet<>(state);
  }

  /**
   * Returns the delta that removes the observed adds of {@code element}. The delta is empty if the
   * element is absent. O(log n).
   */
  public ORSet<E> remove(E element) {
    var whole = whole();
    return whole.delta(Causal.remove(whole.causal, element));
  }

  /** Returns the whole set after {@link #remove}. */
  public ORSet<E> without(E element) {
    return merge(remove(element));
  }

  /** Returns a single delta that removes all of {@code elements}. O(elements · log n). */
  public ORSet<E> removeAll(Collection<? extends E> elements) {
    var whole = whole();
    List<Dot> dots = new ArrayList<>();
    for (E element : elements) {
      dots.addAll(whole.dotsOf(element));
    }
    return whole.delta(Causal.delta(DotMap.none(), dots));
  }

  /** Returns the whole set after {@link #removeAll}. */
  public ORSet<E> withoutAll(Collection<? extends E> elements) {
    return merge(removeAll(elements));
  }
}
