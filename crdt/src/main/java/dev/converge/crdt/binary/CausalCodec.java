package dev.converge.crdt.binary;

import dev.converge.crdt.causal.Causal;
import dev.converge.crdt.causal.CausalCrdt;
import dev.converge.crdt.causal.CausalType;
import dev.converge.crdt.causal.DotStore;
import java.util.List;
import java.util.Objects;

/**
 * A codec for a causal type, usable on its own or for values nested in a map, which share the map's
 * causal context.
 *
 * @param <V> the CRDT type
 */
public final class CausalCodec<V extends CausalCrdt<V>> extends CrdtCodec<V> {
  private final String name;
  private final CausalType<V> type;
  private final StoreCodec<DotStore> store;

  /** True if every store that {@link #store} can decode is valid for {@link #type}. */
  private final boolean isExact;

  private CausalCodec(
      String name, CausalType<V> type, StoreCodec<DotStore> store, boolean isExact) {
    this.name = name;
    this.type = type;
    this.store = store;
    this.isExact = isExact;
  }

  /**
   * Creates a codec for {@code type}.
   *
   * @param name the type's name in the format, including its parameters; it must never change
   * @param type the descriptor that validates and restores decoded values
   * @param store the codec for the type's dot store
   */
  @SuppressWarnings("unchecked") // What the type makes has that shape, and restore checks it.
  public static <V extends CausalCrdt<V>> CausalCodec<V> of(
      String name, CausalType<V> type, StoreCodec<?> store) {
    return new CausalCodec<>(
        Objects.requireNonNull(name, "name"),
        Objects.requireNonNull(type, "type"),
        (StoreCodec<DotStore>) store,
        false);
  }

  /**
   * Creates a codec for a type that maps elements to dot sets, and for which every such store is
   * valid.
   */
  @SuppressWarnings("unchecked") // A map of sets of dots is a store.
  static <V extends CausalCrdt<V>> CausalCodec<V> ofDotSets(
      String name, CausalType<V> type, ElementCodec<?> element) {
    StoreCodec<?> store = StoreCodec.map(element, StoreCodec.dots());
    return new CausalCodec<>(name, type, (StoreCodec<DotStore>) store, true);
  }

  @Override
  public String name() {
    return name;
  }

  public CausalType<V> type() {
    return type;
  }

  /** Returns the codec of the bare store, as a map holds it under each key. */
  public StoreCodec<? extends DotStore> store() {
    return store;
  }

  @Override
  public void write(BinaryWriter out, V value) {
    Causal<?> causal = value.causal();
    Replicas replicas = Replicas.of(causal.context());
    replicas.writeContext(out, causal.context());
    DotStore alive = causal.store();
    out.writeBoolean(!alive.isEmpty());
    if (!alive.isEmpty()) {
      store.writeAll(out, replicas, List.of(alive));
    }
  }

  @Override
  public V read(BinaryReader in) {
    StoreCodec.Seen seen = Replicas.readContext(in);
    DotStore alive = type.shape();
    if (in.readBoolean()) {
      alive = store.readApart(in, seen, 1).get(0);
    }
    Causal<?> state = Causal.of(alive, seen.context());
    return isExact ? type.restoreUnchecked(state) : type.restore(state);
  }
}
