package dev.converge.node.ddata;

/** The key of an {@link ORMultiMap}. */
public final class ORMultiMapKey<A, B> extends Key<ORMultiMap<A, B>> {
  public ORMultiMapKey(String id) {
    super(id, Kind.ORMULTIMAP);
  }

  public static <A, B> Key<ORMultiMap<A, B>> create(String id) {
    return new ORMultiMapKey<>(id);
  }
}
