package dev.converge.node.store.internal.sync;

import dev.converge.crdt.binary.BinaryReader;
import dev.converge.crdt.binary.BinaryWriter;
import dev.converge.crdt.binary.DecodingException;
import dev.converge.crdt.binary.DecodingLimits;
import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.node.store.internal.bucket.BucketRange;
import dev.converge.node.store.internal.bucket.Buckets;
import dev.converge.node.store.internal.bucket.DotRuns;
import dev.converge.node.store.internal.bucket.Page;
import dev.converge.node.store.internal.sync.StoreMessage.Body;
import dev.converge.node.store.internal.sync.StoreMessage.BucketDots;
import dev.converge.node.store.internal.sync.StoreMessage.BucketPosition;
import dev.converge.node.store.internal.sync.StoreMessage.ChangedDigests;
import dev.converge.node.store.internal.sync.StoreMessage.Close;
import dev.converge.node.store.internal.sync.StoreMessage.Closed;
import dev.converge.node.store.internal.sync.StoreMessage.Compare;
import dev.converge.node.store.internal.sync.StoreMessage.DeltaRequest;
import dev.converge.node.store.internal.sync.StoreMessage.DeltaResponse;
import dev.converge.node.store.internal.sync.StoreMessage.Digests;
import dev.converge.node.store.internal.sync.StoreMessage.Equal;
import dev.converge.node.store.internal.sync.StoreMessage.PageRequest;
import dev.converge.node.store.internal.sync.StoreMessage.PageResponse;
import dev.converge.node.store.internal.sync.StoreMessage.Part;
import dev.converge.node.store.internal.sync.StoreMessage.Push;
import dev.converge.node.store.internal.sync.StoreMessage.PushAck;
import dev.converge.node.store.internal.sync.StoreMessage.Sender;
import dev.converge.node.store.internal.sync.StoreMessage.Status;
import dev.converge.node.store.internal.type.StoreFormat;
import dev.converge.node.store.internal.type.WireFormatException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.apache.pekko.serialization.SerializerWithStringManifest;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;

/**
 * The serializer of the store's messages, which Pekko instantiates from {@code
 * converge-store.conf}. It uses one manifest. A message consists of the {@link StoreFormat} header,
 * the sender, a tag for the kind of body, and the body's fields in order. Thread-safe.
 */
public final class StoreSerializer extends SerializerWithStringManifest {
  /** Part of the wire format: never change it. */
  static final int IDENTIFIER = 170_522;

  public static final String MANIFEST = "store";
  private static final int PUSH = 1;
  private static final int PUSH_ACK = 2;
  private static final int COMPARE = 3;
  private static final int EQUAL = 4;
  private static final int DIGESTS = 5;
  private static final int PAGE_REQUEST = 6;
  private static final int PAGE_RESPONSE = 7;
  private static final int DELTA_REQUEST = 8;
  private static final int DELTA_RESPONSE = 9;
  private static final int CLOSE = 10;
  private static final int CLOSED = 11;

  /** Sent only between the partitions of regions. */
  private static final int RANGE_DIGESTS = 12;

  /** Sent only to a peer that has given its digests a version. */
  private static final int COMPARE_SINCE = 13;

  private static final int CHANGED_DIGESTS = 14;

  private static final int BUCKET_SET_BYTES = Buckets.COUNT / Byte.SIZE;

  @Override
  public int identifier() {
    return IDENTIFIER;
  }

  @Override
  public String manifest(Object o) {
    if (o instanceof StoreMessage) {
      return MANIFEST;
    }
    throw new WireFormatException("cannot serialize a " + o.getClass().getName());
  }

  @Override
  public byte[] toBinary(Object o) {
    return toBinary(o, BucketRange.ALL);
  }

  /** Encodes a message of a store that holds only these buckets. */
  public byte[] toBinary(Object o, BucketRange buckets) {
    StoreMessage message = (StoreMessage) o;
    BinaryWriter out = new BinaryWriter(256);
    Sender from = message.from();
    StoreFormat.write(out).writeString(from.name()).writeVarint(from.process());
    out.writeLong(from.system());
    write(out, message.body(), buckets);
    return out.toByteArray();
  }

