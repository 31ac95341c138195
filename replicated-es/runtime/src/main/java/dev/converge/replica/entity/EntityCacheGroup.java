package dev.converge.replica.entity;

import dev.converge.replica.memory.SharedAccount;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * The {@link EntityCache} of all partitions, which keep to one set of limits together. Thread-safe.
 */
final class EntityCacheGroup {
  /** The estimated heap of the live entities. */
  final SharedAccount bytes = new SharedAccount();

  /** The number of live entities. */
  final SharedAccount live = new SharedAccount();

  private final List<EntityCache> members = new CopyOnWriteArrayList<>();
  private int[] evictedKeys = new int[0];
  private volatile long displaced;

  void join(EntityCache member) {
    bytes.join(member.directory().bytes);
    live.join(member.directory().live);
    members.add(member);
  }

  void leave(EntityCache member) {
    members.remove(member);
    bytes.leave(member.directory().bytes);
    live.leave(member.directory().live);
  }

  /** Returns the one table of recently evicted keys; see {@link EvictionOrder}. */
  synchronized int[] evictedKeys(int capacity) {
    if (evictedKeys.length == 0) {
      evictedKeys = new int[Math.max(1, capacity)];
    }
    return evictedKeys;
  }

  /** See {@link EntityResources#displace}. For one thread. */
  void displace(long needed) {
    boolean isMore = needed > displaced;
    displaced = needed;
    if (isMore) {
      members.forEach(EntityCache::balanceIfOver);
    }
  }

  /** Returns the present limit of the heap. An eighth always remains, so that entities can work. */
  long maxBytes(EntityCache.Limits limits) {
    return Math.max(limits.bytes() / 8, limits.bytes() - displaced);
  }

  /** If the node is over a limit, asks the partitions that exceed their allowance to evict. */
  void reclaim(EntityCache.Limits limits) {
    if (bytes.total() > maxBytes(limits) || live.total() > limits.maxLive()) {
      members.forEach(EntityCache::balanceIfOver);
    }
  }

  /** Returns the number of entities that keep events which are not final. */
  long unsettled() {
    long count = 0;
    for (EntityCache member : members) {
      count += member.directory().unsettled.size();
    }
    return count;
  }

  /** Returns the heap of the entities above {@code smallBytes} that callers keep in memory. */
  long followedBytes(long smallBytes) {
    long followed = 0;
    for (EntityCache member : members) {
      for (EntityHandle handle : member.directory().waiting) {
        long size = handle.status.bytes();
        followed += size > smallBytes && !handle.isIdle() ? size : 0;
      }
    }
    return followed;
  }
}
