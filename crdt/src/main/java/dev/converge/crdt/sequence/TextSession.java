package dev.converge.crdt.sequence;

import dev.converge.crdt.clock.ReplicaId;
import java.util.OptionalInt;

/**
 * A mutable editor for a {@link Text} that applies local edits and remote deltas in place. Opening
 * a session and obtaining an immutable value both cost O(1); structure shared with values is copied
 * on first write.
 *
 * <p>Not thread-safe. While a session is open, no other writer may use its replica id, because both
 * would generate the same element ids. Positions count code points, as in {@link Text}.
 *
 * <pre>{@code
 * TextSession typing = Text.empty().edit(phone);
 * typing.insert(0, "helo");
 * typing.insert(3, "l");
 * Text delta = typing.takeDelta(); // for the others
 * Text text = typing.value(); // hello
 * }</pre>
 */
public final class TextSession {
  private final Session session;

  TextSession(State state, ReplicaId replica) {
    this.session = new Session(state, State.EMPTY_TEXT, replica);
  }

  /**
   * Inserts {@code text} at {@code index}. O(log n), and usually O(1) for consecutive typing.
   *
   * @throws IndexOutOfBoundsException if {@code index} is negative or greater than {@link #length}
   * @throws IllegalArgumentException if {@code text} contains an unpaired surrogate
   */
  public void insert(int index, String text) {
    session.insert(index, Text.checkedLength(text), text);
  }

  /**
   * Deletes {@code count} code points starting at {@code index}. O(runs deleted · log n).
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
  public void merge(Text other) {
    session.editor.integrate(other.state);
  }

  /** Returns the number of code points. O(1). */
  public int length() {
    return session.editor.tree.visible();
  }

  /** Works like {@link Text#substring}. */
  public String substring(int from, int to) {
    return Text.substring(session.editor, from, to);
  }

  /** Works like {@link Text#anchor}. */
  public Anchor anchor(int index, Anchor.Side stickTo) {
    return Sequences.anchor(session.editor, index, stickTo);
  }

  /** Works like {@link Text#indexOf}. */
  public OptionalInt indexOf(Anchor anchor) {
    return Sequences.indexOf(session.editor, anchor);
  }

  /** Returns the current text as an immutable value. The session remains usable. O(1). */
  public Text value() {
    return new Text(session.editor.state());
  }

  /**
   * Returns one delta for all local edits since the previous call or the start of the session. At
   * most O(edits · log n); consecutive insertions form one run.
   */
  public Text takeDelta() {
    return new Text(session.takeDelta());
  }

  /** Returns the text. O(n). */
  @Override
  public String toString() {
    return substring(0, length());
  }
}
