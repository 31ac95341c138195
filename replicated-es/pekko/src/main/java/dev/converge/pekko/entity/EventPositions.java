package dev.converge.pekko.entity;

import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The positions of an entity's in-memory events: in their origins' logs (LSN), in this node's
 * journal (position), and in time. Converts between log vectors, {origin → LSN}, and the entity's
 * dots. Of the released events, only the last of each origin is known.
 *
 * <p>Of one origin dots, LSNs, positions and times grow together. An LSN of 0 is not known yet; an
 * event behind which a known one follows counts as standing there. Single-threaded; a look-up costs
 * O(replicas · log events).
 */
final class EventPositions {
  private final TreeMap<ReplicaId, Line> lines = new TreeMap<>();

  /** The highest position of all that was added. */
  private long last;

  private static final class Place {
    final HybridTimestamp time;
    long lsn;
    long position;

    Place(HybridTimestamp time, long lsn, long position) {
      this.time = time;
      this.lsn = lsn;
      this.position = position;
    }
  }

  /** One origin's events. */
  private static final class Line {
    /** The last dot that has left memory. */
    long base;

    /** The LSN of the last released event. */
    long baseLsn;

    /** The positions of the events after the last released one. */
    final ArrayList<Place> places = new ArrayList<>();

    @Nullable Place at(long sequence) {
      long index = sequence - base - 1;
      return index < 0 || index >= places.size() ? null : places.get((int) index);
    }

    /** Counts the events with a known LSN of at most {@code lsn}. */
    int upTo(long lsn) {
      int low = 0;
      int high = places.size();
      while (low < high) {
        int middle = (low + high) >>> 1;
        long at = places.get(middle).lsn;
        if (at != 0 && at <= lsn) {
          low = middle + 1;
        } else {
          high = middle;
        }
      }
      return low;
    }

    /** Counts the events at or before {@code time}. */
    int upTo(HybridTimestamp time) {
      int low = 0;
      int high = places.size();
      while (low < high) {
        int middle = (low + high) >>> 1;
        if (places.get(middle).time.compareTo(time) <= 0) {
          low = middle + 1;
        } else {
          high = middle;
        }
      }
      return low;
    }

    long lastLsn() {
      int known = upTo(Long.MAX_VALUE);
      return known == 0 ? baseLsn : places.get(known - 1).lsn;
    }

    void learned(int index, long lsn) {
      for (int i = index; i >= 0 && places.get(i).lsn == 0; i--) {
        places.get(i).lsn = lsn;
      }
    }
  }

  /**
   * Creates the positions of an entity whose first events are in a checkpoint.
   *
   * @param released the dots of those
   * @param covered {origin → LSN}: of each origin the last of those
   * @param position the place in the journal up to which nothing else is known
   */
  EventPositions(VersionVector released, VersionVector covered, long position) {
    last = position;
    released.forEach(
        (replica, sequence) -> {
          Line line = line(replica);
          line.base = sequence;
          line.baseLsn = covered.get(replica);
        });
  }

  private Line line(ReplicaId replica) {
    return lines.computeIfAbsent(replica, one -> new Line());
  }

  /** Adds the next event of its replica. */
  void add(Dot dot, HybridTimestamp time, long lsn, long position) {
    Line line = line(dot.replica());
    if (dot.sequence() != line.base + line.places.size() + 1) {
      throw new IllegalStateException("the place of " + dot + " is not the next of its replica");
    }
    line.places.add(new Place(time, 0, position));
    learned(dot, lsn, position);
  }

  /** Records an event's position from the journal, unless the event has left memory. */
  void learned(Dot dot, long lsn, long position) {
    last = Math.max(last, position);
    Line line = line(dot.replica());
    Place place = line.at(dot.sequence());
    if (place != null && lsn > 0) {
      line.learned((int) (dot.sequence() - line.base - 1), lsn);
    }
    if (place != null && position > 0) {
      place.position = position;
    }
  }

  /**
   * Returns whether a row's event is already known; rows of one origin arrive in log order. Also
   * records the position of a locally minted event.
   *
   * @param origin null if only the row's bytes say so
   */
  boolean knows(@Nullable ReplicaId origin, long lsn, long position, ReplicaId self) {
    Line line = origin == null || lsn == 0 ? null : lines.get(origin);
    if (line == null) {
      return false;
    }
    if (lsn <= line.lastLsn()) {
      passed(position);
      return true;
    }
    int first = line.upTo(Long.MAX_VALUE);
    if (!self.equals(origin) || first == line.places.size()) {
      return false;
    }
    line.places.get(first).lsn = lsn;
    line.places.get(first).position = position;
    passed(position);
    return true;
  }

