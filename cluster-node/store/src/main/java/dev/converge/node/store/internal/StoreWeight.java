package dev.converge.node.store.internal;

import dev.converge.crdt.causal.DotMap;
import dev.converge.crdt.causal.DotStore;
import dev.converge.node.store.internal.bucket.Buckets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * Estimates the heap of a store from the differences since the last estimate, so that writes pay
 * nothing for it. It keeps the states that it has weighed, so call it regularly. Thread-safe.
 */
final class StoreWeight {

  // Beside the encoded size. Fitted to the measured heap of counters and sets.
  private static final long KEY_BYTES = 90;
  private static final long DOT_BYTES = 100;

  private final List<LocalBucket> buckets;
  private final List<DotMap<String, DotStore>> weighed;
  private long bytes;

  StoreWeight(List<LocalBucket> buckets) {
    this.buckets = buckets;
    this.weighed =
        new ArrayList<>(Collections.nCopies(buckets.size(), Buckets.store(Buckets.EMPTY)));
  }

  synchronized long bytes(long keys) {
    for (int i = 0; i < buckets.size(); i++) {
      DotMap<String, DotStore> now = Buckets.store(buckets.get(i).state());
      DotMap<String, DotStore> before = weighed.get(i);
      if (now != before) {
        bytes += SizeGuard.growth(before, now) + DOT_BYTES * (now.size() - before.size());
        weighed.set(i, now);
      }
    }
    return bytes + KEY_BYTES * keys;
  }
}
