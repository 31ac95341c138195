package dev.converge.replica.entity.memory;

/** Thrown when work needs a refold first; see {@link RefoldNeed}. Nothing was changed. */
public final class RefoldNeededException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final transient RefoldNeed wanted;

  public RefoldNeededException(RefoldNeed wanted) {
    super("events that were evicted from memory are needed: " + wanted, null, false, false);
    this.wanted = wanted;
  }

  public RefoldNeed wanted() {
    return wanted;
  }
}
