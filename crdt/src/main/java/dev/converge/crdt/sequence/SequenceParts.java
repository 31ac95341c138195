package dev.converge.crdt.sequence;

import dev.converge.crdt.clock.Dot;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The complete state of a sequence, for custom encodings: its elements in runs, and its pending
 * deletions. {@link Text#parts} and {@link RGA#parts} decompose a value; {@link Text#of} and {@link
 * RGA#of} validate the parts and rebuild it. The list order is not stored, because it can be
 * derived from the parts.
 *
 * <pre>{@code
 * Text text = Text.empty().insert(phone, 0, "hello");
 * SequenceParts<String> parts = text.parts();
 * String typed = parts.runs().get(0).content();   // hello
 * Text again = Text.of(parts);                    // equals text
 * }</pre>
 *
 * <p>The parts of a value are sorted by replica and sequence number, and each run is maximal, so
 * equal values have equal parts. When building parts, you may split runs and list them in any
 * order.
 *
 * @param runs the elements, including pending ones; each id appears only once
 * @param deletions the deletions of elements that have not arrived yet
 * @param <C> the content of a run: {@code String} or {@code List<E>}
 */
public record SequenceParts<C>(List<Run<C>> runs, List<Deletion> deletions) {
  public SequenceParts {
    runs = List.copyOf(runs);
    deletions = List.copyOf(deletions);
  }

  /**
   * Elements with consecutive ids from one replica. The left neighbour of each element is its
   * predecessor in the run, and all elements have the same right neighbour.
   *
   * @param first the id of the first element
   * @param length the number of elements, at least 1
   * @param after the left neighbour of the first element at the time of insertion, or null
   * @param before the right neighbour of all elements, or null
   * @param content exactly {@code length} elements or code points, or null if all are deleted
   * @param <C> {@code String} or {@code List<E>}
   */
  public record Run<C>(
      Dot first, int length, @Nullable Dot after, @Nullable Dot before, @Nullable C content) {
    /**
     * Checks the length.
     *
     * @throws IllegalArgumentException if the length is less than 1 or the sequence numbers
     *     overflow
     */
    public Run {
      checkRange(first, length);
    }

    Block toBlock(@Nullable Object held) {
      return new Block(
          first.replica(),
          first.sequence(),
          length,
          after == null ? null : after.replica(),
          after == null ? 0 : after.sequence(),
          before == null ? null : before.replica(),
          before == null ? 0 : before.sequence(),
          held);
    }
  }

  /**
   * A range of consecutive ids from one replica.
   *
   * @param first the first id
   * @param length the number of ids, at least 1
   */
  public record Deletion(Dot first, long length) {
    /**
     * Checks the length.
     *
     * @throws IllegalArgumentException if the length is less than 1 or the sequence numbers
     *     overflow
     */
    public Deletion {
      checkRange(first, length);
    }
  }

  private static void checkRange(Dot first, long length) {
    Objects.requireNonNull(first, "first");
    if (length < 1 || first.sequence() > Long.MAX_VALUE - length) {
      throw new IllegalArgumentException(
          "invalid range of "
              + length
              + " ids from "
              + first
              + ": the length must be at least 1 and must not overflow the sequence number");
    }
  }
}
