package dev.converge.node.store;

import dev.converge.crdt.ORMap;
import dev.converge.crdt.Variant;
import dev.converge.crdt.binary.BinaryReader;
import dev.converge.crdt.binary.BinaryWriter;
import dev.converge.crdt.binary.DecodingException;
import dev.converge.crdt.binary.DecodingLimits;
import dev.converge.crdt.causal.Causal;
import dev.converge.crdt.causal.DotMap;
import dev.converge.crdt.causal.DotStore;
import dev.converge.crdt.clock.CausalContext;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.node.store.bucket.Buckets;
import dev.converge.node.store.bucket.DotRuns;
import dev.converge.node.store.type.StoreFormat;
import dev.converge.node.store.type.WireFormatException;
import dev.converge.pekko.wire.SharedReplicaIds;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Encodes a bucket's state or delta. The encoding consists of the {@link StoreFormat} header, the
 * sorted replicas with the lowest sequence number of each, the causal context as runs, and the dot
 * store as {@link StoreCodec} writes it. Equal states have equal encodings. Decoding treats its
 * input as untrusted, and throws a {@link WireFormatException} for anything unexpected.
 * Thread-safe; O(bytes · log bytes).
 */
final class BucketCodec {
  private static final int MAX_DEPTH = 32;

  /** The maximum length of a run that does not begin at 1. */
  private static final long MAX_RUN = 10_000_000;

  private static final DecodingLimits LIMITS = DecodingLimits.DEFAULT.withMaxDepth(MAX_DEPTH);

  private BucketCodec() {}

  public static byte[] encode(ORMap<String, Variant> bucket) {
    DotRuns seen = DotRuns.of(Buckets.context(bucket));
    TreeMap<ReplicaId, Long> least = new TreeMap<>();
    seen.forEachRun((replica, first, last) -> least.merge(replica, first, Math::min));
    StoreCodec.Table table = table(least);
    BinaryWriter out = new BinaryWriter(128);
    StoreFormat.write(out).writeVarint(least.size());
    least.forEach(
        (replica, first) ->
            out.writeString(replica.name()).writeVarint(replica.incarnation()).writeVarint(first));
    out.writeVarint(seen.runCount());
    seen.forEachRun(
        (replica, first, last) -> {
          table.write(out, replica, first);
          out.writeVarint(last - first);
        });
    StoreCodec.write(out, table, Buckets.store(bucket));
    return out.toByteArray();
  }

  /** Encodes a state's causal context without its values. */
  public static byte[] encodeSeen(ORMap<String, Variant> state) {
    return encode(
        Buckets.TYPE.restoreUnchecked(
            Causal.of(DotMap.<String, DotStore>none(), Buckets.context(state))));
  }

  private static StoreCodec.Table table(TreeMap<ReplicaId, Long> least) {
    Map<ReplicaId, Integer> index = new HashMap<>();
    for (ReplicaId replica : least.keySet()) {
      index.put(replica, index.size());
    }
    return new StoreCodec.Table(List.copyOf(least.keySet()), index, List.copyOf(least.values()));
  }

  /**
   * Reads what {@link #encode} wrote.
   *
   * @throws WireFormatException if the bytes are anything else
   */
  public static ORMap<String, Variant> decode(byte[] bytes) {
    try {
      return StoreFormat.read(new BinaryReader(bytes, LIMITS), "a bucket", BucketCodec::bucket);
    } catch (DecodingException
        | IllegalArgumentException
        | ArithmeticException
        | StoreLimitException e) {
      throw new WireFormatException("malformed bucket: " + e.getMessage(), e);
    }
  }

  private static ORMap<String, Variant> bucket(BinaryReader in) {
    StoreCodec.Table table = readTable(in);
    CausalContext context = context(in, table);
    DotStore store = StoreCodec.read(in, table);
    ORMap<String, Variant> bucket = Buckets.TYPE.restore(Causal.of(store, context));
    checkTypes(bucket);
    return bucket;
  }

  private static StoreCodec.Table readTable(BinaryReader in) {
    int count = in.readCount(4);
    List<ReplicaId> replicas = new ArrayList<>(count);
    List<Long> least = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      ReplicaId replica = new ReplicaId(in.readString(), in.readNatural());
      if (i > 0 && replicas.get(i - 1).compareTo(replica) >= 0) {
        throw new WireFormatException("replicas out of order at " + replica);
      }
      replicas.add(SharedReplicaIds.of(replica));
      least.add(in.readNatural());
    }
    return new StoreCodec.Table(replicas, Map.of(), least);
  }

  private static CausalContext context(BinaryReader in, StoreCodec.Table table) {
    int count = in.readCount(3);
    CausalContext context = CausalContext.empty();
    for (int i = 0; i < count; i++) {
      var first = table.read(in);
      long more = in.readNatural();
      if (first.sequence() > 1 && more > MAX_RUN) {
        throw new WireFormatException("run too long: " + more + " dots from " + first);
      }
      context =
          more == 0
              ? context.with(first)
              : context.withRange(
                  first.replica(), first.sequence(), Math.addExact(first.sequence(), more));
    }
    return context;
  }

  private static void checkTypes(ORMap<String, Variant> bucket) {
    DotMap<String, DotStore> store = Buckets.store(bucket);
    for (Map.Entry<String, DotStore> key : store) {
      Key.check(key.getKey());
      StoreType.checkChosen((DotMap<?, ?>) key.getValue());
    }
  }
}
