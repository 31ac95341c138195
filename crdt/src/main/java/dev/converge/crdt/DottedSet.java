package dev.converge.crdt;

import dev.converge.crdt.causal.Causal;
import dev.converge.crdt.causal.DotMap;
import dev.converge.crdt.causal.DotSet;
import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.ReplicaId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** Elements that are in a set as long as a dot of theirs is alive. */
abstract class DottedSet<E, V extends DottedSet<E, V>> extends CausalValue<V, DotMap<E, DotSet>>
    implements Iterable<E> {
  DottedSet(Causal<DotMap<E, DotSet>> causal) {
    super(causal);
  }

  final List<Dot> dotsOf(E element) {
    DotSet dots = store().get(element);
    return dots == null ? List.of() : dots.dots();
  }

  /**
   * Returns the delta that adds {@code element}, on behalf of {@code replica}. Adding an element
   * that is already present makes it survive concurrent removals. O(log n).
   */
  public final V add(ReplicaId replica, E element) {
    var whole = whole();
    Dot dot = whole.causal.next(replica);
    return whole.delta(Causal.put(whole.causal, element, DotSet.of(dot), dot));
  }

  /** Returns the whole set after {@link #add}. */
  public final V with(ReplicaId replica, E element) {
    return merge(add(replica, element));
  }

  /**
   * Returns a single delta that adds all of {@code elements}, on behalf of {@code replica}.
   * O(elements · log n).
   */
  public final V addAll(ReplicaId replica, Collection<? extends E> elements) {
    var whole = whole();
    long sequence = whole.causal.next(replica).sequence();
    Map<E, DotSet> added = new LinkedHashMap<>();
    List<Dot> replaced = new ArrayList<>();
    for (E element : elements) {
      if (!added.containsKey(element)) {
        added.put(element, DotSet.of(new Dot(replica, sequence++)));
        replaced.addAll(whole.dotsOf(element));
      }
    }
    return whole.delta(Causal.delta(DotMap.of(added), replaced));
  }

  /** Returns the whole set after {@link #addAll}. */
  public final V withAll(ReplicaId replica, Collection<? extends E> elements) {
    return merge(addAll(replica, elements));
  }

  /** Returns whether {@code element} is in the set. O(log n). */
  public final boolean contains(E element) {
    return store().containsKey(element);
  }

  /** Returns the number of elements. O(1). */
  public final int size() {
    return store().keyCount();
  }

  /** Returns whether there are no elements. O(1). */
  public final boolean isEmpty() {
    return store().isEmpty();
  }

  /** Returns the elements, unmodifiable and in unspecified order. O(1). */
  public final Set<E> elements() {
    return Views.keys(store(), store().keyCount(), store()::containsKey);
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
