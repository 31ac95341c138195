package dev.converge.node.store.internal;

import dev.converge.node.store.DistributedData;
import dev.converge.node.store.internal.bucket.Buckets;
import dev.converge.node.store.internal.bucket.HeapCheck;
import java.util.List;

/**
 * The whole store of a node or the divided store of a worker, as the node's other parts see it.
 * Thread-safe.
 */
public interface NodeStore {
  DistributedData data();

  /** Returns the number of nodes or regions that share the store, including this one. */
  int nodes();

  /** See {@link ReplicatedStore#hasMetPeers}; on a worker, for all loaded shares. */
  boolean hasMetPeers();

  StoreCondition condition();

  /** Returns the number of keys in this process. */
  int size();

  /** Estimates the heap that they take. */
  long heapBytes();

  /** Returns the heap within which the store accepts writes. */
  static long heapCapacity() {
    return HeapCheck.capacity();
  }

  /** Returns the whole store; on a worker, that of its region. */
  StoreExport export();

  /**
   * Returns whether an operation on a key is sure to be brief, and to wait only briefly for the
   * lock of its bucket. Takes no lock itself.
   */
  static boolean isQuick(DistributedData data, String key) {
    return data instanceof ReplicatedStore whole
        && whole.local().bucket(Buckets.of(key)).isQuick(key);
  }

  /** Returns the peers whose store is ignored, because its process run seems to be an old one. */
  default List<String> ignoredPeers() {
    return List.of();
  }

  /** Adapts an undivided store, whose class is API and so cannot implement this interface. */
  static NodeStore of(ReplicatedStore whole) {
    return new NodeStore() {
      @Override
      public DistributedData data() {
        return whole;
      }

      @Override
      public List<String> ignoredPeers() {
        return whole.local().peerTracker().ignored();
      }

      @Override
      public int nodes() {
        return whole.nodes();
      }

      @Override
      public boolean hasMetPeers() {
        return whole.hasMetPeers();
      }

      @Override
      public StoreCondition condition() {
        return whole.condition();
      }

      @Override
      public int size() {
        return whole.size();
      }

      @Override
      public long heapBytes() {
        return whole.local().heapBytes();
      }

      @Override
      public StoreExport export() {
        return whole.export();
      }
    };
  }
}
