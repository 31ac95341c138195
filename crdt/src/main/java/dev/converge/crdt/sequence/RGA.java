package dev.converge.crdt.sequence;

import dev.converge.crdt.Deltas;
import dev.converge.crdt.algebra.Crdt;
import dev.converge.crdt.binary.CrdtCodec;
import dev.converge.crdt.binary.ElementCodec;
import dev.converge.crdt.clock.ReplicaId;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/**
 * A replicated growable array: an ordered list in which replicas independently insert and delete at
 * any position. The merged list contains every inserted element that no replica has deleted.
 *
 * <p><b>Order.</b> Each element records the two neighbours between which it was inserted.
 * Concurrent insertions at the same position are ordered by FugueMax (Weidner, Kleppmann, <em>The
 * Art of the Fugue: Minimizing Interleaving in Collaborative Text Editing</em>, 2023/2025), which
 * is proven to be maximally non-interleaving: a run that one replica types, forwards or backwards,
 * stays contiguous. The original RGA of Roh et al. (2011), which gives this class its name,
 * interleaves runs that are typed backwards.
 *
 * <p><b>Tombstones.</b> Deleting an element discards its content immediately. Its id and position
 * remain, because existing or future elements may refer to it as a neighbour. Tombstones are stored
 * as runs: elements that were inserted and deleted consecutively form one record of about 60 bytes,
 * or about 10 when encoded. Their size therefore depends on the number of runs ever inserted,
 * including splits caused by edits within them, and not on the number of deleted or visible
 * elements. Tombstones are never removed, even after all replicas have received the deletion,
 * because they determine the order of later insertions. To reclaim the space, create a new list
 * from the content.
 *
 * <p><b>Out-of-order deltas.</b> An element whose neighbours have not arrived is {@linkplain
 * #pending pending}, as is the deletion of an element that has not arrived. Both are part of the
 * state, so merging remains a join.
 *
 * <p><b>Cost.</b> With {@code n} runs, reading, inserting, deleting and merging a delta of {@code
 * d} runs cost O(d · log n) in time and allocation. Immutable and thread-safe. The {@code with}
 * methods return the whole value, and mutators return deltas (see {@link Crdt}). For many
 * consecutive edits, use a {@linkplain #edit session}, which edits in place.
 *
 * <pre>{@code
 * RGA<String> list = RGA.empty();
 * list = list.withAllInserted(phone, 0, List.of("milk", "eggs"));
 * RGA<String> onLaptop = list.withInserted(laptop, 1, "bread");
 * list = list.withDeleted(0, 1);
 * List<String> both = list.merge(onLaptop).elements(); // [bread, eggs]
 * }</pre>
 *
 * @param <E> the element type, which must be immutable and implement {@code equals} and {@code
 *     hashCode}. Elements must not be null
 */
public final class RGA<E> implements Crdt<RGA<E>>, Iterable<E> {
  private static final RGA<?> EMPTY = new RGA<>(State.EMPTY_LIST);

  final State state;

  RGA(State state) {
    this.state = state;
  }

  /** Returns the empty list, without history. */
  @SuppressWarnings("unchecked") // It holds no element.
  public static <E> RGA<E> empty() {
    return (RGA<E>) EMPTY;
  }

  /**
   * Returns the binary codec, using {@code elements} for the elements; equal lists have identical
   * encodings.
   */
  public static <E> CrdtCodec<RGA<E>> codec(ElementCodec<E> elements) {
    return new RGACodec<>(elements);
  }

  /**
   * Builds a list from the result of {@link #parts} or from decoded parts. O(n log n).
   *
   * @throws IllegalArgumentException if an id is duplicated, the content of a run does not match
   *     its length, or a pending deletion refers to an element that is present
   */
  public static <E> RGA<E> of(SequenceParts<List<E>> parts) {
    return new RGA<>(PartsOf.<E>list().put(parts));
  }

  /**
   * Returns the delta that inserts {@code element} before the one at {@code index}. O(log n).
   *
   * @throws IndexOutOfBoundsException if {@code index} is negative or greater than {@link #size}
   */
  public RGA<E> insert(ReplicaId replica, int index, E element) {
    return insertAll(replica, index, List.of(element));
  }

  /** Returns the whole list after {@link #insert}. */
  public RGA<E> withInserted(ReplicaId replica, int index, E element) {
    return merge(insert(replica, index, element));
  }

  /**
   * Returns the delta that inserts {@code elements} consecutively at {@code index}. O(log n + m)
   * for {@code m} elements.
   *
   * @throws IndexOutOfBoundsException if {@code index} is negative or greater than {@link #size}
   */
  public RGA<E> insertAll(ReplicaId replica, int index, Collection<? extends E> elements) {
    Object[] content = contentOf(elements);
    return Deltas.mutated(
        this,
        new RGA<>(
            Sequences.insert(state, State.EMPTY_LIST, replica, index, content.length, content)));
  }

  /** Returns the whole list after {@link #insertAll}. */
  public RGA<E> withAllInserted(ReplicaId replica, int index, Collection<? extends E> elements) {
    return merge(insertAll(replica, index, elements));
  }

