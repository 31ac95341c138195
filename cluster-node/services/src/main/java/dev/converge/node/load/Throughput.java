package dev.converge.node.load;

/**
 * The rate at which a counter grew during the last one to two seconds. Times are milliseconds of a
 * monotonic clock. Not thread-safe.
 */
public final class Throughput {
  private static final long WINDOW = 1_000;

  private record Sample(long time, long total) {}

  private Sample older;
  private Sample newer;

  /** Starts to measure at the counter's present value. */
  public Throughput(long now, long total) {
    older = new Sample(now, total);
    newer = older;
  }

  /** Records the counter's present value and returns its growth per second. */
  public double perSecond(long now, long total) {
    if (now - newer.time() >= WINDOW) {
      older = newer;
      newer = new Sample(now, total);
    }
    return (total - older.total()) * 1_000.0 / Math.max(1, now - older.time());
  }
}
