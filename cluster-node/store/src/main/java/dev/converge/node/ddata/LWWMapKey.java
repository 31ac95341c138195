package dev.converge.node.ddata;

/** The key of an {@link LWWMap}. */
public final class LWWMapKey<A, B> extends Key<LWWMap<A, B>> {
  public LWWMapKey(String id) {
    super(id, Kind.LWWMAP);
  }

  public static <A, B> Key<LWWMap<A, B>> create(String id) {
    return new LWWMapKey<>(id);
  }
}
