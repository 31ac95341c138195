package dev.converge.crdt;

import dev.converge.crdt.clock.HybridTimestamp;
import java.util.Objects;

/**
 * A value and the time at which it was written. Immutable if the value is.
 *
 * <pre>{@code
 * Timestamped<String> write = new Timestamped<>(new HybridTimestamp(1_000, 0), "Ann");
 * }</pre>
 *
 * @param <T> the value type, which must be immutable and implement {@code equals} by value
 * @param time the time of the write
 * @param value the value written
 */
public record Timestamped<T>(HybridTimestamp time, T value) {
  public Timestamped {
    Objects.requireNonNull(time, "time");
    Objects.requireNonNull(value, "value");
  }

  /** Formats as {@code value @ millis.counter}. */
  @Override
  public String toString() {
    return value + " @ " + time;
  }
}
