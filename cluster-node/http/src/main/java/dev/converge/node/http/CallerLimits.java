package dev.converge.node.http;

import dev.converge.node.load.CallerQuota;
import dev.converge.node.load.CallerScheduler;
import dev.converge.replica.memory.MemoryBudget;
import java.util.concurrent.Executor;

/**
 * The processor time and memory of a node that callers share. Thread-safe.
 *
 * @param unsent large responses and messages that clients have not read yet
 * @param subscriptions of all WebSockets at {@code /v1/stream}
 * @param backlog the changed keys that wait for slow subscribers
 */
public record CallerLimits(
    CallerScheduler turns, CallerQuota unsent, CallerQuota subscriptions, CallerQuota backlog) {
  private static final long MIN_BYTES = 8 << 20;

  /**
   * Creates the limits of a node.
   *
   * @param executor runs the work that had to wait for its turn
   */
  public static CallerLimits of(MemoryBudget budget, Executor executor) {
    long unread = Math.max(MIN_BYTES, budget.bytes() / 16);
    return new CallerLimits(
        new CallerScheduler(executor),
        new CallerQuota(unread),
        new CallerQuota(Math.max(MIN_BYTES, budget.bytes() / 8)),
        new CallerQuota(unread));
  }

  /** Returns a caller's access to these limits. */
  public CallerShare share(String caller) {
    return new CallerShare(this, caller);
  }
}
