package dev.converge.sharding;

import java.time.Duration;
import java.util.OptionalLong;

/**
 * Detects when a sampled condition has held for some time without interruption. Not thread-safe.
 */
final class SustainedCondition {
  private final long nanos;
  private OptionalLong since = OptionalLong.empty();

  SustainedCondition(Duration time) {
    this.nanos = time.toNanos();
  }

  void reset() {
    since = OptionalLong.empty();
  }

  /** Takes a sample. After it has returned true, the time begins anew. */
  boolean hasLasted(boolean holds, long now) {
    long start = since.orElse(now);
    boolean hasLasted = holds && now - start >= nanos;
    since = holds && !hasLasted ? OptionalLong.of(start) : OptionalLong.empty();
    return hasLasted;
  }
}
