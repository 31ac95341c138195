package dev.converge.node.store.internal;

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
import dev.converge.node.store.Key;
import dev.converge.node.store.StoreLimitException;
import dev.converge.node.store.StoreType;
import dev.converge.node.store.internal.bucket.Buckets;
import dev.converge.node.store.internal.type.StoreFormat;
import dev.converge.node.store.internal.type.WireFormatException;
import dev.converge.replica.wire.SharedReplicaIds;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;

/**
 * Encodes a bucket's state or delta. The encoding consists of the {@link StoreFormat} header, the
 * sorted replicas with the lowest sequence number of each, the causal context as runs, and the dot
 * store as {@link StoreCodec} writes it. Equal states have equal encodings. Decoding treats its
 * input as untrusted, and throws a {@link WireFormatException} for anything unexpected.
 * Thread-safe; O(bytes · log bytes).
 */
public final class BucketCodec {
  private static final int MAX_DEPTH = 32;

  /** The maximum length of a run that does not begin at 1. */
  private static final long MAX_RUN = 10_000_000;

  private static final DecodingLimits LIMITS = DecodingLimits.DEFAULT.withMaxDepth(MAX_DEPTH);

  private BucketCodec() {}

  public static byte[] encode(ORMap<String, Variant> bucket) {
    List<Run> runs = new ArrayList<>(4);
    Buckets.context(bucket)
        .forEachRun((replica, first, last) -> runs.add(new Run(replica, first, last)));
    runs.sort(null);
    StoreCodec.Table table = table(runs);
    BinaryWriter out = new BinaryWriter(128);
    StoreFormat.write(out).writeVarint(table.replicas.length);
    for (int i = 0; i < table.replicas.length; i++) {
      ReplicaId replica = table.replicas[i];
      out.writeString(replica.name()).writeVarint(replica.incarnation());
      out.writeVarint(table.least[i]);
    }
    out.writeVarint(runs.size());
    for (Run run : runs) {
      table.write(out, run.replica(), run.first());
      out.writeVarint(run.last() - run.first());
    }
    StoreCodec.write(out, table, Buckets.store(bucket));
    return out.toByteArray();
  }

  /** Encodes a state's causal context without its values. */
  public static byte[] encodeSeen(ORMap<String, Variant> state) {
    return encode(
        Buckets.TYPE.restoreUnchecked(
            Causal.of(DotMap.<String, DotStore>none(), Buckets.context(state))));
  }

  private record Run(ReplicaId replica, long first, long last) implements Comparable<Run> {
    @Override
    public int compareTo(Run other) {
      int byReplica = replica.compareTo(other.replica);
      return byReplica != 0 ? byReplica : Long.compare(first, other.first);
    }
  }

  private static StoreCodec.Table table(List<Run> sorted) {
    ReplicaId[] replicas = new ReplicaId[sorted.size()];
    long[] least = new long[replicas.length];
    int count = 0;
    for (Run run : sorted) {
      if (count == 0 || !replicas[count - 1].equals(run.replica())) {
        replicas[count] = run.replica();
        least[count++] = run.first();
      }
    }
    return new StoreCodec.Table(Arrays.copyOf(replicas, count), least);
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
    ReplicaId[] replicas = new ReplicaId[count];
    long[] least = new long[count];
    for (int i = 0; i < count; i++) {
      ReplicaId replica = new ReplicaId(in.readString(), in.readNatural());
      if (i > 0 && replicas[i - 1].compareTo(replica) >= 0) {
        throw new WireFormatException("replicas out of order at " + replica);
      }
      replicas[i] = SharedReplicaIds.of(replica);
      least[i] = in.readNatural();
    }
    return new StoreCodec.Table(replicas, least);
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
