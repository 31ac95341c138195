package dev.converge.engine.internal.fold;

import dev.converge.crdt.clock.CausalContext;
import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import java.util.Collections;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The conflicting events that an {@link Eviction} must retain so that certain events get exact
 * answers. Only grows. Single-threaded; internal to a node.
 */
public final class ConflictingEventNeeds {
  /** Sequence numbers at which a context changes between seen and not seen. */
  private final Map<ReplicaId, TreeSet<Long>> boundaries = new TreeMap<>();

  /** The sequence number after which a replica's events are all retained. */
  private final Map<ReplicaId, Long> allAfter = new TreeMap<>();

  /** The time of the last event that needs {@link #allAfter}. */
  private HybridTimestamp until = HybridTimestamp.ZERO;

  /** Creates an empty set of needs. */
  public ConflictingEventNeeds() {}

  /** Asks for the first and the last rival from a replica of an event with this context. */
  public void addEnds(CausalContext context, ReplicaId replica) {
    TreeSet<Long> own = boundaries.computeIfAbsent(replica, r -> new TreeSet<>());
    own.add(context.vector().get(replica));
    for (Dot dot : context.cloud()) {
      if (dot.replica().equals(replica)) {
        own.add(dot.sequence() - 1);
        own.add(dot.sequence());
      }
    }
  }

  /** Asks for every event of a replica after a sequence number, for events up to a time. */
  public void addAllAfter(ReplicaId replica, long sequence, HybridTimestamp time) {
    allAfter.merge(replica, sequence, Math::min);
    extendTo(time);
  }

  /** Keeps the needs for whole ranges of events in force up to a time. */
  public void extendTo(HybridTimestamp time) {
    until = until.max(time);
  }

  /** Adds other needs. */
  public void add(ConflictingEventNeeds other) {
    other.boundaries.forEach(
        (replica, more) -> boundaries.computeIfAbsent(replica, r -> new TreeSet<>()).addAll(more));
    other.allAfter.forEach((replica, sequence) -> addAllAfter(replica, sequence, other.until));
  }

  /** Forgets the needs for whole ranges of events, which may be large. */
  public void keepOnlyEnds() {
    allAfter.clear();
  }

  /** Returns whether nothing is asked for. */
  public boolean isEmpty() {
    return boundaries.isEmpty() && allAfter.isEmpty();
  }

  /** Returns whether these needs include the others. */
  public boolean covers(ConflictingEventNeeds other) {
    return other.boundaries.entrySet().stream()
            .allMatch(one -> boundariesOf(one.getKey()).containsAll(one.getValue()))
        && other.allAfter.entrySet().stream()
            .allMatch(one ->
                allAfter.getOrDefault(one.getKey(), Long.MAX_VALUE) <= one.getValue()
                    && until.compareTo(other.until) >= 0);
  }

  /** Returns whether a fold can meet these needs if it starts with these omissions. */
  public boolean allows(Omissions omissions) {
    VersionVector omitted = omissions.possiblyUpTo();
    return boundaries.entrySet().stream()
            .allMatch(one -> omitted.get(one.getKey()) <= one.getValue().first())
        && allAfter.entrySet().stream()
            .allMatch(one -> omitted.get(one.getKey()) <= one.getValue());
  }

  NavigableSet<Long> boundariesOf(ReplicaId replica) {
    TreeSet<Long> own = boundaries.get(replica);
    return own == null ? Collections.emptyNavigableSet() : own;
  }

  /** Returns the part of {@code wanted} that may be omitted once the fold has passed a time. */
  VersionVector cap(VersionVector wanted, HybridTimestamp passed) {
    if (allAfter.isEmpty() || passed.compareTo(until) > 0) {
      return wanted;
    }
    VersionVector capped = VersionVector.empty();
    for (Map.Entry<ReplicaId, Long> one : wanted.entries().entrySet()) {
      long most = allAfter.getOrDefault(one.getKey(), Long.MAX_VALUE);
      capped = capped.with(one.getKey(), Math.min(one.getValue(), most));
    }
    return capped;
  }

  @Override
  public boolean equals(@Nullable Object o) {
    return o instanceof ConflictingEventNeeds other && covers(other) && other.covers(this);
  }

  @Override
  public int hashCode() {
    return Objects.hash(boundaries, allAfter);
  }

  @Override
  public String toString() {
    return "RivalNeeds[ends at " + boundaries + ", all after " + allAfter + "]";
  }
}
