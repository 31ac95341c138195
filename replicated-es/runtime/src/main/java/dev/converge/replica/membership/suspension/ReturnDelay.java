package dev.converge.replica.membership.suspension;

import java.time.Duration;
import java.util.List;

/**
 * The delay before a member that is suspended repeatedly may return. Each suspension has stopped
 * finality, and a return with a tail lengthens all version vectors, so flapping must slow down.
 * Pure.
 */
public final class ReturnDelay {
  private static final long MAX_MILLIS = Duration.ofMinutes(10).toMillis();

  /** A member that has stayed for this multiple of {@code suspend-after} is not flapping. */
  private static final int STEADY = 12;

  private ReturnDelay() {}

  /**
   * Returns no delay after a steady period, and otherwise twice the previous one.
   *
   * @param joins the times at which the member's incarnations joined, in order, in milliseconds
   */
  public static Duration after(List<Long> joins, long nowMillis, Duration suspendAfter) {
    long unit = suspendAfter.toMillis();
    long delay = 0;
    for (int i = 0; i < joins.size(); i++) {
      boolean isLast = i + 1 == joins.size();
      long next = Math.min(MAX_MILLIS, Math.max(unit / 10, 2 * delay));
      long stayed = (isLast ? nowMillis : joins.get(i + 1) - next) - joins.get(i);
      delay = stayed < STEADY * unit ? next : 0;
    }
    return Duration.ofMillis(delay);
  }
}