  private static void write(BinaryWriter out, Body body, BucketRange buckets) {
    switch (body) {
      case Push push -> {
        out.writeByte(PUSH).writeVarint(push.batch()).writeBoolean(push.isAwaited());
        writeAll(out, push.parts(), StoreSerializer::writePart);
      }
      case PushAck ack -> out.writeByte(PUSH_ACK).writeVarint(ack.batch());
      case Compare compare -> {
        if (compare.since() == 0) {
          out.writeByte(COMPARE).writeLong(compare.root());
        } else {
          out.writeByte(COMPARE_SINCE).writeLong(compare.root()).writeVarint(compare.since());
        }
      }
      case Equal equal -> out.writeByte(EQUAL).writeBoolean(equal.isAll());
      case Digests digests -> {
        if (buckets.equals(BucketRange.ALL)) {
          out.writeByte(DIGESTS);
        } else {
          out.writeByte(RANGE_DIGESTS).writeVarint(buckets.first()).writeVarint(buckets.end());
        }
        for (long digest : digests.digests().subList(buckets.first(), buckets.end())) {
          out.writeLong(digest);
        }
        out.writeBytes(asOneBucketSet(digests.status()));
      }
      case ChangedDigests digests -> {
        writeAll(
            out.writeByte(CHANGED_DIGESTS),
            List.copyOf(digests.changed().entrySet()),
            (o, it) -> o.writeVarint(it.getKey()).writeLong(it.getValue()));
        writeStatus(out.writeLong(digests.root()), digests.status());
      }
      case PageRequest request -> {
        out.writeByte(PAGE_REQUEST).writeVarint(request.pull());
        writeAll(
            out,
            request.buckets(),
            (o, position) -> writeDot(o.writeVarint(position.bucket()), position.after()));
      }
      case PageResponse pages -> {
        out.writeByte(PAGE_RESPONSE).writeVarint(pages.pull());
        writeAll(out, pages.pages(), StoreSerializer::writePage);
      }
      case DeltaRequest want -> {
        out.writeByte(DELTA_REQUEST).writeVarint(want.pull());
        writeAll(out, want.dots(), StoreSerializer::writeWanted);
      }
      case DeltaResponse given -> {
        out.writeByte(DELTA_RESPONSE).writeVarint(given.pull()).writeBoolean(given.isLast());
        writeAll(out, given.parts(), StoreSerializer::writePart);
      }
      case Close close -> {
        out.writeByte(CLOSE);
        writeAll(out, close.known(), StoreSerializer::writeWanted);
      }
      case Closed closed -> {
        out.writeByte(CLOSED);
        writeAll(out, closed.buckets(), (o, bucket) -> o.writeVarint(bucket));
      }
    }
  }

  private static BinaryWriter writeStatus(BinaryWriter out, Status status) {
    writeBuckets(out, status.partial());
    writeBuckets(out, status.pushing());
    return out.writeVarint(status.version());
  }

  /** Writes the distances between the buckets, so that a few cost only a few bytes. */
  private static void writeBuckets(BinaryWriter out, BitSet buckets) {
    out.writeVarint(buckets.cardinality());
    for (int last = 0, i = buckets.nextSetBit(0); i >= 0; last = i, i = buckets.nextSetBit(i + 1)) {
      out.writeVarint(i - last);
    }
  }

  /** Appends the status to the bits of the partial buckets, beyond the last bucket. */
  private static byte[] asOneBucketSet(Status status) {
    byte[] rest = writeStatus(new BinaryWriter(), status).toByteArray();
    byte[] all = Arrays.copyOf(status.partial().toByteArray(), BUCKET_SET_BYTES + rest.length);
    System.arraycopy(rest, 0, all, BUCKET_SET_BYTES, rest.length);
    return all;
  }

  private static void writeWanted(BinaryWriter out, BucketDots wanted) {
    wanted.dots().write(out.writeVarint(wanted.bucket()));
  }

  private static <T> void writeAll(
      BinaryWriter out, List<T> all, BiConsumer<BinaryWriter, T> writer) {
    out.writeVarint(all.size());
    all.forEach(each -> writer.accept(out, each));
  }

  private static void writePart(BinaryWriter out, Part part) {
    out.writeVarint(part.bucket()).writeVarint(part.base());
    out.writeBytes(part.delta().toArrayUnsafe());
  }

  private static void writePage(BinaryWriter out, Page page) {
    page.seen().write(out.writeVarint(page.bucket()));
    page.alive().write(out);
    writeDot(out, page.end());
  }

  private static void writeDot(BinaryWriter out, @Nullable Dot dot) {
    out.writeBoolean(dot != null);
    if (dot != null) {
      out.writeString(dot.replica().name()).writeVarint(dot.replica().incarnation());
      out.writeVarint(dot.sequence());
    }
  }

