package dev.converge.crdt.sequence;

import dev.converge.crdt.clock.Dot;
import java.util.Collections;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The part of a state that stays invisible until other deltas arrive: insertions whose neighbours
 * are missing, and deletions of missing elements.
 *
 * <p>Most of a standalone delta is pending. If changes remain pending in a replica's state, a delta
 * was lost; request it again, or request the full state.
 *
 * <pre>{@code
 * Text hello = Text.empty().insert(phone, 0, "hello");
 * Text more = hello.insert(laptop, 5, "!");
 * long waiting = Text.empty().merge(more).pending().elements(); // 1: the "!"
 * boolean all = more.merge(hello).pending().isEmpty(); // true
 * }</pre>
 *
 * @param elements the number of pending elements
 * @param deletions the number of missing elements that are known to be deleted
 * @param missing the neighbours that pending elements depend on and that have not arrived
 */
public record Pending(long elements, long deletions, SortedSet<Dot> missing) {
  /** Makes the set unmodifiable. */
  public Pending {
    missing = Collections.unmodifiableSortedSet(new TreeSet<>(missing));
  }

  /** Returns whether nothing is pending. */
  public boolean isEmpty() {
    return elements == 0 && deletions == 0;
  }

  /** Collects the pending part of {@code state}. O(pending · log n). */
  static Pending of(State state) {
    long[] counts = new long[2];
    TreeSet<Dot> missing = new TreeSet<>();
    Editor editor = new Editor(state);
    for (Writer writer : state.writers) {
      LongMap.forEach(writer.orphans, (from, to) -> counts[1] += to - from);
      LongMap.forEach(
          writer.pending,
          (start, block) -> {
            counts[0] += block.length;
            if (block.leftReplica != null && !editor.knows(block.leftReplica, block.left)) {
              missing.add(Dot.of(block.leftReplica, block.left));
            }
            if (block.rightReplica != null && !editor.knows(block.rightReplica, block.right)) {
              missing.add(Dot.of(block.rightReplica, block.right));
            }
          });
    }
    return new Pending(counts[0], counts[1], missing);
  }
}
