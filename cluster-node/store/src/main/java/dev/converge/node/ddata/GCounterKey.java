package dev.converge.node.ddata;

/** The key of a {@link GCounter}. */
public final class GCounterKey extends Key<GCounter> {
  public GCounterKey(String id) {
    super(id, Kind.GCOUNTER);
  }

  public static Key<GCounter> create(String id) {
    return new GCounterKey(id);
  }
}
