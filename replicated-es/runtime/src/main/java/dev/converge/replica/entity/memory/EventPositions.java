package dev.converge.replica.entity.memory;

import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The positions of an entity's in-memory events: in their origins' logs (LSN), in this node's
 * journal (position), and in time. Converts between log vectors, {origin → LSN}, and the entity's
 * dots. Of the released events, only the last of each origin is known.
 *
 * <p>Within one origin, dots, LSNs, positions and times increase together. An LSN of 0 is not known
 * yet; such an event gets the LSN of the next event whose LSN is known. Single-threaded; a look-up
 * costs O(replicas · log events).
 */
public final class EventPositions {
  /** Sorted by origin. */
  private OriginPositions[] lines = {};

  /** The highest position of all that was added. */
  private long last;

  /**
   * Creates the positions of an entity whose first events are in a snapshot.
   *
   * @param released the dots of those events
   * @param covered {origin → LSN} of the last of them from each origin
   * @param position the journal position up to which no other event is known
   */
  EventPositions(VersionVector released, VersionVector covered, long position) {
    last = position;
    released.forEach(
        (replica, sequence) -> added(new OriginPositions(replica, sequence, covered.get(replica))));
  }

  private OriginPositions added(OriginPositions line) {
    lines = Arrays.copyOf(lines, lines.length + 1);
    lines[lines.length - 1] = line;
    Arrays.sort(lines, Comparator.comparing(one -> one.origin));
    return line;
  }

  private @Nullable OriginPositions find(ReplicaId replica) {
    for (OriginPositions line : lines) {
      if (line.origin.equals(replica)) {
        return line;
      }
    }
    return null;
  }

  private OriginPositions line(ReplicaId replica) {
    OriginPositions line = find(replica);
    return line != null ? line : added(new OriginPositions(replica, 0, 0));
  }

  /** Adds the next event of its replica. */
  void add(Dot dot, HybridTimestamp time, long lsn, long position) {
    OriginPositions line = line(dot.replica());
    if (dot.sequence() != line.last() + 1) {
      throw new IllegalStateException("event " + dot + " is not the next event of its replica");
    }
    line.add(time);
    line.learned(dot.sequence(), lsn, position);
    passed(position);
  }

  /** Records an event's position from the journal, unless the event has left memory. */
  public void learned(Dot dot, long lsn, long position) {
    line(dot.replica()).learned(dot.sequence(), lsn, position);
    passed(position);
  }

  /**
   * Returns whether a row's event is already known; rows of one origin arrive in log order. Also
   * records the position of a locally minted event.
   *
   * @param origin null if only the row's bytes say so
   */
  boolean knows(@Nullable ReplicaId origin, long lsn, long position, ReplicaId self) {
    OriginPositions line = origin == null || lsn == 0 ? null : find(origin);
    if (line == null) {
      return false;
    }
    if (lsn > line.lsn(line.lastKnown())) {
      if (!self.equals(origin) || line.lastKnown() == line.last()) {
        return false;
      }
      line.learned(line.lastKnown() + 1, lsn, position);
    }
    passed(position);
    return true;
  }

  /** Advances past a row that is not an in-memory event. */
  void passed(long position) {
    last = Math.max(last, position);
  }

  /** Drops the positions of released events. */
  public void release(VersionVector released) {
    for (OriginPositions line : lines) {
      line.release(released.get(line.origin));
    }
  }

  /** Returns the entity's events known to be at or below these LSNs. */
  public VersionVector dotsUpTo(VersionVector lsns) {
    VersionVector dots = VersionVector.empty();
    for (OriginPositions line : lines) {
      long lsn = lsns.get(line.origin);
      if (lsn >= line.releasedLsn() && lsn > 0) {
        dots = dots.with(line.origin, line.upTo(lsn));
      }
    }
    return dots;
  }

  /**
   * Works like {@link #dotsUpTo} for stable LSNs, and includes released events, which are always
   * stable.
   */
  public VersionVector stableUpTo(VersionVector lsns) {
    VersionVector dots = dotsUpTo(lsns);
    for (OriginPositions line : lines) {
      dots = dots.with(line.origin, line.released());
    }
    return dots;
  }

  /** Returns the LSN of an event in memory; 0 if it is not known. */
  long lsnOf(Dot event) {
    OriginPositions line = find(event.replica());
    return line == null ? 0 : line.lsn(event.sequence());
  }

  /** Returns the journal position of an event in memory. */
  public long positionOf(Dot event) {
    return line(event.replica()).position(event.sequence());
  }

  /** Returns the LSNs of the events that {@link #release} would drop. */
  Map<Dot, Long> leaving(VersionVector released) {
    Map<Dot, Long> lsns = new HashMap<>();
    for (OriginPositions line : lines) {
      for (long sequence = line.released() + 1; sequence <= released.get(line.origin); sequence++) {
        lsns.put(new Dot(line.origin, sequence), line.lsn(sequence));
      }
    }
    return lsns;
  }

  /** Converts dots to {origin → LSN}, omitting unknown positions. */
  public VersionVector lsnsOf(VersionVector dots) {
    VersionVector lsns = VersionVector.empty();
    for (OriginPositions line : lines) {
      lsns = lsns.with(line.origin, line.lsn(dots.get(line.origin)));
    }
    return lsns;
  }

  /** Returns each replica's last released event as {origin → LSN}. */
  public VersionVector covered() {
    VersionVector lsns = VersionVector.empty();
    for (OriginPositions line : lines) {
      lsns = lsns.with(line.origin, line.releasedLsn());
    }
    return lsns;
  }

  /** Returns a journal position that precedes all rows in memory. */
  long startPosition() {
    long start = last;
    for (OriginPositions line : lines) {
      long first = line.released() + 1;
      if (line.holds(first)) {
        start = Math.min(start, Math.max(0, line.position(first) - 1));
      }
    }
    return start;
  }

  /** Returns the time of the first event after {@code time}; null if there is none. */
  public @Nullable HybridTimestamp firstAfter(HybridTimestamp time) {
    HybridTimestamp first = null;
    for (OriginPositions line : lines) {
      long next = line.upTo(time) + 1;
      if (line.holds(next)) {
        HybridTimestamp found = line.time(next);
        first = first == null || found.compareTo(first) < 0 ? found : first;
      }
    }
    return first;
  }

  /**
   * The event in memory that comes first in the total order.
   *
   * @param lsn its position in its origin's log; 0 if that is not known
   */
  public record Head(ReplicaId origin, HybridTimestamp time, long lsn) {}

  /** Returns the event that leaves memory next; null if there is none. */
  public @Nullable Head head() {
    Head head = null;
    for (OriginPositions line : lines) {
      long first = line.released() + 1;
      // By replica where times are equal, as the total order has it.
      if (line.holds(first) && (head == null || line.time(first).compareTo(head.time) < 0)) {
        head = new Head(line.origin, line.time(first), line.lsn(first));
      }
    }
    return head;
  }

  /**
   * Returns the latest time of those of these events that are in memory; null if one is not here.
   */
  @Nullable HybridTimestamp latest(VersionVector dots) {
    long[] latest = {0};
    dots.forEach((replica, sequence) -> {
      OriginPositions line = find(replica);
      if (line == null || sequence > line.last()) {
        latest[0] = Long.MAX_VALUE;
      } else if (line.holds(sequence)) {
        latest[0] = Math.max(latest[0], line.time(sequence).packed());
      }
    });
    return latest[0] == Long.MAX_VALUE ? null : HybridTimestamp.ofPacked(latest[0]);
  }
}
