package dev.converge.node.store;

import dev.converge.crdt.Deltas;
import dev.converge.crdt.causal.CausalCrdt;
import dev.converge.crdt.clock.ReplicaId;
import java.util.function.UnaryOperator;

/** The call of an update's function, which every entry point of the store shares. */
public final class CheckedUpdate {
  private CheckedUpdate() {}

  /**
   * Returns the delta of {@code change}. O(delta · log n).
   *
   * @throws IllegalStateException if merging it would not apply all of the change
   */
  public static <V extends CausalCrdt<V>> V deltaOf(
      String key, V value, ReplicaId writer, UnaryOperator<V> change) {
    V delta = Deltas.of(value, change);
    // Deltas cannot judge what was computed outside the function, or a dot of an earlier process
    // run, which only peers may have seen.
    long next = value.causal().next(writer).sequence();
    delta
        .causal()
        .store()
        .forEachDot(
            dot -> {
              if (dot.sequence() < next
                  && dot.replica().equals(writer)
                  && !value.causal().store().contains(dot)) {
                throw new IllegalStateException(
                    "a write to key '"
                        + key
                        + "' would be lost, because its dot "
                        + dot
                        + " is already used; derive the result from the value that the function"
                        + " receives");
              }
            });
    long last = delta.causal().next(writer).sequence() - 1;
    if (last > next && !delta.causal().context().containsRange(writer, next, last)) {
      throw new IllegalStateException(
          "a write to key '"
              + key
              + "' would be lost, because the result builds on a change that it does not contain;"
              + " derive the result from the value that the function receives");
    }
    return delta;
  }
}
