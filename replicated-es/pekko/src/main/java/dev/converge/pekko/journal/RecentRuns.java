package dev.converge.pekko.journal;

import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/**
 * The runs of small entities that were just read from the start. A load reads page after page until
 * one is empty; this answers the later pages without a query. Positions that compaction has removed
 * may remain, which readers tolerate. Thread-safe; at most some 300 KB.
 */
final class RecentRuns {
  private static final int SLOTS = 256;
  private static final int MAX_POSITIONS = 32;

  @SuppressWarnings("ArrayRecordComponent") // never compared, and its array is never changed
  private record Entry(String key, long version, long[] positions) {}

  private final AtomicReferenceArray<@Nullable Entry> entries = new AtomicReferenceArray<>(SLOTS);

  /**
   * Returns all positions of an entity in runs, or null.
   *
   * @param version the {@link EntityIndex#version} after the index was asked for the entity
   */
  long @Nullable [] get(String key, long version) {
    Entry entry = entries.get(key.hashCode() & (SLOTS - 1));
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
      entries.set(key.hashCode() & (SLOTS - 1), new Entry(key, version, positions));
    }
  }
}
