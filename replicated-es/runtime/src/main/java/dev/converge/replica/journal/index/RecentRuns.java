package dev.converge.replica.journal.index;

import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/**
 * The runs of small entities that were just read from the start. A load reads page after page until
 * one is empty; this answers the later pages without a query. Positions that compaction has removed
 * may remain, which readers tolerate. Thread-safe; at most some 300 KB for a node with up to 16
 * partitions.
 */
public final class RecentRuns {
  private static final int SLOTS = 256;
  private static final int MIN_SLOTS = 16;
  private static final int MAX_POSITIONS = 32;

  @SuppressWarnings("ArrayRecordComponent") // never compared, and its array is never changed
  private record Entry(String key, long version, long[] positions) {}

  private final AtomicReferenceArray<@Nullable Entry> entries;

  /** Creates the cache of one of so many partitions, a power of two. */
  public RecentRuns(int partitions) {
    this.entries = new AtomicReferenceArray<>(Math.max(MIN_SLOTS, SLOTS / partitions));
  }

  private int slot(String key) {
    return key.hashCode() & (entries.length() - 1);
  }

  /**
   * Returns all positions of an entity in runs, or null.
   *
   * @param version the {@link EntityIndex#version} after the index was asked for the entity
   */
  long @Nullable [] get(String key, long version) {
    Entry entry = entries.get(slot(key));
    return entry != null && entry.version() == version && entry.key().equals(key)
        ? entry.positions()
        : null;
  }

  /**
   * Remembers all positions of an entity in runs, if they are few.
   *
   * @param version the {@link EntityIndex#version} before they were read
   */
  void put(String key, long version, long[] positions) {
    if (positions.length <= MAX_POSITIONS) {
      entries.set(slot(key), new Entry(key, version, positions));
    }
  }
}
