package dev.converge.pekko.entity;

import java.lang.ref.SoftReference;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Folds of entities, each kept for a while after somebody looked: who reads page by page pays for a
 * fold once, and then for what is new. Where memory is short, they go at once. Thread-safe.
 *
 * @param <F> what is kept of an entity
 */
final class KeptFolds<F> {
  private static final long KEPT_NANOS = TimeUnit.SECONDS.toNanos(30);

  private final LongSupplier nanoTime;

  /** The cached folds by entity key. Guarded by itself. */
  private final Map<String, Kept<F>> kept = new HashMap<>();

  /** One entity. Guarded by itself, but for its time. */
  private static final class Kept<F> {
    @Nullable SoftReference<F> fold;
    volatile long usedAt;
  }

  KeptFolds(LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
  }

  /**
   * Asks something of a fold, one at a time of each entity.
   *
   * @param renewed given what is kept, if anything, gives what to ask and to keep; null if there is
   *     nothing to ask
   */
  <A> @Nullable A look(
      String key, Function<@Nullable F, @Nullable F> renewed, Function<F, A> question) {
    Kept<F> one;
    synchronized (kept) {
      one = kept.computeIfAbsent(key, k -> new Kept<>());
      one.usedAt = nanoTime.getAsLong();
    }
    synchronized (one) {
      F before = one.fold == null ? null : one.fold.get();
      one.fold = null; // if reading fails, what is in memory may be half of it
      F now = renewed.apply(before);
      if (now == null) {
        return null;
      }
      A answer = question.apply(now);
      one.fold = new SoftReference<>(now);
      return answer;
    }
  }

  /** Lets go those that nobody has looked at for a while. */
  void forgetIdle() {
    long now = nanoTime.getAsLong();
    synchronized (kept) {
      kept.values().removeIf(one -> now - one.usedAt > KEPT_NANOS);
    }
  }

  /** Clears the cache after the journal's contents were replaced. */
  void forgetAll() {
    synchronized (kept) {
      kept.clear();
    }
  }

  /** Evicts an entity whose rows were repaired or removed. Does not wait for readers. */
  void forget(String key) {
    synchronized (kept) {
      kept.remove(key);
    }
  }
}
