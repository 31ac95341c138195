package dev.converge.crdt.clock;

/**
 * An immutable Lamport clock: a logical counter that respects causality and is independent of
 * wall-clock time.
 *
 * <p>A timestamp issued after {@link #observe} is greater than every observed timestamp, so an
 * event that happened before another has the smaller timestamp. The converse does not hold; use a
 * {@link VersionVector} to detect concurrency. Two replicas can issue the same timestamp, so break
 * ties by {@link ReplicaId} for a total order. If timestamps should approximate real time, use a
 * {@link HybridLogicalClock}.
 *
 * <pre>{@code
 * LamportClock mine = LamportClock.START.tick();          // 1
 * long sent = mine.time();
 * LamportClock theirs = LamportClock.START.observe(sent).tick();
 * long answered = theirs.time();                          // 2
 * }</pre>
 *
 * <p>Thread-safe; to share a clock between threads, keep it in an {@code AtomicReference}. All
 * operations are O(1). See Lamport, <em>Time, Clocks, and the Ordering of Events in a Distributed
 * System</em> (1978).
 *
 * @param time the latest timestamp issued or observed; not negative
 */
public record LamportClock(long time) implements Comparable<LamportClock> {
  /** The initial clock, which has not issued or observed any timestamp. */
  public static final LamportClock START = new LamportClock(0);

  /**
   * Validates the timestamp.
   *
   * @throws IllegalArgumentException if {@code time} is negative
   */
  public LamportClock {
    requireReading(time);
  }

  private static void requireReading(long time) {
    if (time < 0) {
      throw new IllegalArgumentException(
          "a Lamport timestamp must not be negative, but was " + time);
    }
  }

  /**
   * Returns the clock after issuing a timestamp, which is {@link #time} of the result.
   *
   * @throws IllegalStateException if the timestamp would exceed 2<sup>63</sup>−1
   */
  public LamportClock tick() {
    if (time == Long.MAX_VALUE) {
      throw new IllegalStateException(
          "Lamport clock overflow: a replica has sent an invalid timestamp");
    }
    return new LamportClock(time + 1);
  }

  /**
   * Returns the clock after observing a remote timestamp.
   *
   * @throws IllegalArgumentException if {@code remote} is negative
   */
  public LamportClock observe(long remote) {
    requireReading(remote);
    return remote > time ? new LamportClock(remote) : this;
  }

  @Override
  public int compareTo(LamportClock other) {
    return Long.compare(time, other.time);
  }

  /** Formats the latest timestamp as a decimal number. */
  @Override
  public String toString() {
    return Long.toString(time);
  }
}
