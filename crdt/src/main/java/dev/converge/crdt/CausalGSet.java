package dev.converge.crdt;

import dev.converge.crdt.causal.Causal;
import dev.converge.crdt.causal.CausalType;
import dev.converge.crdt.causal.DotMap;
import dev.converge.crdt.causal.DotSet;

/**
 * A grow-only set that can be nested in a map. Elements cannot be removed individually; removing
 * the set's key removes all observed elements.
 *
 * <pre>{@code
 * ORMap<String, CausalGSet<String>> readers = ORMap.empty(CausalGSet.type());
 * readers = readers.withUpdate("page-1", s -> s.with(phone, "ann"));
 * readers = readers.without("page-1");
 * }</pre>
 *
 * <p>For a standalone set, {@link GSet} is smaller. Immutable and thread-safe. The {@code with}
 * methods return the whole value, and mutators return deltas.
 *
 * @param <E> the element type, which must be immutable and implement {@code equals} and {@code
 *     hashCode}
 */
public final class CausalGSet<E> extends DottedSet<E, CausalGSet<E>> {
  private static final CausalType<CausalGSet<Object>> TYPE =
      CausalType.of("gset", DotMap.<Object, DotSet>none(), CausalGSet::new, Shapes::checkDotSets);

  private CausalGSet(Causal<DotMap<E, DotSet>> causal) {
    super(causal);
  }

  /** Returns the empty set, without history. */
  public static <E> CausalGSet<E> empty() {
    return CausalGSet.<E>type().empty();
  }

  /** Returns the type descriptor, used to nest sets in a map and to restore one from its state. */
  @SuppressWarnings({"unchecked", "rawtypes"}) // It treats all elements alike.
  public static <E> CausalType<CausalGSet<E>> type() {
    return (CausalType) TYPE;
  }

  @Override
  CausalGSet<E> wrap(Causal<DotMap<E, DotSet>> state) {
    return new CausalGSet<>(state);
  }
}
