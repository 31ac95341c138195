package dev.converge.pekko.entity;

import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.replica.EntityReplica;
import java.util.Collection;

/**
 * Old events of an entity that are in memory again, from one place of its history to another. All
 * of them are final.
 *
 * @param end the place behind them
 */
record Stretch<S, E>(EntityMemory<S, E> memory, Place end) {
  /**
   * A place in a history.
   *
   * @param events how many are before it
   * @param dots their names
   */
  record Place(long events, VersionVector dots) {
    /** Returns the place just after the released events. */
    static Place behindReleased(EntityReplica<?, ?> replica) {
      return new Place(replica.fold().released(), replica.fold().releasedVector());
    }
  }

  /** A selection of events to read. */
  interface Wanted {
    /** Returns whether all wanted events come after {@code place}. */
    boolean isAfter(Place place);

    /**
     * Returns whether all wanted events come before {@code place}.
     *
     * @param begin where the history begins; what is wanted of what comes before is lost
     */
    boolean isBefore(Place place, Place begin);

    /** Returns a page of a history. */
    static Wanted page(int from, int limit) {
      return new Wanted() {
        @Override
        public boolean isAfter(Place place) {
          return place.events() <= from;
        }

        @Override
        public boolean isBefore(Place place, Place begin) {
          return place.events() >= Math.max(begin.events(), from) + limit;
        }
      };
    }

    /** Selects events by dot. */
    static Wanted events(Collection<Dot> dots) {
      return new Wanted() {
        @Override
        public boolean isAfter(Place place) {
          return dots.stream().noneMatch(place.dots()::contains);
        }

        @Override
        public boolean isBefore(Place place, Place begin) {
          return dots.stream().allMatch(place.dots()::contains);
        }
      };
    }
  }

  /** Returns the place before the stretch's events. */
  Place begin() {
    return Place.behindReleased(memory.replica());
  }

  /** Returns whether all that is wanted is among them, or at the end of what is known to be old. */
  boolean has(Wanted wanted, Place gone) {
    Place begin = begin();
    return wanted.isAfter(begin) && (wanted.isBefore(end, begin) || end.events() >= gone.events());
  }
}
