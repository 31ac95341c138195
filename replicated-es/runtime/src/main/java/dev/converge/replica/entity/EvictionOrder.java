package dev.converge.replica.entity;

import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the live entities to evict, after Yang et al., <em>FIFO Queues Are All You Need for Cache
 * Eviction</em> (S3-FIFO, 2023). A new entity is on probation. It is kept if it is used repeatedly,
 * or returns soon after its eviction; so a scan or a bulk load displaces only other entities on
 * probation. Busy entities are never chosen. Not thread-safe.
 */
final class EvictionOrder {
  /** The number of idle entities on probation. Small, so that they are collected while young. */
  static final int PROBATION = 256;

  /** The uses that end probation. A write that is read back is two, and does not. */
  static final int USES_TO_KEEP = 3;

  /** The longest idle time on probation. */
  static final long PROBATION_NANOS = 10_000_000_000L;

  private final Set<EntityHandle> probation = new LinkedHashSet<>();
  private final Set<EntityHandle> kept = new LinkedHashSet<>();

  /** Hashes of keys recently evicted from probation; a newer one overwrites an older one. */
  private final int[] evicted;

  /**
   * Creates an empty order.
   *
   * @param evicted has about as many elements as entities fit in memory. Partitions share it
   *     without a lock, because a lost update costs at most a reload
   */
  EvictionOrder(int[] evicted) {
    this.evicted = evicted;
  }

  /** Returns the number of entities. */
  int size() {
    return probation.size() + kept.size();
  }

  void add(EntityHandle entity) {
    int hash = hash(entity.key);
    (evicted[Math.floorMod(hash, evicted.length)] == hash ? kept : probation).add(entity);
  }

  void remove(EntityHandle entity) {
    if (!probation.remove(entity)) {
      kept.remove(entity);
    }
  }

  /** Spreads similar keys over a table of hashes. */
  static int hash(String key) {
    return (int) (((key.hashCode() + 1L) * 0x9E3779B97F4A7C15L) >>> 32);
  }

  /** Removes and returns an entity that overfills probation, or null. Amortized O(1). */
  @Nullable EntityHandle surplus() {
    // Entities finish in about the order in which they came: behind a few busy ones, all are busy.
    for (int busy = 0; busy < 2 && probation.size() > PROBATION; ) {
      int before = probation.size();
      EntityHandle victim = judgeOldestOnProbation();
      if (victim != null) {
        return victim;
      }
      busy += probation.size() == before ? 1 : 0;
    }
    return null;
  }

  /**
   * Removes and returns the idle entity that is least worth keeping; null if there is none.
   *
   * @param maxBusy gives up after so many busy entities; the next call looks at others
   */
  @Nullable EntityHandle victim(int maxBusy) {
    for (int left = Math.min(maxBusy, probation.size()); left > 0; left--) {
      EntityHandle victim = judgeOldestOnProbation();
      if (victim != null) {
        return victim;
      }
    }
    // The first round may only take the marks of use away.
    for (int left = 2 * kept.size(), busy = 0; left > 0 && busy < maxBusy; left--) {
      EntityHandle oldest = poll(kept);
      if (!oldest.isIdle()) {
        busy++;
      } else if (oldest.uses.get() == 0) {
        return oldest;
      }
      oldest.uses.set(0);
      kept.add(oldest);
    }
    return null;
  }

  private @Nullable EntityHandle judgeOldestOnProbation() {
    EntityHandle oldest = poll(probation);
    if (isWorthKeeping(oldest)) {
      kept.add(oldest);
    } else if (oldest.isIdle()) {
      return remembered(oldest);
    } else {
      probation.add(oldest);
    }
    return null;
  }

  /** The alarms for parked and late events are shown only while the entity is live. */
  private static boolean isWorthKeeping(EntityHandle entity) {
    return entity.uses.get() >= USES_TO_KEEP
        || entity.status.isAwaited()
        || entity.status.parked() > 0
        || !entity.status.cameTooLate().isEmpty();
  }

  private EntityHandle remembered(EntityHandle entity) {
    int hash = hash(entity.key);
    evicted[Math.floorMod(hash, evicted.length)] = hash;
    return entity;
  }

  /**
   * Removes entities that have been idle for too long. Looks at those on probation and at an eighth
   * of the others, so each is found within eight calls.
   */
  void expire(long idleNanos, Consumer<EntityHandle> evict) {
    for (int left = probation.size(); left > 0; left--) {
      EntityHandle oldest = poll(probation);
      if (isWorthKeeping(oldest)) {
        kept.add(oldest);
      } else if (oldest.idleNanos() > Math.min(idleNanos, PROBATION_NANOS) && oldest.isIdle()) {
        evict.accept(remembered(oldest));
      } else {
        probation.add(oldest);
      }
    }
    for (int left = Math.min(kept.size(), PROBATION + kept.size() / 8);
        left > 0 && !kept.isEmpty(); ) {
      EntityHandle oldest = poll(kept);
      if (oldest.idleNanos() > idleNanos && oldest.isIdle()) {
        evict.accept(oldest);
      } else {
        kept.add(oldest);
        left--;
      }
    }
  }

  private static EntityHandle poll(Set<EntityHandle> queue) {
    var entities = queue.iterator();
    EntityHandle oldest = entities.next();
    entities.remove();
    return oldest;
  }
}
