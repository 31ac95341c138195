package dev.converge.engine.testkit;

/**
 * Thrown when a model violates a law. The message contains the smallest failing history found and
 * instructions for replaying it.
 */
public final class LawViolation extends AssertionError {
  private static final long serialVersionUID = 1L;

  private final transient EntityLaws.Law law;
  private final long seed;
  private final int historySize;

  LawViolation(EntityLaws.Law law, long seed, int historySize, String message) {
    super(message);
    this.law = law;
    this.seed = seed;
    this.historySize = historySize;
  }

  /** Returns the violated law. */
  public EntityLaws.Law law() {
    return law;
  }

  /** Returns the seed of the history. */
  public long seed() {
    return seed;
  }

  /** Returns the number of events in the smallest failing history found. */
  public int historySize() {
    return historySize;
  }
}
