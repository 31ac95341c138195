package dev.converge.engine.internal.fold;

import static dev.converge.crdt.internal.Backports.listOf;

import dev.converge.crdt.clock.CausalContext;
import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.event.ReplicatedEvent;
import dev.converge.engine.fold.RepeatedEvent;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The released events: a prefix of the total order, and of each replica's events. Their effect is
 * in the state that the other events are folded on.
 *
 * <p>Those that every future event has seen are <em>dropped</em>. The others are <em>kept</em>:
 * their outcome is fixed and they are never applied again, but later events can still conflict with
 * them.
 */
final class Released<S, E> {
  private long size;
  private HybridTimestamp time;
  private @Nullable Dot last;
  private VersionVector vector;
  private VersionVector dropped;

  /** The released entries kept as rivals, in the total order. */
  private final Map<Dot, Entry<S, E>> kept = new LinkedHashMap<>();

  /** The last entry of each replica that was omitted from {@link #kept}; see {@link Eviction}. */
  private VersionVector omitted = VersionVector.empty();

  /** True if some events were evicted, and are not known to be final and stable. */
  boolean isTentative;

  Released(FoldCheckpoint<S, E> start) {
    this.size = start.size();
    this.time = start.time();
    this.last = start.last();
    this.vector = start.vector();
    this.dropped = start.dropped();
    start.kept().forEach(one -> kept.put(one.dot(), new Entry<>(one)));
  }

  /** Takes in the next of the total order. */
  void add(Entry<S, E> entry) {
    Dot dot = entry.event.dot();
    // SUBTLE: what it had looked up names earlier entries, and so on: they would never be let go.
    entry.lookups = null;
    size++;
    if (isBefore(entry.event)) {
      time = entry.event.time();
      last = dot;
    } // else it came too late, and was folded all the same
    vector = vector.with(dot.replica(), dot.sequence());
    if (!entry.keys.isEmpty()) {
      kept.put(dot, entry);
    }
  }

  /**
   * Drops what is seen.
   *
   * @param seen what every event in memory and to come has seen
   * @return the entries that nothing will meet any more
   */
  List<Entry<S, E>> drop(VersionVector seen) {
    dropped = dropped.merge(seen.meet(vector));
    List<Entry<S, E>> gone = new ArrayList<>();
    for (Iterator<Entry<S, E>> all = kept.values().iterator(); all.hasNext(); ) {
      Entry<S, E> entry = all.next();
      if (dropped.contains(entry.event.dot())) {
        gone.add(entry);
        all.remove();
      }
    }
    if (dropped.covers(omitted)) {
      omitted = VersionVector.empty();
    }
    return gone;
  }

  void omit(Collection<Entry<S, E>> entries) {
    for (Entry<S, E> entry : entries) {
      Dot dot = entry.event.dot();
      kept.remove(dot);
      if (entry.counted && !omitted.contains(dot)) {
        omitted = omitted.with(dot.replica(), dot.sequence());
      }
    }
  }

  void resume(VersionVector omittedBefore) {
    omitted = omittedBefore;
    isTentative = true;
  }

  VersionVector omitted() {
    return omitted;
  }

  boolean isEmpty() {
    return last == null;
  }

  /** Returns whether all released events precede {@code event} in the total order. */
  boolean isBefore(ReplicatedEvent<E> event) {
    int byTime = time.compareTo(event.time());
    return last == null || byTime < 0 || (byTime == 0 && last.compareTo(event.dot()) < 0);
  }

  /** Returns whether an event with this context cannot have a rival among the dropped. */
  boolean isSeenBy(CausalContext context, VersionVector floor) {
    return FoldCheckpoint.sees(context, floor, dropped);
  }

  HybridTimestamp time() {
    return time;
  }

  long size() {
    return size;
  }

  VersionVector vector() {
    return vector;
  }

  VersionVector dropped() {
    return dropped;
  }

  Collection<Entry<S, E>> kept() {
    return kept.values();
  }

  FoldCheckpoint<S, E> checkpoint(
      S state,
      Collection<CountedRequest> requests,
      Collection<HeldConflict<E>> conflicts,
      List<RepeatedEvent> repeated,
      NumberedRequests numbered) {
    return new FoldCheckpoint<>(
        state,
        size,
        time,
        last,
        vector,
        dropped,
        listOf(kept.values().stream().map(Entry::judged)),
        List.copyOf(requests),
        List.copyOf(conflicts),
        repeated,
        numbered);
  }
}
