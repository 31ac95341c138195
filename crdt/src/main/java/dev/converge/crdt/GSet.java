package dev.converge.crdt;

import dev.converge.crdt.algebra.Crdt;
import dev.converge.crdt.persistent.PersistentSet;
import java.util.AbstractSet;
import java.util.Collection;
import java.util.Iterator;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A grow-only set. Merging computes the union.
 *
 * <pre>{@code
 * GSet<String> seen = GSet.empty();
 * GSet<String> delta = seen.add("message-1");
 * seen = seen.merge(delta).merge(delta);
 * boolean known = seen.contains("message-1");             // true
 * }</pre>
 *
 * <p>Immutable and thread-safe. The {@code with} methods return the whole value, and mutators
 * return deltas (see {@link Crdt}). Adds, lookups and delta merges cost O(delta · log n). See
 * Shapiro et al., <em>A Comprehensive Study of Convergent and Commutative Replicated Data
 * Types</em> (2011), specification 11.
 *
 * @param <E> the element type, which must be immutable and implement {@code equals} and {@code
 *     hashCode}
 */
public final class GSet<E> implements Crdt<GSet<E>>, Iterable<E> {
  private static final GSet<?> EMPTY = new GSet<>(PersistentSet.empty());

  private final PersistentSet<E> elements;

  private GSet(PersistentSet<E> elements) {
    this.elements = elements;
  }

  /** Returns the empty set. */
  @SuppressWarnings("unchecked") // It holds no element.
  public static <E> GSet<E> empty() {
    return (GSet<E>) EMPTY;
  }

  /** Returns the set of these elements. O(n). */
  public static <E> GSet<E> of(Collection<? extends E> elements) {
    return elements.isEmpty() ? empty() : new GSet<>(PersistentSet.copyOf(elements));
  }

  /** Returns the delta that adds {@code element}. */
  public GSet<E> add(E element) {
    return Deltas.mutated(this, new GSet<>(PersistentSet.<E>empty().add(element)));
  }

  /** Returns the whole set after {@link #add}. */
  public GSet<E> with(E element) {
    return merge(add(element));
  }

  /** Returns the delta that adds these elements. */
  public GSet<E> addAll(Collection<? extends E> added) {
    return Deltas.mutated(this, new GSet<E>(PersistentSet.copyOf(added)));
  }

  /** Returns the whole set after {@link #addAll}. */
  public GSet<E> withAll(Collection<? extends E> added) {
    return merge(addAll(added));
  }

  /** Returns whether {@code element} is in the set. O(log n). */
  public boolean contains(E element) {
    return elements.contains(element);
  }

  /** Returns the number of elements. O(1). */
  public int size() {
    return elements.size();
  }

  /** Returns whether there are no elements. O(1). */
  public boolean isEmpty() {
    return elements.isEmpty();
  }

  /** Returns the elements, unmodifiable and in unspecified order. O(1). */
  public Set<E> elements() {
    return new AbstractSet<>() {
      @Override
      public Iterator<E> iterator() {
        return elements.iterator();
      }

      @Override
      public int size() {
        return elements.size();
      }

      @Override
      @SuppressWarnings("unchecked") // As in any hash set, an object of another class is not found.
      public boolean contains(@Nullable Object o) {
        return o != null && elements.contains((E) o);
      }
    };
  }

  @Override
  public Iterator<E> iterator() {
    return elements().iterator();
  }

  public Stream<E> stream() {
    return elements.stream();
  }

  @Override
  public GSet<E> merge(GSet<E> other) {
    PersistentSet<E> union = elements.union(other.elements);
    return Deltas.merged(this, other, union == elements ? this : new GSet<>(union));
  }

  /** Compares the elements. */
  @Override
  public boolean equals(@Nullable Object o) {
    return o instanceof GSet<?> other && elements.equals(other.elements);
  }

  @Override
  public int hashCode() {
    return elements.hashCode();
  }

  /** Formats the elements as {@code [a, b]}. */
  @Override
  public String toString() {
    return elements.toString();
  }
}
