package dev.converge.crdt;

import dev.converge.crdt.algebra.Crdt;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The conversion of a chain of operations into one delta, which replicas can exchange instead of
 * the whole value. Thread-safe.
 *
 * <pre>{@code
 * ORSet<String> delta = Deltas.of(cart, it -> it.without("milk").with(phone, "tea"));
 * cart = cart.merge(delta);
 * }</pre>
 */
public final class Deltas {
  /**
   * What the running function has done. Values keep no history, so they retain no memory for it.
   */
  private static final ThreadLocal<@Nullable Lineage> LINEAGE = new ThreadLocal<>();

  /** Spares programs that never record the cost of the thread-local variable. */
  private static volatile boolean isUsed;

  private Deltas() {}

  /**
   * Calls {@code change} once, and returns the delta of all operations that lead from {@code value}
   * to its result. O(delta · log n) in addition to the cost of {@code change}.
   *
   * <p>A result that was computed earlier or on another thread is returned as it is. So is a {@link
   * GCounter}, {@link PNCounter}, {@link BoundedCounter} or {@link LWWRegister}, whose size does
   * not grow with its operations.
   *
   * @param change returns the new value, or a delta
   * @throws IllegalStateException if a change would be lost: a write was made to a value that lacks
   *     an earlier write of the same replica, or a mutator that does not use {@link #whole} was
   *     called on a delta
   */
  public static <V extends Crdt<V>> V of(V value, UnaryOperator<V> change) {
    return recording(lineage -> lineage.deltaOf(value, change));
  }

  /**
   * Records that a mutator of {@code value} has created {@code delta}, a new object, and returns
   * it. A custom type calls this method and {@link #merged} to support {@link #of}.
   */
  public static <V extends Crdt<V>> V mutated(V value, V delta) {
    Lineage lineage = current();
    if (lineage != null) {
      lineage.mutated(value, delta);
    }
    return delta;
  }

  /**
   * Returns {@code value}, or if the running function has created it as a delta, the whole value
   * after that change. A mutator that works on the result can be chained inside {@link #of}, as
   * those of the causal types can.
   */
  public static <V extends Crdt<V>> V whole(V value) {
    Lineage lineage = current();
    return lineage == null ? value : lineage.whole(value);
  }

  /** Records that {@code one.merge(other)} is {@code result}, and returns it. */
  public static <V extends Crdt<V>> V merged(V one, V other, V result) {
    Lineage lineage = current();
    if (lineage != null) {
      lineage.merged(one, other, result);
    }
    return result;
  }

  /** Changes a value inside a map, as {@link #of} does if the map's own change is recorded. */
  static <V extends Crdt<V>> V nested(V value, UnaryOperator<V> change) {
    Lineage lineage = current();
    return lineage == null ? change.apply(value) : lineage.deltaOf(value, change);
  }

  static <T> T recording(Function<Lineage, T> function) {
    if (!isUsed) {
      isUsed = true;
    }
    Lineage outer = LINEAGE.get();
    Lineage lineage = outer == null ? new Lineage() : outer;
    LINEAGE.set(lineage);
    try {
      return function.apply(lineage);
    } finally {
      LINEAGE.set(outer);
    }
  }

  private static @Nullable Lineage current() {
    return isUsed ? LINEAGE.get() : null;
  }
}
