package dev.converge.node.ddata;

/** The key of a {@link GSet}. */
public final class GSetKey<A> extends Key<GSet<A>> {
  public GSetKey(String id) {
    super(id, Kind.GSET);
  }

  public static <A> Key<GSet<A>> create(String id) {
    return new GSetKey<>(id);
  }
}
