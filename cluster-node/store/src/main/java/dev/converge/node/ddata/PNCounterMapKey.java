package dev.converge.node.ddata;

/** The key of a {@link PNCounterMap}. */
public final class PNCounterMapKey<A> extends Key<PNCounterMap<A>> {
  public PNCounterMapKey(String id) {
    super(id, Kind.PNCOUNTERMAP);
  }

  public static <A> Key<PNCounterMap<A>> create(String id) {
    return new PNCounterMapKey<>(id);
  }
}
