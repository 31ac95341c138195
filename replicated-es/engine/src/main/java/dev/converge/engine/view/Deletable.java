package dev.converge.engine.view;

import dev.converge.crdt.clock.CausalContext;
import dev.converge.crdt.clock.Dot;
import dev.converge.engine.fold.EventContext;
import java.util.Collections;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A deletable value within an entity state. Deleting it only marks it as deleted and retains the
 * value, because a concurrent update may follow in the total order. Under {@code update-wins}, that
 * update applies to the retained value. An update that has observed the deletion starts from an
 * empty value.
 *
 * <table>
 *   <caption>State transitions</caption>
 *   <tr><th>State</th><th>Input</th><th>Result</th></tr>
 *   <tr><td>absent</td><td>update</td><td>live, starting from the empty value</td></tr>
 *   <tr><td>live</td><td>update</td><td>live, updated</td></tr>
 *   <tr><td>live or absent</td><td>delete</td><td>deleted, retaining the value</td></tr>
 *   <tr><td>deleted</td><td>delete</td><td>deleted, with one more recorded deletion</td></tr>
 *   <tr><td>deleted</td><td>update that has observed a deletion</td><td>live, starting from the
 *       empty value</td></tr>
 *   <tr><td>deleted</td><td>concurrent update</td><td>live, starting from the retained
 *       value</td></tr>
 *   <tr><td>deleted</td><td>forget, all deletions are stable</td><td>absent</td></tr>
 * </table>
 *
 * <p>Immutable and thread-safe if the value is.
 *
 * @param value the current or retained value, or null if there is none
 * @param deletions the events that deleted the value; empty while it is live or absent
 * @param <V> the value type, which must implement {@code equals} by value
 */
public record Deletable<V>(@Nullable V value, SortedSet<Dot> deletions) {
  private static final Deletable<?> ABSENT = new Deletable<>(null, Collections.emptySortedSet());

  public Deletable {
    deletions = Collections.unmodifiableSortedSet(new TreeSet<>(deletions));
  }

  /** Returns a value that never existed. */
  @SuppressWarnings("unchecked") // It holds no value.
  public static <V> Deletable<V> absent() {
    return (Deletable<V>) ABSENT;
  }

  /** Returns the value, unless it is deleted or absent. */
  public Optional<V> live() {
    return deletions.isEmpty() ? Optional.ofNullable(value) : Optional.empty();
  }

  /** Returns the state after a deletion. */
  public Deletable<V> delete(EventContext by) {
    TreeSet<Dot> marks = new TreeSet<>(deletions);
    marks.add(by.dot());
    return new Deletable<>(value, marks);
  }

  /**
   * Returns the state after an update or a creation.
   *
   * @param empty the initial value for a creation
   * @param change computes the new value from the previous one
   */
  public Deletable<V> update(EventContext by, V empty, UnaryOperator<V> change) {
    boolean afresh = value == null || deletions.stream().anyMatch(by.dependencies()::contains);
    return new Deletable<>(
        change.apply(afresh || value == null ? empty : value), Collections.emptySortedSet());
  }

  /**
   * Discards a deleted value once all its deletions are stable.
   *
   * @param stable the events that every replica is known to have
   */
  public Deletable<V> forget(CausalContext stable) {
    return !deletions.isEmpty() && deletions.stream().allMatch(stable::contains) ? absent() : this;
  }
}
