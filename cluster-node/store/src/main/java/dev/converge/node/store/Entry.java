package dev.converge.node.store;

import dev.converge.crdt.Variant;
import dev.converge.crdt.causal.CausalCrdt;
import java.util.List;
import java.util.Optional;

/**
 * The content of a key: its visible value, and any shadowed values if the key was created
 * concurrently with different types. Immutable.
 *
 * @param key the key
 * @param types the names of the types, with the visible one first; never empty
 * @param value all values under the key
 */
public record Entry(String key, List<String> types, Variant value) {
  public Entry {
    types = List.copyOf(types);
  }

  public static Optional<Entry> of(String key, Variant value) {
    List<String> types = value.types();
    return types.isEmpty() ? Optional.empty() : Optional.of(new Entry(key, types, value));
  }

  /**
   * Returns the name of the visible type, which is the same on all nodes: the type in use that has
   * the smallest creation dot.
   */
  public String type() {
    return types.get(0);
  }

  /** Returns the names of the types that are present but not visible. */
  public List<String> shadowed() {
    return types.subList(1, types.size());
  }

  /** Returns the value of the given type, visible or shadowed; empty if there is no such value. */
  public <V extends CausalCrdt<V>> Optional<V> get(StoreType<V> type) {
    return value.get(type.causal());
  }
}
