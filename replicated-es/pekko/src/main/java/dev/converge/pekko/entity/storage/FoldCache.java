package dev.converge.pekko.entity.storage;

import dev.converge.pekko.entity.memory.EntityMemory;
import java.lang.ref.SoftReference;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * A cache of folds by entity, each kept for a while after its last use, so that a paging reader
 * pays for a fold once and then only for new events. A fold cannot go back, so an entity has
 * several if its readers, such as two reactions, are at different positions. Beyond a limit in
 * bytes, the least recently used entities are dropped. The latest one stays whatever its size, but
 * its folds are only softly reachable. Thread-safe.
 *
 * @param <F> the type of the cached folds
 */
final class FoldCache<F> {
  private static final long KEPT_NANOS = TimeUnit.SECONDS.toNanos(30);

  /** The most folds of one entity. */
  static final int MAX_FOLDS = 8;

  /** The most bytes of an entity's folds, unless it has only one. */
  private static final long MAX_SHARED_BYTES = 16 << 20;

  private final LongSupplier nanoTime;

  private final long maxBytes;
  private final ToLongFunction<F> weigher;

  /** The cached folds by entity key, least recently used first. Guarded by itself. */
  private final Map<String, Kept<F>> kept = new LinkedHashMap<>(16, 0.75f, true);

  /** One entity's entry. Guarded by itself, except for its time and size. */
  private static final class Kept<F> {
    /** Least recently used first. */
    final List<Held<F>> folds = new ArrayList<>(1);

    volatile long usedAt;
    volatile long bytes = EntityMemory.BASE_BYTES;

    /** Removes and returns the fold that has come furthest, of those that can be used. */
    @Nullable F take(ToLongFunction<F> progress) {
      int bestIndex = -1;
      long furthest = -1;
      F best = null;
      for (int i = 0; i < folds.size(); i++) {
        F fold = folds.get(i).fold().get();
        long reached = fold == null ? -1 : progress.applyAsLong(fold);
        if (reached >= Math.max(0, furthest)) {
          bestIndex = i;
          furthest = reached;
          best = fold;
        }
      }
      if (best != null) {
        folds.remove(bestIndex);
      }
      return best;
    }

    void put(F fold, long size) {
      folds.add(new Held<>(new SoftReference<>(fold), size));
      long sum = folds.stream().mapToLong(Held::bytes).sum();
      while (folds.size() > MAX_FOLDS || (folds.size() > 1 && sum > MAX_SHARED_BYTES)) {
        sum -= folds.remove(0).bytes();
      }
      bytes = sum;
    }
  }

  private record Held<F>(SoftReference<F> fold, long bytes) {}

  FoldCache(LongSupplier nanoTime, long maxBytes, ToLongFunction<F> weigher) {
    this.maxBytes = maxBytes;
    this.weigher = weigher;
    this.nanoTime = nanoTime;
  }

  /**
   * Runs a query on a fold, one at a time for each entity.
   *
   * @param progress returns how far a fold has come; negative if it has passed what the query needs
   * @param renewed receives the nearest cached fold, if any, and returns the fold to query and to
   *     cache; null if there is nothing to query
   */
  <A> @Nullable A look(
      String key,
      ToLongFunction<F> progress,
      Function<@Nullable F, @Nullable F> renewed,
      Function<F, A> query) {
    Kept<F> one;
    synchronized (kept) {
      one = kept.computeIfAbsent(key, k -> new Kept<>());
      one.usedAt = nanoTime.getAsLong();
      trim();
    }
    synchronized (one) {
      // Taken out of the cache, because a failed read may leave the fold incomplete.
      F now = renewed.apply(one.take(progress));
      if (now == null) {
        return null;
      }
      A response = query.apply(now);
      one.put(now, weigher.applyAsLong(now));
      trim();
      return response;
    }
  }

  boolean contains(String key) {
    synchronized (kept) {
      return kept.containsKey(key);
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
