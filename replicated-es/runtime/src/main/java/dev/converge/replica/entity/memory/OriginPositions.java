package dev.converge.replica.entity.memory;

import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.ReplicaId;
import java.util.Arrays;

/**
 * The positions of one origin's in-memory events of an entity, in the order of their dots. They are
 * kept in one array, because an object for each event would cost a cache miss for each step of a
 * search. Single-threaded.
 */
final class OriginPositions {
  private static final int TIME = 0;
  private static final int LSN = 1;
  private static final int POSITION = 2;
  private static final int WIDTH = 3;
  private static final long[] NONE = {};

  final ReplicaId origin;

  /** The sequence number of the last event that has left memory. */
  private long released;

  private long releasedLsn;
  private long[] cells = NONE;
  private int size;

  /** The number of events whose LSN is known; they come first. */
  private int known;

  OriginPositions(ReplicaId origin, long released, long releasedLsn) {
    this.origin = origin;
    this.released = released;
    this.releasedLsn = releasedLsn;
  }

  long released() {
    return released;
  }

  long releasedLsn() {
    return releasedLsn;
  }

  /** Returns the sequence number of the last event, in memory or released. */
  long last() {
    return released + size;
  }

  /** Returns the sequence number of the last event whose LSN is known. */
  long lastKnown() {
    return released + known;
  }

  boolean holds(long sequence) {
    return sequence > released && sequence <= last();
  }

  HybridTimestamp time(long sequence) {
    return HybridTimestamp.ofPacked(cells[cell(sequence) + TIME]);
  }

  long position(long sequence) {
    return cells[cell(sequence) + POSITION];
  }

  /** Returns the LSN of an event in memory or of the last released one; 0 if it is not known. */
  long lsn(long sequence) {
    return holds(sequence) ? cells[cell(sequence) + LSN] : sequence == released ? releasedLsn : 0;
  }

  private int cell(long sequence) {
    return (int) (sequence - released - 1) * WIDTH;
  }

  /** Adds the next event, whose LSN and position are not known yet. */
  void add(HybridTimestamp time) {
    int at = size++ * WIDTH;
    if (at == cells.length) {
      cells = Arrays.copyOf(cells, 2 * size * WIDTH);
    }
    cells[at + TIME] = time.packed();
    cells[at + LSN] = 0;
    cells[at + POSITION] = 0;
  }

  /** Records an event's position. Earlier events without an LSN get the same LSN. */
  void learned(long sequence, long lsn, long position) {
    if (!holds(sequence)) {
      return;
    }
    while (lsn > 0 && lastKnown() < sequence) {
      cells[known++ * WIDTH + LSN] = lsn;
    }
    if (position > 0) {
      cells[cell(sequence) + POSITION] = position;
    }
  }

  /** Drops the events up to a sequence number. */
  void release(long sequence) {
    int count = (int) Math.min(sequence - released, size);
    if (count > 0) {
      releasedLsn = Math.max(releasedLsn, lsn(released + count));
      released += count;
      size -= count;
      known = Math.max(0, known - count);
      System.arraycopy(cells, count * WIDTH, cells, 0, size * WIDTH);
      if (size == 0) {
        cells = NONE;
      }
    }
  }

  /** Returns the sequence number of the last event with a known LSN of at most {@code lsn}. */
  long upTo(long lsn) {
    return search(LSN, lsn, known);
  }

  /** Returns the sequence number of the last event at or before {@code time}. */
  long upTo(HybridTimestamp time) {
    return search(TIME, time.packed(), size);
  }

  private long search(int column, long most, int events) {
    int low = 0;
    int high = events;
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (cells[middle * WIDTH + column] <= most) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return released + low;
  }
}