  /** Advances past a row that is not an in-memory event. */
  void passed(long position) {
    last = Math.max(last, position);
  }

  /** Drops the positions of released events. */
  void release(VersionVector released) {
    released.forEach(
        (replica, sequence) -> {
          Line line = line(replica);
          int count = (int) Math.min(sequence - line.base, line.places.size());
          if (count > 0) {
            line.baseLsn = Math.max(line.baseLsn, line.places.get(count - 1).lsn);
            line.base += count;
            line.places.subList(0, count).clear();
          }
        });
  }

  /** Returns the entity's events known to be at or below these LSNs. */
  VersionVector dotsUpTo(VersionVector lsns) {
    VersionVector dots = VersionVector.empty();
    for (Map.Entry<ReplicaId, Line> entry : lines.entrySet()) {
      Line line = entry.getValue();
      long lsn = lsns.get(entry.getKey());
      if (lsn >= line.baseLsn && lsn > 0) {
        dots = dots.with(entry.getKey(), line.base + line.upTo(lsn));
      }
    }
    return dots;
  }

  /**
   * Works like {@link #dotsUpTo} for stable LSNs, and includes released events, which are always
   * stable.
   */
  VersionVector stableUpTo(VersionVector lsns) {
    VersionVector dots = dotsUpTo(lsns);
    for (Map.Entry<ReplicaId, Line> entry : lines.entrySet()) {
      dots = dots.with(entry.getKey(), entry.getValue().base);
    }
    return dots;
  }

  /** Returns exactly the events at or below these LSNs; null if that needs a journal read. */
  @Nullable VersionVector exactlyUpTo(VersionVector lsns) {
    for (Map.Entry<ReplicaId, Line> entry : lines.entrySet()) {
      long lsn = lsns.get(entry.getKey());
      if (lsn > 0 && lsn < entry.getValue().baseLsn) {
        return null;
      }
    }
    return dotsUpTo(lsns);
  }

  /** Converts dots to {origin → LSN}, omitting unknown positions. */
  VersionVector lsnsOf(VersionVector dots) {
    VersionVector lsns = VersionVector.empty();
    for (Map.Entry<ReplicaId, Line> entry : lines.entrySet()) {
      Line line = entry.getValue();
      long sequence = dots.get(entry.getKey());
      Place place = line.at(sequence);
      long lsn = place != null ? place.lsn : sequence == line.base ? line.baseLsn : 0;
      lsns = lsns.with(entry.getKey(), lsn);
    }
    return lsns;
  }

  /** Returns each replica's last released event as {origin → LSN}. */
  VersionVector covered() {
    VersionVector lsns = VersionVector.empty();
    for (Map.Entry<ReplicaId, Line> entry : lines.entrySet()) {
      lsns = lsns.with(entry.getKey(), entry.getValue().baseLsn);
    }
    return lsns;
  }

  /** Returns a journal position that precedes all rows in memory. */
  long startPosition() {
    long start = last;
    for (Line line : lines.values()) {
      if (!line.places.isEmpty()) {
        start = Math.min(start, Math.max(0, line.places.get(0).position - 1));
      }
    }
    return start;
  }

  /** Returns the time of the first event after {@code time}; null if there is none. */
  @Nullable HybridTimestamp firstAfter(HybridTimestamp time) {
    HybridTimestamp first = null;
    for (Line line : lines.values()) {
      int index = line.upTo(time);
      if (index < line.places.size()) {
        HybridTimestamp found = line.places.get(index).time;
        first = first == null || found.compareTo(first) < 0 ? found : first;
      }
    }
    return first;
  }

  /**
   * The event in memory that comes first in the total order.
   *
   * @param lsn its place in its origin's log; 0 if that is not known
   */
  record Head(ReplicaId origin, HybridTimestamp time, long lsn) {}

  /** Returns the event that leaves memory next; null if there is none. */
  @Nullable Head head() {
    Head head = null;
    for (Map.Entry<ReplicaId, Line> entry : lines.entrySet()) {
      List<Place> places = entry.getValue().places;
      // By replica where times are equal, as the total order has it.
      if (!places.isEmpty() && (head == null || places.get(0).time.compareTo(head.time) < 0)) {
        head = new Head(entry.getKey(), places.get(0).time, places.get(0).lsn);
      }
    }
    return head;
  }

  /** Returns whether all these events are here, at or before {@code time}. */
  boolean areUpTo(VersionVector dots, HybridTimestamp time) {
    boolean[] are = {true};
    dots.forEach(
        (replica, sequence) -> {
          Line line = lines.get(replica);
          are[0] &= line != null && sequence <= line.base + line.upTo(time);
        });
    return are[0];
  }
}
