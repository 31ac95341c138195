package dev.converge.engine.internal.sync;

import static dev.converge.crdt.internal.Backports.listOf;

import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.event.ReplicatedEvent;
import dev.converge.engine.internal.causal.DotRange;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The events that a replica holds in memory, by dot, and the planner of what a peer lacks.
 * Single-threaded, mutable.
 *
 * <p>Invariant: the dots of each replica are contiguous from the first that was not released, and
 * their times grow.
 *
 * @param <E> the type of payloads
 */
public final class EventLog<E> {
  private final TreeMap<ReplicaId, List<ReplicatedEvent<E>>> byReplica = new TreeMap<>();
  private VersionVector released;
  private VersionVector vector;
  private HybridTimestamp latest;

  /** Creates an empty log. */
  public EventLog() {
    this(VersionVector.empty(), HybridTimestamp.ZERO);
  }

  /**
   * Creates a log whose first events are in a checkpoint.
   *
   * @param released the dots of those
   * @param latest the latest time of those
   */
  public EventLog(VersionVector released, HybridTimestamp latest) {
    this.released = released;
    this.vector = released;
    this.latest = latest;
  }

  /**
   * Takes in the next event of its replica. O(replicas).
   *
   * @throws IllegalArgumentException if it is not the next, or not later than the one before
   */
  public void add(ReplicatedEvent<E> event) {
    List<ReplicatedEvent<E>> events =
        byReplica.computeIfAbsent(event.replica(), replica -> new ArrayList<>());
    if (event.dot().sequence() != vector.get(event.replica()) + 1) {
      throw new IllegalArgumentException(
          "event "
              + event.dot()
              + " is not the next event of its replica; the log contains "
              + vector);
    }
    ReplicatedEvent<E> last = events.isEmpty() ? null : events.get(events.size() - 1);
    if (last != null && last.time().compareTo(event.time()) >= 0 && !event.continues(last)) {
      throw new IllegalArgumentException(
          "event " + event.dot() + " is not later than the previous event of its replica");
    }
    events.add(event);
    vector = vector.with(event.replica(), event.dot().sequence());
    latest = latest.max(event.time());
  }

  /** Returns the event with this dot, null if it is not in memory. O(log replicas). */
  public @Nullable ReplicatedEvent<E> get(Dot dot) {
    List<ReplicatedEvent<E>> events = byReplica.get(dot.replica());
    long at = dot.sequence() - released.get(dot.replica()) - 1;
    return events == null || at < 0 || at >= events.size() ? null : events.get((int) at);
  }

  /** Lets go of events. O(events held). */
  public void release(VersionVector upTo) {
    byReplica.forEach((replica, events) -> {
      long count = upTo.get(replica) - released.get(replica);
      if (count > 0) {
        events.subList(0, (int) Math.min(count, events.size())).clear();
      }
    });
    released = released.merge(upTo.meet(vector));
  }

  /**
   * Returns a log of the same events that starts earlier.
   *
   * @param start the dots of a checkpoint from before
   * @param latest the latest time of those
   * @param rows the events behind it, in any order; those in memory here may be missing, those not
   *     in this log are passed over
   * @throws IllegalArgumentException if events are missing
   */
  public EventLog<E> from(
      VersionVector start, HybridTimestamp latest, Collection<ReplicatedEvent<E>> rows) {
    Map<Dot, ReplicatedEvent<E>> all = new HashMap<>();
    rows.stream().filter(row -> vector.contains(row.dot())).forEach(row -> all.put(row.dot(), row));
    events().forEach(event -> all.put(event.dot(), event));
    EventLog<E> longer = new EventLog<>(start, latest);
    all.values().stream()
        .filter(event -> !start.contains(event.dot()))
        .sorted(ReplicatedEvent.TOTAL_ORDER)
        .forEach(longer::add);
    if (!longer.vector().equals(vector)) {
      throw new IllegalArgumentException(
          "the snapshot and the journal produce "
              + longer.vector()
              + ", but "
              + vector
              + " was expected");
    }
    return longer;
  }

  /** Returns the dots that were released. */
  public VersionVector released() {
    return released;
  }

  /** Returns the events in memory, by replica, then sequence number. */
  public List<ReplicatedEvent<E>> events() {
    return listOf(byReplica.values().stream().flatMap(List::stream));
  }

  /** Returns the event with this dot. */
  public Optional<ReplicatedEvent<E>> find(Dot dot) {
    return Optional.ofNullable(get(dot));
  }

  /** Returns the dots held, in memory or released. */
  public VersionVector vector() {
    return vector;
  }

  /** Returns the latest time of an event held; zero if there is none. */
  public HybridTimestamp latestTime() {
    return latest;
  }

  /**
   * Returns the events that a peer lacks, up to the limits. Ask again with {@link SyncBatch#upTo}
   * until {@link SyncBatch#complete}. Costs O(batch · log replicas), however much the peer lacks.
   *
   * @param theirs what the peer holds
   */
  public SyncBatch<E> missingFor(VersionVector theirs, SyncLimits<E> limits) {
    PriorityQueue<Cursor<E>> heads =
        new PriorityQueue<>(Comparator.comparing(Cursor::event, ReplicatedEvent.TOTAL_ORDER));
    if (!theirs.covers(released)) {
      return new SyncBatch<>(List.of(), theirs, false, releasedBeyond(theirs));
    }
    for (Map.Entry<ReplicaId, List<ReplicatedEvent<E>>> entry : byReplica.entrySet()) {
      long held = theirs.get(entry.getKey()) - released.get(entry.getKey());
      if (held < entry.getValue().size()) {
        heads.add(new Cursor<>(entry.getValue(), (int) held));
      }
    }
    List<ReplicatedEvent<E>> events = new ArrayList<>();
    VersionVector upTo = theirs;
    long bytes = 0;
    while (!heads.isEmpty() && events.size() < limits.maxEvents()) {
      ReplicatedEvent<E> event = heads.peek().event();
      bytes = Math.addExact(bytes, limits.size().applyAsLong(event));
      if (bytes > limits.maxBytes() && !events.isEmpty()) {
        break;
      }
      events.add(event);
      upTo = upTo.with(event.replica(), event.dot().sequence());
      Cursor<E> head = heads.remove();
      if (head.index() + 1 < head.events().size()) {
        heads.add(new Cursor<>(head.events(), head.index() + 1));
      }
    }
    return new SyncBatch<>(events, upTo, heads.isEmpty(), List.of());
  }

  private List<DotRange> releasedBeyond(VersionVector theirs) {
    List<DotRange> ranges = new ArrayList<>();
    released.forEach((replica, last) -> {
      if (last > theirs.get(replica)) {
        ranges.add(new DotRange(replica, theirs.get(replica) + 1, last));
      }
    });
    return ranges;
  }

  /**
   * Returns the events concurrent with the given one, regardless of conflict keys, in dot order.
   * Costs O(n).
   *
   * @param limit how many at most
   */
  public List<Dot> concurrentWith(ReplicatedEvent<E> event, int limit) {
    return listOf(
        byReplica.values().stream()
            .flatMap(List::stream)
            .filter(event::concurrentWith)
            .limit(limit)
            .map(ReplicatedEvent::dot));
  }

  private record Cursor<E>(List<ReplicatedEvent<E>> events, int index) {
    ReplicatedEvent<E> event() {
      return events.get(index);
    }
  }
}
