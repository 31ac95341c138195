package dev.converge.crdt.sequence;

import dev.converge.crdt.Deltas;
import dev.converge.crdt.algebra.Crdt;
import dev.converge.crdt.binary.CrdtCodec;
import dev.converge.crdt.clock.ReplicaId;
import java.util.OptionalInt;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Collaborative text that replicas edit independently. The merged text contains every inserted
 * character that no replica has deleted.
 *
 * <p><b>Positions count Unicode code points</b>, not {@code char}s, so edits and merges never split
 * a surrogate pair. Within the Basic Multilingual Plane the two are the same; otherwise convert
 * with {@link String#codePointCount} and {@link String#offsetByCodePoints}. Unpaired surrogates are
 * rejected.
 *
 * <p>See {@link RGA} for ordering, tombstones, pending deltas and costs. Immutable and thread-safe.
 * The {@code with} methods return the whole value, and mutators return deltas (see {@link Crdt}).
 * For many edits or merges, use a {@linkplain #edit session}.
 *
 * <pre>{@code
 * Text text = Text.empty();
 * text = text.withInserted(phone, 0, "hello");
 *
 * TextSession session = text.edit(phone);
 * session.insert(5, ", world");
 * session.delete(0, 1);
 * session.insert(0, "H");
 * Text delta = session.takeDelta();       // for the others
 * text = session.value();                 // for here
 * }</pre>
 */
public final class Text implements Crdt<Text> {
  private static final Text EMPTY = new Text(State.EMPTY_TEXT);

  final State state;

  Text(State state) {
    this.state = state;
  }

  /** Returns the empty text, without history. */
  public static Text empty() {
    return EMPTY;
  }

  /** Returns the binary codec. Equal texts have identical encodings. */
  public static CrdtCodec<Text> codec() {
    return TextCodec.INSTANCE;
  }

  /**
   * Builds a text from the result of {@link #parts} or from decoded parts. O(n log n).
   *
   * @throws IllegalArgumentException if an id is duplicated, the content of a run does not match
   *     its length or has an unpaired surrogate, or a pending deletion refers to an element that is
   *     present
   */
  public static Text of(SequenceParts<String> parts) {
    return new Text(PartsOf.TEXT.put(parts));
  }

  /**
   * Returns the delta that inserts {@code inserted} before the code point at {@code index}. O(log n
   * + m) for {@code m} code points.
   *
   * @throws IndexOutOfBoundsException if {@code index} is negative or greater than {@link #length}
   * @throws IllegalArgumentException if {@code inserted} contains an unpaired surrogate
   */
  public Text insert(ReplicaId replica, int index, String inserted) {
    return Deltas.mutated(
        this,
        new Text(
            Sequences.insert(
                state, State.EMPTY_TEXT, replica, index, checkedLength(inserted), inserted)));
  }

  /** Returns the whole text after {@link #insert}. */
  public Text withInserted(ReplicaId replica, int index, String inserted) {
    return merge(insert(replica, index, inserted));
  }

  /**
   * Returns the delta that deletes {@code count} code points starting at {@code index}. Text
   * inserted concurrently within the range is kept. O(log n + runs deleted).
   *
   * @throws IndexOutOfBoundsException if the range is out of bounds
   */
  public Text delete(int index, int count) {
    return Deltas.mutated(this, new Text(Sequences.delete(state, State.EMPTY_TEXT, index, count)));
  }

  /** Returns the whole text after {@link #delete}. */
  public Text withDeleted(int index, int count) {
    return merge(delete(index, count));
  }

  /** Returns a session that edits on behalf of {@code replica}, starting from this text. O(1). */
  public TextSession edit(ReplicaId replica) {
    return new TextSession(state, replica);
  }

  /** Returns the number of code points. O(1). */
  public int length() {
    return state.visible;
  }

  /** Returns whether the text is empty. O(1). */
  public boolean isEmpty() {
    return state.visible == 0;
  }

  /**
   * Returns the code point at {@code index}. O(log n).
   *
   * @throws IndexOutOfBoundsException if {@code index} is out of bounds
   */
  public int codePointAt(int index) {
    return ((String) Sequences.contentAt(state, index)).codePointAt(0);
  }

  /**
   * Returns the code points from {@code from} to {@code to} (exclusive). O(log n + blocks in the
   * range).
   *
   * @throws IndexOutOfBoundsException if the range is out of bounds
   */
  public String substring(int from, int to) {
    return substring(new Editor(state), from, to);
  }

  static String substring(Editor editor, int from, int to) {
    StringBuilder text = new StringBuilder(Math.max(0, to - from));
    editor.forEachContent(from, to - from, content -> text.append((String) content));
    return text.toString();
  }

  /** Returns the code points, in order. O(n). */
  public IntStream codePoints() {
    return toString().codePoints();
  }

  /**
   * Returns an anchor at {@code index} that is attached to the preceding code point if {@code
   * stickTo} is {@link Anchor.Side#BEFORE}, and otherwise to the following one. O(log n).
   *
   * @throws IndexOutOfBoundsException if {@code index} is negative or greater than {@link #length}
   */
  public Anchor anchor(int index, Anchor.Side stickTo) {
    return Sequences.anchor(new Editor(state), index, stickTo);
  }

  /**
   * Returns the current index of {@code anchor}; empty if its element is not in the text yet. O(log
   * n).
   */
  public OptionalInt indexOf(Anchor anchor) {
    return Sequences.indexOf(new Editor(state), anchor);
  }

  /** Returns the complete state, for custom encodings. O(n). */
  public SequenceParts<String> parts() {
    return PartsOf.TEXT.of(state);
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
  public Text merge(Text other) {
    State merged = state.merge(other.state);
    return Deltas.merged(
        this, other, merged == state ? this : merged == other.state ? other : new Text(merged));
  }

  /** Compares elements, deletions and pending deltas, which determine the visible content. O(n). */
  @Override
  public boolean equals(@Nullable Object o) {
    return o instanceof Text other && Comparison.equal(state, other.state);
  }

  @Override
  public int hashCode() {
    return Comparison.hash(state);
  }

  /** Returns the text. O(n). */
  @Override
  public String toString() {
    return substring(0, length());
  }

  /** Checks that the text is well-formed and returns its length in code points. */
  static int checkedLength(String text) {
    int length = 0;
    for (int i = 0; i < text.length(); i++, length++) {
      char c = text.charAt(i);
      if (Character.isSurrogate(c)) {
        if (!Character.isHighSurrogate(c)
            || i + 1 == text.length()
            || !Character.isLowSurrogate(text.charAt(i + 1))) {
          throw new IllegalArgumentException(
              "unpaired surrogate at char " + i + "; insert complete code points");
        }
        i++;
      }
    }
    return length;
  }
}
