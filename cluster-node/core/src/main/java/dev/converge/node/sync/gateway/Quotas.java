package dev.converge.node.sync.gateway;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import dev.converge.edge.protocol.FrameCodec;
import dev.converge.edge.protocol.WriteItem;
import java.util.List;

/**
 * The writes a minute and bytes a day of each device at this gateway, as two token buckets. They
 * outlast sessions. Thread-safe.
 */
final class Quotas {
  private static final double MINUTE = 60_000;
  private static final double DAY = 86_400_000;

  /**
   * The part of a batch that is within the quota.
   *
   * @param items how many of its first writes
   * @param after the milliseconds until the next one is
   */
  record Grant(int items, long after) {}

  /** The times at which the buckets are full again. */
  private static final class Buckets {
    double writes;
    double bytes;
  }

  private final double millisPerWrite;
  private final double millisPerByte;
  private final Cache<String, Buckets> devices =
      Caffeine.newBuilder().executor(Runnable::run).maximumSize(200_000).build();

  /** Takes 0 for no limit. */
  Quotas(int writesPerMinute, long bytesPerDay) {
    this.millisPerWrite = writesPerMinute == 0 ? 0 : MINUTE / writesPerMinute;
    this.millisPerByte = bytesPerDay == 0 ? 0 : DAY / bytesPerDay;
  }

  /**
   * Charges as many writes as fit. The last may overdraw the bytes, so that none is stuck for its
   * size.
   *
   * @param sender the device and its caller
   */
  Grant take(String sender, List<WriteItem> items, long now) {
    if (millisPerWrite == 0 && millisPerByte == 0) {
      return new Grant(items.size(), 0);
    }
    Buckets full = devices.get(sender, first -> new Buckets());
    synchronized (full) {
      for (int i = 0; i < items.size(); i++) {
        long wait =
            Math.round(
                Math.max(full.writes + millisPerWrite - MINUTE, full.bytes + millisPerByte - DAY)
                    - now);
        if (wait > 0) {
          return new Grant(i, wait);
        }
        full.writes = Math.max(full.writes, (double) now) + millisPerWrite;
        full.bytes =
            Math.max(full.bytes, (double) now)
                + millisPerByte * FrameCodec.bytes(items.get(i).command()).length;
      }
    }
    return new Grant(items.size(), 0);
  }
}
