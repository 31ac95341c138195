package dev.converge.examples;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Polls for an eventually consistent result. */
public final class Await {
  private static final long PAUSE_MILLIS = 20;

  private Await() {}

  /**
   * Polls {@code look} until {@code good} accepts the value or {@code limit} elapses. Returns the
   * last value in either case.
   */
  public static <T> T until(Duration limit, Supplier<T> look, Predicate<T> good)
      throws InterruptedException {
    long end = System.nanoTime() + limit.toNanos();
    T seen = look.get();
    while (!good.test(seen) && System.nanoTime() < end) {
      TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
      seen = look.get();
    }
    return seen;
  }
}
