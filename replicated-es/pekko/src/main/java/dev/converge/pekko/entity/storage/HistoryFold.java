package dev.converge.pekko.entity.storage;

import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.pekko.entity.memory.EntityMemory;
import dev.converge.pekko.entity.memory.FoldLimits;
import java.util.Collection;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A fold of an entity's released events, which advances from one position in its history towards
 * another as events are requested.
 *
 * @param begin where the fold started
 * @param end the position after its last event
 * @param nextMark the number of events from which another mark is due
 */
public record HistoryFold<S, E>(
    JournalFold<S, E> fold, Position begin, Position end, AtomicLong nextMark) {
  /**
   * A position in a history.
   *
   * @param events the number of events before it
   * @param dots the dots of those events
   * @param finalTime the time up to which they are final
   */
  public record Position(long events, VersionVector dots, HybridTimestamp finalTime) {
    /** Returns the position after some events, without regard to finality. */
    public static Position of(VersionVector dots) {
      long[] events = {0};
      dots.forEach((replica, sequence) -> events[0] += sequence);
      return new Position(events[0], dots, FoldLimits.END_OF_TIME);
    }
  }

  /** A selection of events to read. */
  public interface Wanted {
    /** Returns whether all wanted events come after {@code position}. */
    boolean isAfter(Position position);

    /**
     * Returns whether all wanted events come before {@code position}.
     *
     * @param begin where the history begins; wanted events before it are lost
     */
    boolean isBefore(Position position, Position begin);

    /**
     * Returns whether the selection starts at or before an event, given that no earlier event is
     * wanted.
     */
    boolean startsAt(long index, Dot event);

    /**
     * Returns whether the events in memory are enough although some wanted ones are missing.
     *
     * @param end the number of events up to the last one in memory
     * @param bytes their encoded size
     */
    default boolean isFull(long end, long bytes) {
      return false;
    }

    /** Returns a page of a history. */
    static Wanted page(int from, int limit) {
      return page(from, limit, Long.MAX_VALUE);
    }

    /** Returns a page of a history that may end once it has {@code maxBytes}. */
    static Wanted page(int from, int limit, long maxBytes) {
      return new Wanted() {
        @Override
        public boolean isFull(long end, long bytes) {
          return end > from && bytes > maxBytes;
        }

        @Override
        public boolean isAfter(Position position) {
          return position.events() <= from;
        }

        @Override
        public boolean isBefore(Position position, Position begin) {
          return position.events() >= Math.max(begin.events(), from) + limit;
        }

        @Override
        public boolean startsAt(long index, Dot event) {
          return index >= from;
        }
      };
    }

    /** Selects events by dot. */
    static Wanted events(Collection<Dot> dots) {
      Set<Dot> all = Set.copyOf(dots);
      return new Wanted() {
        @Override
        public boolean isAfter(Position position) {
          return all.stream().noneMatch(position.dots()::contains);
        }

        @Override
        public boolean isBefore(Position position, Position begin) {
          return all.stream().allMatch(position.dots()::contains);
        }

        @Override
        public boolean startsAt(long index, Dot event) {
          return all.contains(event);
        }
      };
    }
  }

  EntityMemory<S, E> memory() {
    return fold.memory();
  }

  /** Returns the number of events that it has released; -1 if a wanted one is among them. */
  long progressTowards(Wanted wanted) {
    Position released = Position.of(memory().replica().fold().releasedVector());
    return wanted.isAfter(released) ? released.events() : -1;
  }

  /** Returns whether all that is wanted lies ahead, or up to the end of what is released. */
  boolean reaches(Wanted wanted, Position gone) {
    return progressTowards(wanted) >= 0
        && (wanted.isBefore(end, begin) || end.dots().equals(gone.dots()));
  }

  /** Returns whether no event that arrived since it was started can precede what it has folded. */
  boolean isCurrent(Position gone) {
    return end.dots().equals(gone.dots())
        || memory().replica().latestTime().compareTo(end.finalTime()) <= 0;
  }
}
