package dev.converge.node.store.internal.bucket;

import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryType;
import java.lang.management.MemoryUsage;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * Checks whether the heap is too full for the in-memory store to grow. A node that runs out of heap
 * spends its time in garbage collection, crashes, and cannot reload its data, so it rejects growth
 * before that.
 *
 * <p>The JVM reports the usage after the last collection of the old generation, and data may have
 * been deleted since. If that figure indicates a full heap, this class forces a collection to
 * confirm it, at a limited rate. Thread-safe.
 */
public final class HeapCheck implements BooleanSupplier {
  /** The part of the old generation that may be in use. */
  private static final double MOST = 0.85;

  private static final long LOOK_NANOS = 100_000_000;

  /** The least time between two collections: absolute, and as a multiple of one's duration. */
  private static final long COLLECT_NANOS = 10_000_000_000L;

  private static final int COLLECT_TIMES = 20;

  /** The fraction of the heap above which dropped caches count as large. */
  private static final double MUCH = 0.02;

  private final BooleanSupplier isFull;
  private final BooleanSupplier dropCaches;
  private final Runnable collect;
  private final LongSupplier nanos;
  private volatile long nextLook;
  private volatile boolean isKnownFull;
  private long nextCollect;

  /**
   * Watches this JVM's heap.
   *
   * @param dropCaches drops what is held softly, which the JVM counts as in use; returns its bytes
   */
  public HeapCheck(LongSupplier dropCaches) {
    this(
        HeapCheck::isOldFull,
        () -> dropCaches.getAsLong() > MUCH * Runtime.getRuntime().maxMemory(),
        System::gc,
        System::nanoTime);
  }

  /**
   * Watches an arbitrary heap.
   *
   * @param isFull whether it was full after the last collection
   * @param dropCaches drops caches; returns whether they were large
   */
  HeapCheck(
      BooleanSupplier isFull, BooleanSupplier dropCaches, Runnable collect, LongSupplier nanos) {
    this.isFull = isFull;
    this.dropCaches = dropCaches;
    this.collect = collect;
    this.nanos = nanos;
    this.nextLook = nanos.getAsLong();
    this.nextCollect = nextLook;
  }

  /** Returns whether the heap is full. */
  @Override
  public boolean getAsBoolean() {
    return nanos.getAsLong() - nextLook < 0 ? isKnownFull : look();
  }

  private synchronized boolean look() {
    long now = nanos.getAsLong();
    boolean isNowFull = isFull.getAsBoolean();
    if (isNowFull && now - nextCollect >= 0) {
      boolean hadCaches = dropCaches.getAsBoolean();
      collect.run();
      long took = nanos.getAsLong() - now;
      now += took;
      isNowFull = isFull.getAsBoolean();
      // Caches may fill the heap again in a moment, and no write is to be refused for them.
      nextCollect =
          hadCaches && !isNowFull ? now : now + Math.max(COLLECT_NANOS, COLLECT_TIMES * took);
    }
    isKnownFull = isNowFull;
    nextLook = now + LOOK_NANOS;
    return isNowFull;
  }

  /** Returns the bytes that long-lived objects can take, which some collectors limit. */
  public static long capacity() {
    return oldPools().stream()
        .mapToLong(pool -> pool.getUsage().getMax())
        .filter(max -> max > 0)
        .max()
        .orElse(Runtime.getRuntime().maxMemory());
  }

  private static List<MemoryPoolMXBean> oldPools() {
    // Young generations have no such threshold.
    return ManagementFactory.getMemoryPoolMXBeans().stream()
        .filter(pool -> pool.getType() == MemoryType.HEAP && pool.isUsageThresholdSupported())
        .toList();
  }

  private static boolean isOldFull() {
    for (MemoryPoolMXBean pool : oldPools()) {
      MemoryUsage usage = pool.getCollectionUsage();
      if (usage != null && usage.getMax() > 0 && usage.getUsed() > MOST * usage.getMax()) {
        return true;
      }
    }
    return false;
  }
}
