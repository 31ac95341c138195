package dev.converge.node.ddata;

/** The key of an {@link ORMap}. */
public final class ORMapKey<A, B extends ReplicatedData> extends Key<ORMap<A, B>> {
  public ORMapKey(String id) {
    super(id, Kind.ORMAP);
  }

  public static <A, B extends ReplicatedData> Key<ORMap<A, B>> create(String id) {
    return new ORMapKey<>(id);
  }
}
