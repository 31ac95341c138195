package dev.converge.node.store.internal;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.node.store.BoundedCounterValue;
import dev.converge.node.store.Mutation;
import dev.converge.node.store.Writer;
import java.util.function.Function;

/**
 * The operation that takes over a retired node's rights to a bounded counter. The store runs it in
 * several steps; see {@link TakeoverAttempt}.
 *
 * @param from the retired node
 * @param at turns a step on the counter into one on the key's value, which may be a map
 * @param <V> the type of the key's value
 */
public record Takeover<V>(ReplicaId from, Function<Mutation<BoundedCounterValue>, Mutation<V>> at)
    implements Mutation<V> {
  @Override
  public V apply(V value, Writer writer) {
    throw new IllegalStateException(
        "a takeover has several steps and cannot be applied directly; pass it to"
            + " DistributedData.update unchanged");
  }

  /** Returns the same takeover for a counter inside an enclosing value. */
  public <W> Takeover<W> inside(Function<Mutation<V>, Mutation<W>> enclose) {
    return new Takeover<>(from, at.andThen(enclose));
  }
}
