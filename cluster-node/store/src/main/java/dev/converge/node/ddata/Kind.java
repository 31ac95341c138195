package dev.converge.node.ddata;

import dev.converge.crdt.Variant;
import dev.converge.crdt.causal.CausalCrdt;
import dev.converge.node.store.StoreType;
import java.util.List;
import java.util.function.BiFunction;

/** A type of the store, and the view that shows its values. */
record Kind<V extends CausalCrdt<V>>(StoreType<V> type, BiFunction<V, ValueCodec, View<V>> view) {
  static final Kind<?> GCOUNTER = new Kind<>(StoreType.GCOUNTER, (it, _) -> GCounter.of(it));
  static final Kind<?> PNCOUNTER = new Kind<>(StoreType.PNCOUNTER, (it, _) -> PNCounter.of(it));
  static final Kind<?> FLAG = new Kind<>(StoreType.EWFLAG, (it, _) -> Flag.of(it));
  static final Kind<?> GSET = new Kind<>(StoreType.GSET, GSet::of);
  static final Kind<?> ORSET = new Kind<>(StoreType.ORSET, ORSet::of);
  static final Kind<?> LWWREGISTER = new Kind<>(StoreType.LWWREGISTER, LWWRegister::of);
  static final Kind<?> LWWMAP = new Kind<>(StoreType.LWWMAP, LWWMap::of);
  static final Kind<?> ORMAP =
      new Kind<>(StoreType.ORMAP, (it, codec) -> ORMap.of(it, codec, Kind.NESTED));
  static final Kind<?> PNCOUNTERMAP = new Kind<>(StoreType.ORMAP, PNCounterMap::of);
  static final Kind<?> ORMULTIMAP = new Kind<>(StoreType.ORMAP, ORMultiMap::of);

  private static final List<Kind<?>> NESTED =
      List.of(GCOUNTER, PNCOUNTER, FLAG, GSET, ORSET, LWWREGISTER, LWWMAP, ORMAP);

  /** Returns the value of a map's entry, which must have one of the expected kinds. */
  static View<?> read(Variant entry, ValueCodec codec, List<Kind<?>> expected) {
    String shown = entry.shown().orElseThrow();
    for (Kind<?> kind : expected) {
      if (kind.type.name().equals(shown)) {
        return kind.read(entry, codec);
      }
    }
    throw new IllegalStateException(
        "an entry of the map has the type "
            + shown
            + " instead of "
            + expected.stream().map(Kind::type).toList()
            + "; use the kind of key that wrote it");
  }

  private View<V> read(Variant entry, ValueCodec codec) {
    return view.apply(entry.get(type.causal()).orElseThrow(), codec);
  }
}
