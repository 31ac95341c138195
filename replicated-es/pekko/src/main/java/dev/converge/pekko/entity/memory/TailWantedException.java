package dev.converge.pekko.entity.memory;

/** Nothing was done: see {@link TailWanted}. */
public final class TailWantedException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final transient TailWanted wanted;

  public TailWantedException(TailWanted wanted) {
    super("events that were evicted from memory are needed: " + wanted, null, false, false);
    this.wanted = wanted;
  }

  public TailWanted wanted() {
    return wanted;
  }
}
