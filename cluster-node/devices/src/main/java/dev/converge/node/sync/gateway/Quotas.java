package dev.converge.node.sync.gateway;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import dev.converge.edge.protocol.internal.FrameCodec;
import dev.converge.edge.protocol.internal.WriteItem;
import dev.converge.node.load.RateLimit;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * The rate limits of each device at this gateway: writes per minute and bytes per day. They outlast
 * sessions. Thread-safe.
 */
final class Quotas {
  /**
   * The part of a batch that is within the quota.
   *
   * @param items how many of its first writes
   * @param after the milliseconds until the next one is
   */
  record Grant(int items, long after) {}

  /** The times at which the buckets are full again. */
  private static final class Buckets {
    long writes;
    long bytes;

    Buckets(long now) {
      writes = now;
      bytes = now;
    }
  }

  private final RateLimit.Rate writes;
  private final RateLimit.Rate bytes;
  private final Cache<String, Buckets> devices =
      Caffeine.newBuilder().executor(Runnable::run).maximumSize(200_000).build();

  /** Takes 0 for no limit. */
  Quotas(int writesPerMinute, long bytesPerDay) {
    this.writes = RateLimit.Rate.of(writesPerMinute, Duration.ofMinutes(1));
    this.bytes = RateLimit.Rate.of(bytesPerDay, Duration.ofDays(1));
  }

  /**
   * Charges as many writes as fit. The last may overdraw the bytes, and an all-or-nothing batch
   * both limits, so that none is stuck for its size.
   *
   * @param sender the device and its caller
   */
  Grant take(String sender, List<WriteItem> items, long nowMillis) {
    if (writes.each() == 0 && bytes.each() == 0) {
      return new Grant(items.size(), 0);
    }
    long now = TimeUnit.MILLISECONDS.toNanos(nowMillis);
    Buckets full = devices.get(sender, _ -> new Buckets(now));
    synchronized (full) {
      for (int i = 0; i < items.size(); i++) {
        long nanos = Math.max(writes.delay(full.writes, now), bytes.delay(full.bytes, now));
        long wait = Math.round((double) nanos / 1e6);
        if (wait > 0 && (i == 0 || !DeviceBatch.continues(items.get(i - 1), items.get(i)))) {
          return new Grant(i, wait);
        }
        full.writes = writes.charge(full.writes, 1, now);
        full.bytes = bytes.charge(full.bytes, FrameCodec.bytes(items.get(i).command()).length, now);
      }
    }
    return new Grant(items.size(), 0);
  }
}
