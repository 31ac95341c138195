package dev.converge.node.ddata;

/** The key of a {@link PNCounter}. */
public final class PNCounterKey extends Key<PNCounter> {
  public PNCounterKey(String id) {
    super(id, Kind.PNCOUNTER);
  }

  public static Key<PNCounter> create(String id) {
    return new PNCounterKey(id);
  }
}
