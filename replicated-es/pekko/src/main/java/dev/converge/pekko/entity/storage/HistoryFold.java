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
    JournalFold<S, E> fold, Place begin, Place end, AtomicLong nextMark) {
  /**
   * A position in a history.
   *
   * @param events the number of events before it
   * @param dots the dots of those events
   * @param finalTime the time up to which they are final
   */
  public record Place(long events, VersionVector dots, HybridTimestamp finalTime) {
    /** Returns the place behind some events, without regard to finality. */
    public static Place of(VersionVector dots) {
      long[] events = {0};
      dots.forEach((replica, sequence) -> events[0] += sequence);
      return new Place(events[0], dots, FoldLimits.END_OF_TIME);
    }
  }

  /** A selection of events to read. */
  public interface Wanted {
    /** Returns whether all wanted events come after {@code place}. */
    boolean isAfter(Place place);

    /**
     * Returns whether all wanted events come before {@code place}.
     *
     * @param begin where the history begins; what is wanted of what comes before is lost
     */
    boolean isBefore(Place place, Place begin);

    /**
     * Returns whether an event is wanted, or follows one that is, given those before it are not.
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
        public boolean isAfter(Place place) {
          return place.events() <= from;
        }

        @Override
        public boolean isBefore(Place place, Place begin) {
          return place.events() >= Math.max(begin.events(), from) + limit;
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
        public boolean isAfter(Place place) {
          return all.stream().noneMatch(place.dots()::contains);
        }

        @Override
        public boolean isBefore(Place place, Place begin) {
          return all.stream().allMatch(place.dots()::contains);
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

  /** Returns whether all that is wanted lies ahead, or up to the end of what is released. */
  boolean reaches(Wanted wanted, Place gone) {
    return wanted.isAfter(Place.of(memory().replica().fold().releasedVector()))
        && (wanted.isBefore(end, begin) || end.dots().equals(gone.dots()));
  }

  /** Returns whether no event that arrived since it was started can precede what it has folded. */
  boolean isCurrent(Place gone) {
    return end.dots().equals(gone.dots())
        || memory().replica().latestTime().compareTo(end.finalTime()) <= 0;
  }
}
