package dev.converge.crdt;

import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Detects chained mutators, such as {@code set.add(replica, "a").add(replica, "b")}. A mutator
 * returns a delta, so the second one works on an incomplete state, and its result loses or repeats
 * changes. Covers the causal types of this package, except for sequences. Thread-safe.
 *
 * <pre>{@code
 * ORSet<String> delta = ChainCheck.run(() -> set.remove("n"));
 * }</pre>
 */
public final class ChainCheck {
  /** The deltas that the running function has created. */
  private static final ThreadLocal<Set<Object>> DELTAS = new ThreadLocal<>();

  /** Spares programs that never check the cost of the thread-local variable. */
  private static volatile boolean isUsed;

  private ChainCheck() {}

  /**
   * Runs a function on this thread, and returns its result.
   *
   * @throws IllegalStateException if it calls a mutator on the result of another
   */
  public static <T> T run(Supplier<T> function) {
    if (!isUsed) {
      isUsed = true;
    }
    Set<Object> outer = DELTAS.get();
    DELTAS.set(Collections.newSetFromMap(new IdentityHashMap<>(2)));
    try {
      return function.get();
    } finally {
      DELTAS.set(outer);
    }
  }

  static void mutated(Object value, Object delta) {
    Set<Object> deltas = isUsed ? DELTAS.get() : null;
    if (deltas == null) {
      return;
    }
    if (deltas.contains(value)) {
      throw new IllegalStateException(
          "mutators of "
              + value.getClass().getSimpleName()
              + " cannot be chained, because each returns only a delta; merge that into the value"
              + " before the next one, as Replicator.inOrder does");
    }
    deltas.add(delta);
  }

  static void merged(Object one, Object other, Object result) {
    Set<Object> deltas = isUsed ? DELTAS.get() : null;
    if (deltas != null && deltas.contains(one) && deltas.contains(other)) {
      deltas.add(result);
    }
  }
}
