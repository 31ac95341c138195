package dev.converge.node.sync.gateway;

import dev.converge.edge.protocol.internal.EntityState;
import java.time.Duration;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Recently sent states and the patches between them. It evicts strictly by recency: the next patch
 * needs the newest version, which a cache that admits by frequency would reject once it is full.
 * Thread-safe.
 */
final class PatchBases {
  private static final long LIFETIME_NANOS = Duration.ofMinutes(30).toNanos();

  /** A whole state if {@code base} is null, else the patch sent to those who have {@code base}. */
  record Version(String key, int form, String seen, @Nullable String base) {}

  private record Kept(EntityState state, long bytes, long usedAt) {}

  private final long capacity;
  private final Map<Version, Kept> kept = new LinkedHashMap<>(16, 0.75f, true);
  private long used;

  PatchBases(long capacity) {
    this.capacity = capacity;
  }

  synchronized @Nullable EntityState get(Version version) {
    Kept found = kept.get(version);
    if (found == null) {
      return null;
    }
    kept.put(version, new Kept(found.state(), found.bytes(), System.nanoTime()));
    return found.state();
  }

  /** Keeps a state that takes {@code bytes} of heap, unless that exceeds the capacity. */
  synchronized void put(Version version, EntityState state, long bytes) {
    if (bytes <= capacity) {
      Kept replaced = kept.put(version, new Kept(state, bytes, System.nanoTime()));
      used += bytes - (replaced == null ? 0 : replaced.bytes());
      evict();
    }
  }

  /** Removes what exceeds the capacity or has expired. */
  synchronized void evict() {
    long now = System.nanoTime();
    for (Iterator<Kept> oldest = kept.values().iterator(); oldest.hasNext(); ) {
      Kept next = oldest.next();
      if (used <= capacity && now - next.usedAt() < LIFETIME_NANOS) {
        return;
      }
      used -= next.bytes();
      oldest.remove();
    }
  }

  synchronized void removeIf(Predicate<String> hasKey) {
    kept.keySet().removeIf(version -> hasKey.test(version.key()));
    used = kept.values().stream().mapToLong(Kept::bytes).sum();
  }
}