  /**
   * Decodes a message.
   *
   * @throws IllegalArgumentException if the bytes are malformed or the manifest is unknown
   */
  @Override
  public Object fromBinary(byte[] bytes, String manifest) {
    if (!manifest.equals(MANIFEST)) {
      throw new WireFormatException(
          "unknown serializer manifest '" + manifest + "'; upgrade this node");
    }
    try {
      return StoreFormat.read(
          new BinaryReader(bytes, DecodingLimits.DEFAULT),
          "a message",
          in ->
              new StoreMessage(
                  new Sender(in.readString(), in.readNatural(), in.readLong()), body(in)));
    } catch (DecodingException | IllegalArgumentException | ArithmeticException e) {
      throw new WireFormatException("malformed store message: " + e.getMessage(), e);
    }
  }

  private static Body body(BinaryReader in) {
    int kind = in.readByte();
    return switch (kind) {
      case PUSH ->
          new Push(in.readNatural(), in.readBoolean(), readAll(in, 2, StoreSerializer::part));
      case PUSH_ACK -> new PushAck(in.readNatural());
      case COMPARE -> new Compare(in.readLong(), 0);
      case COMPARE_SINCE -> new Compare(in.readLong(), in.readNatural());
      case CHANGED_DIGESTS -> changedDigests(in);
      case EQUAL -> new Equal(in.readBoolean());
      case DIGESTS -> digests(in, BucketRange.ALL);
      case RANGE_DIGESTS -> digests(in, new BucketRange(bucket(in), in.readInt(Buckets.COUNT)));
      case PAGE_REQUEST ->
          new PageRequest(
              in.readNatural(), readAll(in, 2, i -> new BucketPosition(bucket(i), dot(i))));
      case PAGE_RESPONSE ->
          new PageResponse(in.readNatural(), readAll(in, 4, StoreSerializer::page));
      case DELTA_REQUEST ->
          new DeltaRequest(in.readNatural(), readAll(in, 2, StoreSerializer::wanted));
      case DELTA_RESPONSE -> {
        long pull = in.readNatural();
        boolean isLast = in.readBoolean();
        yield new DeltaResponse(pull, readAll(in, 2, StoreSerializer::part), isLast);
      }
      case CLOSE -> new Close(readAll(in, 2, StoreSerializer::wanted));
      case CLOSED -> new Closed(readAll(in, 1, StoreSerializer::bucket));
      default ->
          throw new WireFormatException("unknown message kind " + kind + "; upgrade this node");
    };
  }

  private static Digests digests(BinaryReader in, BucketRange buckets) {
    List<Long> digests = new ArrayList<>(Buckets.COUNT);
    for (int i = 0; i < Buckets.COUNT; i++) {
      digests.add(buckets.contains(i) ? in.readLong() : 0L);
    }
    byte[] set = in.readBytes();
    if (set.length <= BUCKET_SET_BYTES) {
      return new Digests(digests, new Status(BitSet.valueOf(set), new BitSet(), 0));
    }
    byte[] rest = Arrays.copyOfRange(set, BUCKET_SET_BYTES, set.length);
    return new Digests(digests, status(new BinaryReader(rest, DecodingLimits.DEFAULT)));
  }

  private static ChangedDigests changedDigests(BinaryReader in) {
    Map<Integer, Long> changed = new TreeMap<>();
    for (int left = in.readCount(1 + Long.BYTES); left > 0; left--) {
      changed.put(bucket(in), in.readLong());
    }
    return new ChangedDigests(changed, in.readLong(), status(in));
  }

  private static Status status(BinaryReader in) {
    return new Status(buckets(in), buckets(in), in.readNatural());
  }

  private static BitSet buckets(BinaryReader in) {
    BitSet buckets = new BitSet();
    for (int bucket = 0, left = in.readCount(1); left > 0; left--) {
      bucket += in.readInt(Buckets.COUNT - 1 - bucket);
      buckets.set(bucket);
    }
    return buckets;
  }

  private static <T> List<T> readAll(
      BinaryReader in, int bytesEach, Function<BinaryReader, T> reader) {
    int count = in.readCount(bytesEach);
    List<T> all = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      all.add(reader.apply(in));
    }
    return all;
  }

  private static BucketDots wanted(BinaryReader in) {
    return new BucketDots(bucket(in), DotRuns.read(in));
  }

  private static Part part(BinaryReader in) {
    return new Part(bucket(in), in.readNatural(), ByteString.fromArrayUnsafe(in.readBytes()));
  }

  private static Page page(BinaryReader in) {
    return new Page(bucket(in), DotRuns.read(in), DotRuns.read(in), dot(in));
  }

  private static @Nullable Dot dot(BinaryReader in) {
    return in.readBoolean()
        ? new Dot(new ReplicaId(in.readString(), in.readNatural()), in.readNatural())
        : null;
  }

  private static int bucket(BinaryReader in) {
    return in.readInt(Buckets.COUNT - 1);
  }
}
