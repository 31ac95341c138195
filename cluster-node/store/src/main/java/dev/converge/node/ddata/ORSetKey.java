package dev.converge.node.ddata;

/** The key of an {@link ORSet}. */
public final class ORSetKey<A> extends Key<ORSet<A>> {
  public ORSetKey(String id) {
    super(id, Kind.ORSET);
  }

  public static <A> Key<ORSet<A>> create(String id) {
    return new ORSetKey<>(id);
  }
}
