package dev.converge.crdt.persistent;

import java.util.Iterator;
import java.util.Objects;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.function.Consumer;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/**
 * An immutable hash set whose updates share structure with the original. It has the same structure
 * and costs as {@link PersistentMap}, and uses 10 to 13 bytes per element.
 *
 * <pre>{@code
 * PersistentSet<String> one = PersistentSet.<String>empty().add("a");
 * PersistentSet<String> two = one.add("b");
 * int size = one.size();                                  // 1: as it was
 * }</pre>
 *
 * @param <E> the element type, whose {@code equals} and {@code hashCode} must be stable
 */
public final class PersistentSet<E> implements Iterable<E> {
  private static final int WIDTH = 1;
  private static final PersistentSet<?> EMPTY = new PersistentSet<>(Trie.EMPTY);

  /** See {@link Trie}. */
  private final Object root;

  private PersistentSet(Object root) {
    this.root = root;
  }

  /** Returns the empty set. */
  @SuppressWarnings("unchecked") // It holds no element.
  public static <E> PersistentSet<E> empty() {
    return (PersistentSet<E>) EMPTY;
  }

  /** Returns a set with one element. */
  public static <E> PersistentSet<E> of(E element) {
    return new PersistentSet<>(new Object[] {Objects.requireNonNull(element, "element")});
  }

  /** Returns a set of the given elements. O(n). */
  public static <E> PersistentSet<E> copyOf(Iterable<? extends E> elements) {
    Builder<E> builder = builder();
    elements.forEach(builder::add);
    return builder.build();
  }

  /** Returns a builder: O(n) with little allocation. */
  public static <E> Builder<E> builder() {
    return new Builder<>();
  }

  /** A builder for a set. Not thread-safe, and not reusable after {@link #build}. */
  public static final class Builder<E> {
    private final EntryList entries = new EntryList(WIDTH);

    private Builder() {}

    /** Adds an element. Duplicates are ignored. */
    public Builder<E> add(E element) {
      entries.add(Objects.requireNonNull(element, "element"), element);
      return this;
    }

    /**
     * Builds the set. O(n).
     *
     * @throws IllegalStateException if this method was already called
     */
    public PersistentSet<E> build() {
      Object root = entries.build();
      return root == Trie.EMPTY ? empty() : new PersistentSet<>(root);
    }
  }

  private PersistentSet<E> with(Object changed) {
    return changed == root ? this : new PersistentSet<>(changed);
  }

  /** Returns the number of elements. O(1). */
  public int size() {
    return Trie.size(root, WIDTH);
  }

  /** Returns whether there are no elements. */
  public boolean isEmpty() {
    return root == Trie.EMPTY;
  }

  /** Returns whether {@code element} is in the set. */
  public boolean contains(E element) {
    return Trie.get(root, WIDTH, element) != null;
  }

  /** Returns a set with {@code element} added, or this set if it is already present. */
  public PersistentSet<E> add(E element) {
    return with(Trie.put(root, WIDTH, Objects.requireNonNull(element, "element"), element));
  }

  /** Returns a set without {@code element}, or this set if it is absent. */
  public PersistentSet<E> remove(E element) {
    Object changed = Trie.remove(root, WIDTH, element, Trie.hash(element), 0);
    return changed == Trie.EMPTY ? empty() : with(changed);
  }

  /**
   * Returns the union, or this set if it contains all of {@code other}. The cost is that of {@link
   * PersistentMap#merge}.
   */
  public PersistentSet<E> union(PersistentSet<E> other) {
    if (other.isEmpty()) {
      return this;
    }
    Object merged = new Union(WIDTH, (mine, theirs) -> mine).of(root, other.root, 0);
    return merged == other.root ? other : with(merged);
  }

  /**
   * Calls the matching action for each element that is in only one set. Shared structure is
   * skipped.
   */
  @SuppressWarnings("unchecked") // All elements are E.
  public void forEachDifference(
      PersistentSet<E> other, Consumer<? super E> onlyMine, Consumer<? super E> onlyTheirs) {
    new Differences(
            WIDTH,
            (element, mine, theirs) -> {
              if (theirs == null) {
                onlyMine.accept((E) element);
              } else if (mine == null) {
                onlyTheirs.accept((E) element);
              }
            })
        .between(root, other.root, 0);
  }

  @Override
  @SuppressWarnings("unchecked") // All elements are E.
  public void forEach(Consumer<? super E> action) {
    Trie.forEach(root, WIDTH, (element, same) -> action.accept((E) element));
  }

  /** Returns an iterator over the elements, which does not support removal. */
  @Override
  public Iterator<E> iterator() {
    return new TrieIterator<>(root, WIDTH) {
      @Override
      @SuppressWarnings("unchecked") // All elements are E.
      E item(Object element, Object same) {
        return (E) element;
      }
    };
  }

  public Stream<E> stream() {
    int traits = Spliterator.DISTINCT | Spliterator.IMMUTABLE | Spliterator.NONNULL;
    return StreamSupport.stream(Spliterators.spliterator(iterator(), size(), traits), false);
  }

  @Override
  public boolean equals(@Nullable Object o) {
    return o instanceof PersistentSet<?> other && Trie.equal(root, other.root, WIDTH);
  }

  /** Computes the hash as specified by {@link java.util.Set#hashCode}. O(n). */
  @Override
  public int hashCode() {
    int[] hash = {0};
    forEach(element -> hash[0] += element.hashCode());
    return hash[0];
  }

  /** Formats as {@code [a, b]}, in unspecified order. */
  @Override
  public String toString() {
    StringBuilder text = new StringBuilder("[");
    forEach(e -> text.append(text.length() > 1 ? ", " : "").append(e));
    return text.append(']').toString();
  }
}
