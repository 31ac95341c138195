package dev.converge.node.store.internal;

import dev.converge.crdt.Deltas;
import dev.converge.crdt.causal.CausalCrdt;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.replica.logging.Loggers;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** The call of an update's function, which every entry point of the store shares. */
public final class CheckedUpdate {
  private static final Logger LOG = Loggers.of(CheckedUpdate.class);

  /** The classes of the values for which an empty result has been logged. */
  private static final Set<Class<?>> WARNED = ConcurrentHashMap.newKeySet();

  private CheckedUpdate() {}

  /**
   * Returns the delta of {@code change}. O(delta · log n).
   *
   * @throws IllegalStateException if merging it would not apply all of the change
   */
  public static <V extends CausalCrdt<V>> V deltaOf(
      String key, V value, ReplicaId writer, UnaryOperator<V> change) {
    V delta = Deltas.of(value, it -> warnIfEmpty(key, it, change.apply(it)));
    // Deltas cannot judge what was computed outside the function, or a dot of an earlier process
    // run, which only peers may have seen.
    long next = value.causal().next(writer).sequence();
    delta
        .causal()
        .store()
        .forEachDot(dot -> {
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

  /**
   * Warns of a new, empty value, whose author may expect it to clear the key. It cannot be refused,
   * because it is also the delta with which programs say that nothing changes.
   */
  private static <V extends CausalCrdt<V>> V warnIfEmpty(String key, V value, @Nullable V result) {
    Objects.requireNonNull(result, "an update must return the new value or a delta, not null");
    if (result.causal().store().isEmpty()
        && result.causal().context().isEmpty()
        && !value.causal().store().isEmpty()
        && Deltas.whole(result) == result
        && WARNED.add(value.getClass())) {
      LOG.warn(
          "An update of key '{}' returned an empty {}, which changes nothing, because results are"
              + " merged. To remove the content, return value.withoutContent(), or delete the key."
              + " This is logged once for each type.",
          key,
          value.getClass().getSimpleName());
    }
    return result;
  }
}
