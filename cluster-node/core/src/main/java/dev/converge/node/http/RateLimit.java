package dev.converge.node.http;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * A per-caller rate limit. It stores one number per caller: the time at which the credit is full
 * again (the generic cell rate algorithm, ITU-T I.371). Thread-safe.
 */
final class RateLimit {
  private static final int MOST = 10_000;

  private final long each;
  private final long credit;
  private final Map<String, Long> whole = new ConcurrentHashMap<>();

  /**
   * Creates a limit.
   *
   * @param each how long one takes to come back
   * @param burst how many there are at once
   */
  RateLimit(Duration each, int burst) {
    this.each = each.toNanos();
    this.credit = this.each * (burst - 1);
  }

  /**
   * Takes one if there is one.
   *
   * @param now in nanoseconds of a clock that does not jump
   * @return nothing if it is taken, else how long until there is one
   */
  Duration take(String who, long now) {
    if (whole.size() >= MOST) {
      forget(now);
    }
    long[] wait = {0};
    whole.compute(
        who,
        (name, before) -> {
          long from = before == null || before - now < 0 ? now : before;
          wait[0] = Math.max(0, from - now - credit);
          return wait[0] > 0 ? before : Long.valueOf(from + each);
        });
    return Duration.ofNanos(wait[0]);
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
