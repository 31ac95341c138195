package dev.converge.pekko.entity.storage;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * {@link AppliedEvents} by entity. A full cache rejects new entries: a reader visits the entities
 * in rounds, so the least recently used entry is the one that it needs next. Thread-safe.
 */
final class AppliedEventCache {
  private static final long KEPT_NANOS = TimeUnit.MINUTES.toNanos(5);
  private static final int ENTRY_BYTES = 200;

  private record Entry(AppliedEvents events, long bytes, long storedAt) {}

  private final LongSupplier nanoTime;
  private final long maxBytes;
  private final Map<String, Entry> entries = new HashMap<>();
  private long bytes;
  private long invalidations;

  AppliedEventCache(LongSupplier nanoTime, long maxBytes) {
    this.nanoTime = nanoTime;
    this.maxBytes = maxBytes;
  }

  synchronized @Nullable AppliedEvents get(String key) {
    Entry entry = entries.get(key);
    return entry == null ? null : entry.events();
  }

  /** Returns the value for {@link #put}; read it before the fold starts. */
  synchronized long version() {
    return invalidations;
  }

  /** Replaces an entry, unless rows have changed since {@code version}, or there is no room. */
  synchronized void put(String key, @Nullable AppliedEvents events, long version) {
    remove(key);
    if (events != null && version == invalidations) {
      long size = ENTRY_BYTES + 2L * key.length() + events.bytes();
      if (bytes + size <= maxBytes) {
        entries.put(key, new Entry(events, size, nanoTime.getAsLong()));
        bytes += size;
      }
    }
  }

  /** Frees an entry that its reader has finished. */
  synchronized void remove(String key) {
    Entry removed = entries.remove(key);
    bytes -= removed == null ? 0 : removed.bytes();
  }

  /** Evicts an entity whose rows have changed. */
  synchronized void invalidate(String key) {
    invalidations++;
    remove(key);
  }

  synchronized void invalidateAll(String prefix) {
    invalidations++;
    entries.keySet().stream().filter(key -> key.startsWith(prefix)).toList().forEach(this::remove);
  }

  synchronized void expire() {
    long now = nanoTime.getAsLong();
    if (entries.values().removeIf(entry -> now - entry.storedAt() > KEPT_NANOS)) {
      bytes = entries.values().stream().mapToLong(Entry::bytes).sum();
    }
  }
}
