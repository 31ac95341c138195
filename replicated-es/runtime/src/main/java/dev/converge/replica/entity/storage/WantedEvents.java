package dev.converge.replica.entity.storage;

import dev.converge.crdt.clock.Dot;
import dev.converge.replica.entity.storage.HistoryFold.Position;
import java.util.Set;

/** The events that a fold of old history is to find. */
sealed interface WantedEvents {
  /** Returns whether all wanted events come after a position. */
  boolean areAfter(Position position);

  /** Returns whether all come before a position; those before {@code begin} are compacted. */
  boolean areBefore(Position position, Position begin);

  boolean contains(long index, Dot event, Position begin);

  /** Returns the size of payloads after which the remaining events may be left out. */
  long maxBytes();

  /** A page of the history, which begins later if its first events are compacted. */
  record Page(long from, int limit, long maxBytes) implements WantedEvents {
    @Override
    public boolean areAfter(Position position) {
      return position.events() <= from;
    }

    @Override
    public boolean areBefore(Position position, Position begin) {
      return position.events() >= end(begin);
    }

    @Override
    public boolean contains(long index, Dot event, Position begin) {
      return index >= from && index < end(begin);
    }

    private long end(Position begin) {
      return Math.max(begin.events(), from) + limit;
    }
  }

  record ByDot(Set<Dot> dots) implements WantedEvents {
    @Override
    public boolean areAfter(Position position) {
      return dots.stream().noneMatch(position.dots()::contains);
    }

    @Override
    public boolean areBefore(Position position, Position begin) {
      return dots.stream().allMatch(position.dots()::contains);
    }

    @Override
    public boolean contains(long index, Dot event, Position begin) {
      return dots.contains(event);
    }

    @Override
    public long maxBytes() {
      return Long.MAX_VALUE;
    }
  }
}
