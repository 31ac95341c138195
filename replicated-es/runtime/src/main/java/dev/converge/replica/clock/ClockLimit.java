package dev.converge.replica.clock;

import org.jspecify.annotations.Nullable;

/**
 * How far a node trusts its wall clock. A hybrid clock never goes back, so a single reading that is
 * days ahead would move the whole cluster there.
 *
 * @param ceilingMillis the latest reading that is trusted
 * @param fallbackMillis the time that stands in for a later reading
 * @param refusal why writes are refused; null if they are accepted
 */
public record ClockLimit(
    Verdict verdict, long ceilingMillis, long fallbackMillis, @Nullable String refusal) {
  /** Trusts every reading. */
  public static final ClockLimit NONE = new ClockLimit(Verdict.TRUSTED, Long.MAX_VALUE, 0, null);

  /** What the comparison with the peers has shown. */
  public enum Verdict {
    TRUSTED,
    COMPARING,
    /** No peer was reached in time. An isolated node stays writable, with its own time. */
    UNVERIFIED,
    CONTRADICTED
  }

  /** Returns whether the clocks of the peers show the wall clock to be wrong. */
  public boolean isContradicted() {
    return verdict == Verdict.CONTRADICTED;
  }

  /** Works like {@link #apply} for the time of a write. */
  public long forWrite(long wallMillis) {
    return verdict == Verdict.UNVERIFIED ? wallMillis : apply(wallMillis);
  }

  /** Returns a reading if it is trusted, and otherwise the fallback. */
  public long apply(long wallMillis) {
    return wallMillis <= ceilingMillis ? wallMillis : fallbackMillis;
  }
}
