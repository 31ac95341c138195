package dev.converge.crdt;

import java.util.function.Supplier;

/**
 * Detects chained mutators, such as {@code set.add(replica, "a").add(replica, "b")}. A mutator
 * returns a delta, so the second one works on an incomplete state, and its result loses or repeats
 * changes. Covers the causal types of this package, except for sequences. {@link Deltas#of} checks
 * more, and also computes the delta of a valid chain. Thread-safe.
 *
 * <pre>{@code
 * ORSet<String> delta = ChainCheck.run(() -> set.remove("n"));
 * }</pre>
 */
public final class ChainCheck {
  private ChainCheck() {}

  /**
   * Runs a function on this thread, and returns its result.
   *
   * @throws IllegalStateException if it calls a mutator on the result of another
   */
  public static <T> T run(Supplier<T> function) {
    return Deltas.recording(lineage -> {
      lineage.lastChained = null;
      T result = function.get();
      if (lineage.lastChained != null) {
        throw Lineage.chained(lineage.lastChained);
      }
      return result;
    });
  }
}
