package dev.converge.crdt.causal;

import dev.converge.crdt.algebra.Crdt;

/**
 * A CRDT whose state is a {@link Causal}, so that it can be nested in a map and share the map's
 * causal context.
 *
 * <pre>{@code
 * CausalCrdt<?> value = ORSet.<String>empty().add(phone, "milk");
 * CausalContext seen = value.causal().context();          // {phone=1}
 * }</pre>
 *
 * @param <V> the implementing type
 */
public interface CausalCrdt<V> extends Crdt<V> {
  /** Returns the state. */
  Causal<?> causal();
}
