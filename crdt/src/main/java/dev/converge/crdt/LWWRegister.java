package dev.converge.crdt;

import dev.converge.crdt.algebra.Crdt;
import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.ReplicaId;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A last-writer-wins register. Writes are totally ordered by hybrid timestamp and then by replica
 * id.
 *
 * <p>A single total order is what makes the merge a join. Comparing vector clocks first, and
 * wall-clock time only for concurrent writes, is not associative and lets replicas diverge.
 * Concurrent writes that lose are discarded; to keep them, use an {@link MVRegister}.
 *
 * <pre>{@code
 * HybridLogicalClock clock = HybridLogicalClock.START.tick(nowMillis);
 * LWWRegister<String> title = LWWRegister.empty();
 * title = title.withValue(phone, clock.last(), "Draft");
 *
 * clock = clock.observe(title.time().orElseThrow()).tick(nowMillis);
 * title = title.withValue(laptop, clock.last(), "Final");
 * String shown = title.value().orElse("(untitled)");      // Final
 * }</pre>
 *
 * <p>Immutable and thread-safe. The {@code with} methods return the whole value, and mutators
 * return deltas (see {@link Crdt}). All operations are O(1). See Shapiro et al., <em>A
 * Comprehensive Study of Convergent and Commutative Replicated Data Types</em> (2011),
 * specification 8; Kulkarni et al. (2014) for hybrid timestamps.
 *
 * @param <T> the value type, which must be immutable and implement {@code equals} by value
 */
public final class LWWRegister<T> implements Crdt<LWWRegister<T>> {
  private static final LWWRegister<?> EMPTY = new LWWRegister<>(null);

  private record Write<T>(HybridTimestamp time, ReplicaId writer, T value) {
    int compareOrder(Write<T> other) {
      int byTime = time.compareTo(other.time);
      return byTime != 0 ? byTime : writer.compareTo(other.writer);
    }
  }

  private final @Nullable Write<T> write;

  private LWWRegister(@Nullable Write<T> write) {
    this.write = write;
  }

  /** Returns the initial, unwritten register. */
  @SuppressWarnings("unchecked") // It holds no value.
  public static <T> LWWRegister<T> empty() {
    return (LWWRegister<T>) EMPTY;
  }

  /** Creates a register from its parts: the write that {@code writer} made at {@code time}. */
  public static <T> LWWRegister<T> of(ReplicaId writer, HybridTimestamp time, T value) {
    Objects.requireNonNull(time, "time");
    Objects.requireNonNull(writer, "writer");
    return new LWWRegister<>(new Write<>(time, writer, Objects.requireNonNull(value, "value")));
  }

  /**
   * Returns the delta that writes {@code value}, on behalf of {@code replica}. The write wins only
   * if {@code time} is later than {@link #time}, so have the clock observe that timestamp first. A
   * replica must not use the same timestamp for two writes.
   */
  public LWWRegister<T> set(ReplicaId replica, HybridTimestamp time, T value) {
    return of(replica, time, value);
  }

  /** Returns the whole register after {@link #set}. */
  public LWWRegister<T> withValue(ReplicaId replica, HybridTimestamp time, T value) {
    return merge(set(replica, time, value));
  }

  /** Returns the value of the last write; empty if there is none. */
  public Optional<T> value() {
    return Optional.ofNullable(write).map(Write::value);
  }

  /** Returns the time of the last write; empty if there is none. */
  public Optional<HybridTimestamp> time() {
    return Optional.ofNullable(write).map(Write::time);
  }

  /** Returns the author of the last write; empty if there is none. */
  public Optional<ReplicaId> writer() {
    return Optional.ofNullable(write).map(Write::writer);
  }

  /**
   * Returns the register with the later write.
   *
   * @throws IllegalStateException if one replica has written two different values with the same
   *     timestamp
   */
  @Override
  public LWWRegister<T> merge(LWWRegister<T> other) {
    if (other.write == null || this == other) {
      return this;
    }
    if (write == null) {
      return other;
    }
    int order = write.compareOrder(other.write);
    if (order == 0 && !write.value().equals(other.write.value())) {
      throw new IllegalStateException(
          "replica "
              + write.writer()
              + " wrote two different values with the timestamp "
              + write.time()
              + ": "
              + write.value()
              + " and "
              + other.write.value());
    }
    return order >= 0 ? this : other;
  }

  /** Compares value, time and writer. */
  @Override
  public boolean equals(@Nullable Object o) {
    return o instanceof LWWRegister<?> other && Objects.equals(write, other.write);
  }

  @Override
  public int hashCode() {
    return Objects.hashCode(write);
  }

  /** Returns the value and its time. */
  @Override
  public String toString() {
    return write == null ? "(unwritten)" : write.value() + " @ " + write.time();
  }
}
