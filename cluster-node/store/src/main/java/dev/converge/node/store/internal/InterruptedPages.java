package dev.converge.node.store.internal;

import dev.converge.crdt.ORMap;
import dev.converge.crdt.Variant;
import dev.converge.node.store.internal.bucket.Buckets;
import dev.converge.node.store.internal.bucket.Page;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The deltas that had arrived for a page when its pull was abandoned. A page is joined only as a
 * whole, so without them a large value would never cross a link that breaks often. Not thread-safe.
 */
final class InterruptedPages {
  private final Map<Integer, ORMap<String, Variant>> deltas = new HashMap<>();

  void keep(int bucket, ORMap<String, Variant> given) {
    if (!Buckets.store(given).isEmpty()) {
      deltas.put(bucket, given);
    }
  }

  /** Returns the kept deltas if the page's peer would send all of them too; otherwise none. */
  ORMap<String, Variant> take(Page page) {
    ORMap<String, Variant> given = deltas.remove(page.bucket());
    if (given == null) {
      return Buckets.EMPTY;
    }
    // Dots that the earlier peer has reported as dead were removed by writes beyond its page.
    ORMap<String, Variant> live = Buckets.delta(Buckets.store(given), List.of());
    long alive = page.alive().size() - page.missing(Buckets.context(live)).size();
    return alive == Buckets.store(live).size() ? live : Buckets.EMPTY;
  }

  /** Drops the deltas that have since arrived in another way. */
  void dropJoined(LocalStore store) {
    deltas
        .entrySet()
        .removeIf(it ->
            Buckets.context(store.bucket(it.getKey()).state())
                .covers(Buckets.context(it.getValue())));
  }
}
