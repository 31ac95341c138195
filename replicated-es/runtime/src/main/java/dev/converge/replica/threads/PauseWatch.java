package dev.converge.replica.threads;

import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * A detector of pauses of this process, such as SIGSTOP or a long garbage collection. It tells them
 * apart from a database outage, during which a node keeps serving from memory. Thread-safe.
 */
public final class PauseWatch {
  private static final Duration TICK = Duration.ofSeconds(1);

  private final long periodNanos;
  private final LongSupplier nanos;
  private volatile long lastTick;

  /** The end of the last pause. */
  private volatile long resumedAt;

  /** Creates a watch for pauses of at least {@code period}, and at least three ticks. */
  PauseWatch(Duration period, LongSupplier nanos) {
    this.periodNanos = Math.max(period.toNanos(), 3 * TICK.toNanos());
    this.nanos = nanos;
    long now = nanos.getAsLong();
    this.lastTick = now;
    this.resumedAt = now;
  }

  /** Starts a watch that runs as long as {@code timers}, whose tasks must not block. */
  public static PauseWatch start(Duration period, LongSupplier nanos, Scheduler timers) {
    PauseWatch watch = new PauseWatch(period, nanos);
    timers.repeat(TICK, TICK, watch::tick);
    return watch;
  }

  public long now() {
    return nanos.getAsLong();
  }

  /** Records that the process runs. One caller. */
  void tick() {
    long now = now();
    if (now - lastTick >= periodNanos) {
      resumedAt = now; // first: a reader that sees the new tick must see the pause
    }
    lastTick = now;
  }

  /** Returns whether the process has run without a pause since a time of this clock. */
  public boolean hasRunSince(long time) {
    long now = now();
    return now - time < periodNanos || (now - lastTick < periodNanos && resumedAt - time <= 0);
  }
}
