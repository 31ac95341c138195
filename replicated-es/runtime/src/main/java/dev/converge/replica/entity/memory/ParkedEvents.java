package dev.converge.replica.entity.memory;

import dev.converge.crdt.clock.CausalContext;
import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.entity.internal.types.EventRecord;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The events of an entity that are stored but cannot be folded, because they have a newer schema
 * version than this node knows, or depend on such an event. Only their dots are kept here; the
 * events are read from the journal again after an upgrade. They are the last events of each
 * replica, because each event depends on its predecessor. Single-threaded; O(replicas) in memory.
 */
public final class ParkedEvents {
  private final TreeMap<ReplicaId, Range> ranges = new TreeMap<>();
  private @Nullable HybridTimestamp earliest;
  private long firstPosition = Long.MAX_VALUE;

  private record Range(long first, long last) {}

  /** Returns whether an event depends on a parked one. */
  boolean isBefore(EventRecord event) {
    return follows(event.dot().replica(), event.dot().sequence() - 1, event.context());
  }

  private boolean follows(ReplicaId replica, long sequence, CausalContext context) {
    for (Map.Entry<ReplicaId, Range> entry : ranges.entrySet()) {
      long first = entry.getValue().first();
      boolean isNext = entry.getKey().equals(replica) && sequence >= first;
      if (isNext || context.next(entry.getKey()).sequence() > first) {
        return true;
      }
    }
    return false;
  }

  /** Parks an event, the next of its replica; one that is parked already is skipped. */
  void add(Dot dot, HybridTimestamp time, long position) {
    ranges.merge(
        dot.replica(),
        new Range(dot.sequence(), dot.sequence()),
        (held, next) -> new Range(held.first(), Math.max(held.last(), next.last())));
    earliest = earliest == null || time.compareTo(earliest) < 0 ? time : earliest;
    firstPosition = Math.min(firstPosition, position);
  }

  /** Returns whether an event is parked. */
  public boolean contains(Dot dot) {
    Range range = ranges.get(dot.replica());
    return range != null && dot.sequence() >= range.first() && dot.sequence() <= range.last();
  }

  /** Returns whether any event of {@code replica} is parked. */
  public boolean hasOf(ReplicaId replica) {
    return ranges.containsKey(replica);
  }

  public boolean isEmpty() {
    return ranges.isEmpty();
  }

  /** Returns the number of parked events. */
  public long count() {
    return ranges.isEmpty()
        ? 0
        : ranges.values().stream().mapToLong(range -> range.last() - range.first() + 1).sum();
  }

  /** Caps a final time to just before the earliest parked event. */
  public HybridTimestamp heldBack(HybridTimestamp time) {
    return earliest == null || earliest.compareTo(time) > 0
        ? time
        : HybridTimestamp.ofPacked(Math.max(0, earliest.packed() - 1));
  }

  /** Returns a lower bound on the journal positions of parked events. */
  long firstPosition() {
    return firstPosition;
  }
}
