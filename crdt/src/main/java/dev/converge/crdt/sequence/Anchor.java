package dev.converge.crdt.sequence;

import dev.converge.crdt.clock.Dot;
import java.util.Optional;

/**
 * A stable position between two elements, for cursors, selections and comments. An anchor is
 * attached to one side of an element and follows it through edits. If the element is deleted, the
 * anchor stays at its former position.
 *
 * <p>Content inserted at the position follows an anchor that is {@link Side#AFTER} an element, and
 * precedes one that is {@link Side#BEFORE} an element. {@link #START} and {@link #END} are attached
 * to the ends of the list. Use {@link #toString} and {@link #parse} to store or transmit an anchor.
 *
 * <p>Immutable and thread-safe. {@link Text} and {@link RGA} create and resolve anchors.
 *
 * <pre>{@code
 * Text text = Text.empty().insert(phone, 0, "hello");
 * Anchor cursor = text.anchor(5, Anchor.Side.BEFORE);
 * text = text.withInserted(laptop, 0, "> ");
 * int at = text.indexOf(cursor).orElseThrow(); // 7
 * }</pre>
 *
 * @param element the id of the element; empty for either end of the list
 * @param side the side of the element, or of the whole list if {@code element} is empty
 */
public record Anchor(Optional<Dot> element, Side side) {
  /** The beginning of the list. */
  public static final Anchor START = new Anchor(Optional.empty(), Side.BEFORE);

  /** The end of the list. */
  public static final Anchor END = new Anchor(Optional.empty(), Side.AFTER);

  /** A side of an element. */
  public enum Side {
    /** The gap between the element and its predecessor. */
    BEFORE,
    /** The gap between the element and its successor. */
    AFTER
  }

  /** Returns the anchor before the element with this id. */
  public static Anchor before(Dot element) {
    return new Anchor(Optional.of(element), Side.BEFORE);
  }

  /** Returns the anchor after the element with this id. */
  public static Anchor after(Dot element) {
    return new Anchor(Optional.of(element), Side.AFTER);
  }

  /**
   * Formats as {@code <node-1:7} (before that element), {@code >node-1:7} (after it), {@code <}
   * (start) or {@code >} (end).
   */
  @Override
  public String toString() {
    return (side == Side.BEFORE ? "<" : ">") + element.map(Dot::toString).orElse("");
  }

  /**
   * Parses the format of {@link #toString}.
   *
   * @throws IllegalArgumentException if the string is not a valid anchor
   */
  public static Anchor parse(String text) {
    if (!text.startsWith("<") && !text.startsWith(">")) {
      throw new IllegalArgumentException(
          "not an anchor: '" + text + "'; an anchor starts with '<' or '>'");
    }
    Side side = text.charAt(0) == '<' ? Side.BEFORE : Side.AFTER;
    return new Anchor(
        text.length() == 1 ? Optional.empty() : Optional.of(Dot.parse(text.substring(1))), side);
  }
}
