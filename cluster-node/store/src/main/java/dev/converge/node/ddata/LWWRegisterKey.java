package dev.converge.node.ddata;

/** The key of an {@link LWWRegister}. */
public final class LWWRegisterKey<A> extends Key<LWWRegister<A>> {
  public LWWRegisterKey(String id) {
    super(id, Kind.LWWREGISTER);
  }

  public static <A> Key<LWWRegister<A>> create(String id) {
    return new LWWRegisterKey<>(id);
  }
}
