package dev.converge.node.ddata;

/** The key of a {@link Flag}. */
public final class FlagKey extends Key<Flag> {
  public FlagKey(String id) {
    super(id, Kind.FLAG);
  }

  public static Key<Flag> create(String id) {
    return new FlagKey(id);
  }
}
