package dev.converge.node.store.internal.bucket;

import dev.converge.crdt.ORMap;
import dev.converge.crdt.Variant;
import dev.converge.crdt.causal.Causal;
import dev.converge.crdt.causal.CausalType;
import dev.converge.crdt.causal.DotMap;
import dev.converge.crdt.causal.DotStore;
import dev.converge.crdt.clock.CausalContext;
import dev.converge.crdt.clock.Dot;
import java.util.Collection;

/** The assignment of keys to buckets. Part of the wire format: the same on every node, for ever. */
public final class Buckets {
  /** The number of buckets: a million keys give about 250 in each. */
  public static final int COUNT = 4_096;

  /** The type of a bucket's state. */
  public static final CausalType<ORMap<String, Variant>> TYPE = ORMap.type(Variant.type());

  /** The empty bucket. */
  public static final ORMap<String, Variant> EMPTY = TYPE.empty();

  private Buckets() {}

  /** Returns the bucket of {@code key}: FNV-1a over its UTF-16 code units, with a final mix. */
  public static int of(String key) {
    int hash = 0x811c9dc5;
    for (int i = 0; i < key.length(); i++) {
      hash = (hash ^ key.charAt(i)) * 0x01000193;
    }
    hash ^= hash >>> 15;
    hash *= 0x2c1b3c6d;
    hash ^= hash >>> 12;
    return hash & COUNT - 1;
  }

  /** Returns the partition that holds a bucket in a region: each has a contiguous range. */
  public static int partitionOf(int bucket, int partitions) {
    return bucket * partitions / COUNT;
  }

  /** Returns the delta of {@code store}, which has also seen {@code replaced}. */
  public static ORMap<String, Variant> delta(
      DotMap<String, DotStore> store, Collection<Dot> replaced) {
    return TYPE.restoreUnchecked(Causal.delta(store, replaced));
  }

  /** Returns the delta that takes away {@code dots}. */
  public static ORMap<String, Variant> removal(Collection<Dot> dots) {
    return delta(DotMap.none(), dots);
  }

  /** Returns the same values with their context extended by {@code context}. */
  public static ORMap<String, Variant> widened(
      ORMap<String, Variant> state, CausalContext context) {
    return context == state.causal().context()
        ? state
        : TYPE.restoreUnchecked(Causal.of(state.causal().store(), context));
  }

  public static DotMap<String, DotStore> store(ORMap<String, Variant> state) {
    return state.causal().store();
  }

  public static CausalContext context(ORMap<String, Variant> state) {
    return state.causal().context();
  }
}
