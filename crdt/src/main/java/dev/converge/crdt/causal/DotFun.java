package dev.converge.crdt.causal;

import dev.converge.crdt.clock.CausalContext;
import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.persistent.PersistentMap;
import java.util.Collection;
import java.util.Iterator;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A dot store that maps each live dot to the value written. The value of a dot never changes.
 *
 * <pre>{@code
 * DotFun<String> writes = DotFun.of(Dot.of(phone, 1), "Ann");
 * boolean alive = writes.contains(Dot.of(phone, 1));      // true
 * }</pre>
 *
 * @param <V> the value type, which must be immutable and implement {@code equals} by value
 */
public final class DotFun<V> extends DotStore implements Iterable<Map.Entry<Dot, V>> {
  private static final DotFun<?> EMPTY = new DotFun<>(PersistentMap.empty());

  private final PersistentMap<Dot, V> values;

  private DotFun(PersistentMap<Dot, V> values) {
    this.values = values;
  }

  /** Returns the empty store. */
  @SuppressWarnings("unchecked") // It holds no value.
  public static <V> DotFun<V> none() {
    return (DotFun<V>) EMPTY;
  }

  /** Returns a store with one dot. */
  public static <V> DotFun<V> of(Dot dot, V value) {
    return new DotFun<>(PersistentMap.of(dot, value));
  }

  /** Returns a store with the given dots. */
  public static <V> DotFun<V> of(Map<Dot, V> values) {
    return values.isEmpty() ? none() : new DotFun<>(PersistentMap.copyOf(values));
  }

  /** Returns a builder for a large store: O(dots), with little allocation. */
  public static <V> Builder<V> builder() {
    return new Builder<>();
  }

  /** A builder for a store. Not thread-safe, and not reusable after {@link #build}. */
  public static final class Builder<V> {
    private final PersistentMap.Builder<Dot, V> values = PersistentMap.builder();
    private int count;

    private Builder() {}

    /** Adds a dot and its value. */
    public Builder<V> put(Dot dot, V value) {
      values.put(dot, value);
      count++;
      return this;
    }

    /**
     * Builds the store.
     *
     * @throws IllegalArgumentException if a dot was added twice
     */
    public DotFun<V> build() {
      PersistentMap<Dot, V> built = values.build();
      if (built.size() != count) {
        throw new IllegalArgumentException("duplicate dot");
      }
      return count == 0 ? none() : new DotFun<>(built);
    }
  }

  /** Returns the value written at {@code dot}; null if the dot is not live. */
  public @Nullable V get(Dot dot) {
    return values.get(dot);
  }

  /** Calls {@code action} for each dot and its value, in unspecified order. */
  public void forEach(BiConsumer<? super Dot, ? super V> action) {
    values.forEach(action);
  }

  /** Returns the dots with their values, in unspecified order. */
  @Override
  public Iterator<Map.Entry<Dot, V>> iterator() {
    return values.iterator();
  }

  @Override
  public int size() {
    return values.size();
  }

  @Override
  public boolean contains(Dot dot) {
    return values.containsKey(dot);
  }

  @Override
  public void forEachDot(Consumer<? super Dot> action) {
    values.forEach((dot, value) -> action.accept(dot));
  }

  @Override
  public DotFun<V> empty() {
    return none();
  }

  @Override
  Class<?> shape() {
    return DotFun.class;
  }

  @Override
  @SuppressWarnings("unchecked") // The shapes are equal.
  DotFun<V> apply(CausalContext context, DotStore delta, Dot dot) {
    requireSameShape(this, delta);
    return with(applied(values, context, ((DotFun<V>) delta).values, dot));
  }

  @Override
  @SuppressWarnings("unchecked") // The shapes are equal.
  DotFun<V> apply(CausalContext context, DotStore delta, Collection<Dot> relevant) {
    requireSameShape(this, delta);
    PersistentMap<Dot, V> result = values;
    for (Dot dot : relevant) {
      result = applied(result, context, ((DotFun<V>) delta).values, dot);
    }
    return with(result);
  }

  private static <V> PersistentMap<Dot, V> applied(
      PersistentMap<Dot, V> mine, CausalContext context, PersistentMap<Dot, V> theirs, Dot dot) {
    V their = theirs.get(dot);
    if (their == null) {
      return mine.remove(dot);
    }
    V present = mine.get(dot);
    if (present != null) {
      requireSame(dot, present, their);
      return mine;
    }
    return context.contains(dot) ? mine : mine.put(dot, their);
  }

  private DotFun<V> with(PersistentMap<Dot, V> changed) {
    return changed == values ? this : new DotFun<>(changed);
  }

  @Override
  @SuppressWarnings("unchecked") // The shapes are equal.
  void forEachDifference(
      DotStore other, Consumer<? super Dot> onlyMine, Consumer<? super Dot> onlyTheirs) {
    values.forEachDifference(
        ((DotFun<V>) other).values,
        (dot, mine, theirs) -> {
          if (theirs == null) {
            onlyMine.accept(dot);
          } else if (mine == null) {
            onlyTheirs.accept(dot);
          } else {
            requireSame(dot, mine, theirs);
          }
        });
  }

  private static void requireSame(Dot dot, Object mine, Object theirs) {
    if (!mine.equals(theirs)) {
      throw new DotConflictException(dot, mine, theirs);
    }
  }

  @Override
  public boolean equals(@Nullable Object o) {
    return o instanceof DotFun<?> other && values.equals(other.values);
  }

  @Override
  public int hashCode() {
    return values.hashCode();
  }

  /** Formats as <code>{node-1:3=value}</code>. */
  @Override
  public String toString() {
    return values.toString();
  }
}
