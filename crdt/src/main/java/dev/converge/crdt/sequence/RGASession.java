package dev.converge.crdt.sequence;

import dev.converge.crdt.clock.ReplicaId;
import java.util.Collection;
import java.util.List;
import java.util.OptionalInt;

/**
 * A mutable editor for an {@link RGA} that applies local edits and remote deltas in place. Opening
 * a session and obtaining an immutable value both cost O(1); structure shared with values is copied
 * on first write.
 *
 * <p>Not thread-safe. While a session is open, no other writer may use its replica id, because both
 * would generate the same element ids.
 *
 * <pre>{@code
 * RGASession<String> session = RGA.<String>empty().edit(phone);
 * session.insertAll(0, List.of("milk", "eggs"));
 * session.delete(0, 1);
 * RGA<String> delta = session.takeDelta(); // for the others
 * RGA<String> list = session.value(); // [eggs]
 * }</pre>
 *
 * @param <E> the element type, which must be immutable and implement {@code equals} and {@code
 *     hashCode}. Elements must not be null
 */
public final class RGASession<E> {
  private final Session session;

  RGASession(State state, ReplicaId replica) {
    this.session = new Session(state, State.EMPTY_LIST, replica);
  }

  /**
   * Inserts {@code element} before the one at {@code index}. O(log n).
   *
   * @throws IndexOutOfBoundsException if {@code index} is negative or greater than {@link #size}
   */
  public void insert(int index, E element) {
    insertAll(index, List.of(element));
  }

  /**
   * Inserts {@code elements} consecutively at {@code index}. O(log n + m) for {@code m} elements.
   *
   * @throws IndexOutOfBoundsException if {@code index} is negative or greater than {@link #size}
   */
  public void insertAll(int index, Collection<? extends E> elements) {
    Object[] content = RGA.contentOf(elements);
    session.insert(index, content.length, content);
  }

  /**
   * Deletes {@code count} elements starting at {@code index}. O(runs deleted · log n).
   *
   * @throws IndexOutOfBoundsException if the range is out of bounds
   */
  public void delete(int index, int count) {
    session.delete(index, count);
  }

  /**
   * Merges a remote delta or state. O(d · log n) for a delta of {@code d} runs.
   *
   * @throws dev.converge.crdt.causal.DotConflictException if the same id identifies two different
   *     elements. The merge may then be partial, so continue from a {@link #value} obtained before
   *     the call
   */
  public void merge(RGA<E> other) {
    session.editor.integrate(other.state);
  }

  /** Returns the number of elements. O(1). */
  public int size() {
    return session.editor.tree.visible();
  }

  /** Works like {@link RGA#subList}. */
  public List<E> subList(int from, int to) {
    return RGA.subList(session.editor, from, to);
  }

  /** Works like {@link RGA#anchor}. */
  public Anchor anchor(int index, Anchor.Side stickTo) {
    return Sequences.anchor(session.editor, index, stickTo);
  }

  /** Works like {@link RGA#indexOf}. */
  public OptionalInt indexOf(Anchor anchor) {
    return Sequences.indexOf(session.editor, anchor);
  }

  /** Returns the current list as an immutable value. The session remains usable. O(1). */
  public RGA<E> value() {
    return new RGA<>(session.editor.state());
  }

  /**
   * Returns one delta for all local edits since the previous call or the start of the session. At
   * most O(edits · log n); consecutive insertions form one run.
   */
  public RGA<E> takeDelta() {
    return new RGA<>(session.takeDelta());
  }

  /** Formats the elements as {@code [a, b]}. O(n). */
  @Override
  public String toString() {
    return subList(0, size()).toString();
  }
}
