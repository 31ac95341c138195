package dev.converge.replica.clock;

import dev.converge.crdt.clock.HybridTimestamp;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** The node's clock, as replication and the entities read it. Thread-safe. */
public interface HybridClock {
  /** Returns the wall clock below it: milliseconds since the epoch; may jump. */
  LongSupplier wallMillis();

  /** Returns how far the wall clock is trusted. */
  ClockLimit limit();

  /** Sets how far the wall clock is trusted. */
  void limit(ClockLimit limit);

  /** Compares the wall clock with those of the members, at this moment. */
  ClockVote vote();

  /** Sets the source of {@link #vote}, which any thread may call. */
  void voteBy(Supplier<ClockVote> votes);

  /** Returns the wall clock's time, unless it is far ahead. */
  default long trustedMillis() {
    return limit().apply(wallMillis().getAsLong());
  }

  /** Returns the trusted time as far as the clocks of a majority have reached it; 0 without one. */
  default long provenMillis() {
    return Math.max(0, Math.min(trustedMillis(), vote().earliest()));
  }

  /** Returns the present time for applications and devices, which no event here is later than. */
  default long presentMillis() {
    long wall = limit().isContradicted() ? 0 : wallMillis().getAsLong();
    return Math.max(now().millis(), wall);
  }

  /** Returns a reading later than every one given or observed before. */
  HybridTimestamp now();

  /**
   * Returns the first of {@code count} readings, 1 or more, that follow each other without a gap.
   */
  HybridTimestamp now(int count);

  /** Takes in a reading of another replica, or of the past: later readings are later than it. */
  void observe(HybridTimestamp seen);

  /**
   * Registers a pending write; call it before timestamping local events.
   *
   * @return to be run when they are stored, or never will be
   */
  Runnable writing();

  /** Returns a time that is safe to promise: all unstored local events are later. */
  HybridTimestamp promisable();
}
