package dev.converge.node.load;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * A per-caller rate limit. It stores one number per caller: the time at which the credit is full
 * again (the generic cell rate algorithm, ITU-T I.371). Thread-safe.
 */
public final class RateLimit {
  private static final int MOST = 10_000;

  private final Rate rate;
  private final Map<String, Long> whole = new ConcurrentHashMap<>();

  /**
   * The arithmetic of a limit, for callers that store the times themselves. All values are in
   * nanoseconds, and times may wrap around.
   *
   * @param each how long one unit takes to come back
   * @param credit how far ahead the time of full credit may be before a caller has to wait
   */
  public record Rate(double each, long credit) {
    /** Keeps the difference of two times from overflowing. */
    private static final long MAX_CHARGE = Long.MAX_VALUE / 2;

    /** Returns the rate of so many units in a period, all available at once; 0 for no limit. */
    public static Rate of(long units, Duration period) {
      double each = units == 0 ? 0 : (double) period.toNanos() / units;
      return new Rate(each, period.toNanos() - Math.round(each));
    }

    /** Returns how long until there is a unit; 0 if there is one now. */
    public long delay(long fullAt, long now) {
      return Math.max(0, fullAt - now - credit);
    }

    /** Returns the time of full credit after taking units, which may overdraw it. */
    public long charge(long fullAt, long units, long now) {
      return (fullAt - now < 0 ? now : fullAt)
          + Math.min(MAX_CHARGE, Math.round(each * (double) units));
    }
  }

  /**
   * Creates a limit.
   *
   * @param each how long one takes to come back
   * @param burst how many there are at once
   */
  public RateLimit(Duration each, int burst) {
    this.rate = new Rate((double) each.toNanos(), each.toNanos() * (burst - 1));
  }

  /**
   * Takes one if there is one.
   *
   * @param now in nanoseconds of a clock that does not jump
   * @return nothing if it is taken, else how long until there is one
   */
  public Duration take(String who, long now) {
    if (whole.size() >= MOST) {
      forget(now);
    }
    long[] wait = {0};
    whole.compute(
        who,
        (_, before) -> {
          long fullAt = before == null ? now : before;
          wait[0] = rate.delay(fullAt, now);
          return wait[0] > 0 ? before : Long.valueOf(rate.charge(fullAt, 1, now));
        });
    return Duration.ofNanos(wait[0]);
  }

  /** Returns how long until there is one, without taking it; nothing if there is one now. */
  public Duration delay(String who, long now) {
    return Duration.ofNanos(rate.delay(whole.getOrDefault(who, now), now));
  }

  /** Drops callers with full credit, which are equivalent to new ones. */
  private void forget(long now) {
    whole.values().removeIf(time -> time - now <= 0);
    if (whole.size() >= MOST) {
      whole.clear();
    }
  }

  /** Returns the number of callers tracked. */
  int size() {
    return whole.size();
  }
}
