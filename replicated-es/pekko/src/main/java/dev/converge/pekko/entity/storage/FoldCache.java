package dev.converge.pekko.entity.storage;

import dev.converge.pekko.entity.memory.EntityMemory;
import java.lang.ref.SoftReference;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * A cache of folds by entity, each kept for a while after its last use, so that a paging reader
 * pays for a fold once and then only for new events. Beyond a limit in bytes, the least recently
 * used folds are dropped. The latest one stays whatever its size, but is only softly reachable.
 * Thread-safe.
 *
 * @param <F> the type of the cached folds
 */
final class FoldCache<F> {
  private static final long KEPT_NANOS = TimeUnit.SECONDS.toNanos(30);

  private final LongSupplier nanoTime;

  private final long maxBytes;
  private final ToLongFunction<F> weigher;

  /** The cached folds by entity key, least recently used first. Guarded by itself. */
  private final Map<String, Kept<F>> kept = new LinkedHashMap<>(16, 0.75f, true);

  /** One entity's entry. Guarded by itself, except for its time and size. */
  private static final class Kept<F> {
    @Nullable SoftReference<F> fold;
    volatile long usedAt;
    volatile long bytes = EntityMemory.BASE_BYTES;
  }

  FoldCache(LongSupplier nanoTime, long maxBytes, ToLongFunction<F> weigher) {
    this.maxBytes = maxBytes;
    this.weigher = weigher;
    this.nanoTime = nanoTime;
  }

  /**
   * Runs a query on a fold, one at a time for each entity.
   *
   * @param renewed receives the cached fold, if any, and returns the fold to query and to cache;
   *     null if there is nothing to query
   */
  <A> @Nullable A look(
      String key, Function<@Nullable F, @Nullable F> renewed, Function<F, A> query) {
    Kept<F> one;
    synchronized (kept) {
      one = kept.computeIfAbsent(key, k -> new Kept<>());
      one.usedAt = nanoTime.getAsLong();
      trim();
    }
    synchronized (one) {
      F before = one.fold == null ? null : one.fold.get();
      one.fold = null; // a failed read may leave the fold incomplete
      F now = renewed.apply(before);
      if (now == null) {
        return null;
      }
      A response = query.apply(now);
      one.fold = new SoftReference<>(now);
      one.bytes = weigher.applyAsLong(now);
      trim();
      return response;
    }
  }

  /** O(cached folds), which is little beside reading one. */
  private void trim() {
    synchronized (kept) {
      long bytes = kept.values().stream().mapToLong(one -> one.bytes).sum();
      Iterator<Kept<F>> oldest = kept.values().iterator();
      while (bytes > maxBytes && kept.size() > 1) {
        bytes -= oldest.next().bytes;
        oldest.remove();
      }
    }
  }

  /** Evicts the folds that have not been used for a while. */
  void forgetIdle() {
    long now = nanoTime.getAsLong();
    synchronized (kept) {
      kept.values().removeIf(one -> now - one.usedAt > KEPT_NANOS);
    }
  }

  /** Evicts the folds whose keys start with {@code prefix}. */
  void forgetAll(String prefix) {
    synchronized (kept) {
      kept.keySet().removeIf(key -> key.startsWith(prefix));
    }
  }

  /** Evicts an entity whose rows were repaired or removed. Does not wait for readers. */
  void forget(String key) {
    synchronized (kept) {
      kept.remove(key);
    }
  }
}