  static Object[] contentOf(Collection<?> elements) {
    // Another copy: a collection may return an array that it keeps.
    Object[] content = Arrays.copyOf(elements.toArray(), elements.size(), Object[].class);
    for (Object element : content) {
      Objects.requireNonNull(element, "list elements must not be null");
    }
    return content;
  }

  /**
   * Returns the delta that deletes {@code count} elements starting at {@code index}. Elements
   * inserted concurrently within the range are kept. O(log n + runs deleted).
   *
   * @throws IndexOutOfBoundsException if the range is out of bounds
   */
  public RGA<E> delete(int index, int count) {
    return Deltas.mutated(this, new RGA<>(Sequences.delete(state, State.EMPTY_LIST, index, count)));
  }

  /** Returns the whole list after {@link #delete}. */
  public RGA<E> withDeleted(int index, int count) {
    return merge(delete(index, count));
  }

  /** Returns a session that edits on behalf of {@code replica}, starting from this list. O(1). */
  public RGASession<E> edit(ReplicaId replica) {
    return new RGASession<>(state, replica);
  }

  /**
   * Returns the element at {@code index}. O(log n).
   *
   * @throws IndexOutOfBoundsException if {@code index} is out of bounds
   */
  @SuppressWarnings("unchecked") // Only elements come in.
  public E get(int index) {
    return (E) ((Object[]) Sequences.contentAt(state, index))[0];
  }

  /** Returns the number of elements. O(1). */
  public int size() {
    return state.visible;
  }

  /** Returns whether there are no elements. O(1). */
  public boolean isEmpty() {
    return state.visible == 0;
  }

  /** Returns the elements in order: an unmodifiable view, O(1); its {@code get} is O(log n). */
  public List<E> elements() {
    return new AbstractList<>() {
      @Override
      public E get(int index) {
        return RGA.this.get(index);
      }

      @Override
      public int size() {
        return state.visible;
      }

      @Override
      public Iterator<E> iterator() {
        return RGA.this.iterator();
      }
    };
  }

  /**
   * Returns the elements from {@code from} to {@code to} (exclusive). O(log n + blocks between).
   */
  public List<E> subList(int from, int to) {
    return subList(new Editor(state), from, to);
  }

  @SuppressWarnings("unchecked") // Only elements come in.
  static <E> List<E> subList(Editor editor, int from, int to) {
    List<E> elements = new ArrayList<>(Math.max(0, to - from));
    editor.forEachContent(
        from, to - from, content -> elements.addAll((List<E>) Arrays.asList((Object[]) content)));
    return elements;
  }

  /** Returns the elements in order. */
  @Override
  public Iterator<E> iterator() {
    BlockIterator blocks = new BlockIterator(state);
    return new Iterator<>() {
      private Object[] content = {};
      private int at;

      @Override
      public boolean hasNext() {
        while (at == content.length && blocks.hasNext()) {
          if (blocks.next().content instanceof Object[] visible) {
            content = visible;
            at = 0;
          }
        }
        return at < content.length;
      }

      @Override
      @SuppressWarnings("unchecked") // Only elements come in.
      public E next() {
        if (!hasNext()) {
          throw new NoSuchElementException();
        }
        return (E) content[at++];
      }
    };
  }

  /** Returns the elements in order. */
  public Stream<E> stream() {
    return StreamSupport.stream(spliterator(), false);
  }

  /**
   * Returns an anchor at {@code index} that is attached to the preceding element if {@code stickTo}
   * is {@link Anchor.Side#BEFORE}, and otherwise to the following one. O(log n).
   *
   * @throws IndexOutOfBoundsException if {@code index} is negative or greater than {@link #size}
   */
  public Anchor anchor(int index, Anchor.Side stickTo) {
    return Sequences.anchor(new Editor(state), index, stickTo);
  }

  /**
   * Returns the current index of {@code anchor}; empty if its element is not in the list yet. O(log
   * n).
   */
  public OptionalInt indexOf(Anchor anchor) {
    return Sequences.indexOf(new Editor(state), anchor);
  }

  /** Returns the complete state, for custom encodings. O(n). */
  public SequenceParts<List<E>> parts() {
    return PartsOf.<E>list().of(state);
  }

  /** Returns the changes that stay invisible until other deltas arrive. O(pending · log n). */
  public Pending pending() {
    return Pending.of(state);
  }

  /**
   * {@inheritDoc}
   *
   * <p>O(d · log n) for a delta of {@code d} runs. Structure that the two states share is skipped.
   *
   * @throws dev.converge.crdt.causal.DotConflictException if the same id identifies two different
   *     elements
   */
  @Override
  public RGA<E> merge(RGA<E> other) {
    State merged = state.merge(other.state);
    return Deltas.merged(
        this, other, merged == state ? this : merged == other.state ? other : new RGA<>(merged));
  }

  /** Compares elements, deletions and pending deltas, which determine the visible content. O(n). */
  @Override
  public boolean equals(@Nullable Object o) {
    return o instanceof RGA<?> other && Comparison.equal(state, other.state);
  }

  @Override
  public int hashCode() {
    return Comparison.hash(state);
  }

  /** Formats the elements as {@code [a, b]}. O(n). */
  @Override
  public String toString() {
    return elements().toString();
  }
}
