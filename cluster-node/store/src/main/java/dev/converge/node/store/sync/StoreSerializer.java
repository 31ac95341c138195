package dev.converge.node.store.sync;

import dev.converge.crdt.binary.BinaryReader;
import dev.converge.crdt.binary.BinaryWriter;
import dev.converge.crdt.binary.DecodingException;
import dev.converge.crdt.binary.DecodingLimits;
import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.node.store.bucket.BucketRange;
import dev.converge.node.store.bucket.Buckets;
import dev.converge.node.store.bucket.DotRuns;
import dev.converge.node.store.bucket.Page;
import dev.converge.node.store.sync.StoreMessage.Body;
import dev.converge.node.store.sync.StoreMessage.BucketDots;
import dev.converge.node.store.sync.StoreMessage.BucketPosition;
import dev.converge.node.store.sync.StoreMessage.Close;
import dev.converge.node.store.sync.StoreMessage.Closed;
import dev.converge.node.store.sync.StoreMessage.Compare;
import dev.converge.node.store.sync.StoreMessage.DeltaRequest;
import dev.converge.node.store.sync.StoreMessage.DeltaResponse;
import dev.converge.node.store.sync.StoreMessage.Digests;
import dev.converge.node.store.sync.StoreMessage.Equal;
import dev.converge.node.store.sync.StoreMessage.PageRequest;
import dev.converge.node.store.sync.StoreMessage.PageResponse;
import dev.converge.node.store.sync.StoreMessage.Part;
import dev.converge.node.store.sync.StoreMessage.Push;
import dev.converge.node.store.sync.StoreMessage.PushAck;
import dev.converge.node.store.sync.StoreMessage.Sender;
import dev.converge.node.store.type.StoreFormat;
import dev.converge.node.store.type.WireFormatException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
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

  /** Sent only between the partitions of regions, so releases without regions never see it. */
  private static final int RANGE_DIGESTS = 12;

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
    if (body instanceof Push push) {
      out.writeByte(PUSH).writeVarint(push.batch()).writeBoolean(push.isAwaited());
      writeAll(out, push.parts(), StoreSerializer::writePart);
    } else if (body instanceof PushAck ack) {
      out.writeByte(PUSH_ACK).writeVarint(ack.batch());
    } else if (body instanceof Compare compare) {
      out.writeByte(COMPARE).writeLong(compare.root());
    } else if (body instanceof Equal equal) {
      out.writeByte(EQUAL).writeBoolean(equal.isAll());
    } else if (body instanceof Digests digests) {
      if (buckets.equals(BucketRange.ALL)) {
        out.writeByte(DIGESTS);
      } else {
        out.writeByte(RANGE_DIGESTS).writeVarint(buckets.first()).writeVarint(buckets.end());
      }
      for (long digest : digests.digests().subList(buckets.first(), buckets.end())) {
        out.writeLong(digest);
      }
      out.writeBytes(digests.partial().toByteArray());
    } else if (body instanceof PageRequest request) {
      out.writeByte(PAGE_REQUEST).writeVarint(request.pull());
      writeAll(
          out,
          request.buckets(),
          (o, position) -> writeDot(o.writeVarint(position.bucket()), position.after()));
    } else if (body instanceof PageResponse pages) {
      out.writeByte(PAGE_RESPONSE).writeVarint(pages.pull());
      writeAll(out, pages.pages(), StoreSerializer::writePage);
    } else if (body instanceof DeltaRequest want) {
      out.writeByte(DELTA_REQUEST).writeVarint(want.pull());
      writeAll(out, want.dots(), StoreSerializer::writeWanted);
    } else if (body instanceof DeltaResponse given) {
      out.writeByte(DELTA_RESPONSE).writeVarint(given.pull()).writeBoolean(given.isLast());
      writeAll(out, given.parts(), StoreSerializer::writePart);
    } else if (body instanceof Close close) {
      out.writeByte(CLOSE);
      writeAll(out, close.known(), StoreSerializer::writeWanted);
    } else if (body instanceof Closed closed) {
      out.writeByte(CLOSED);
      writeAll(out, closed.buckets(), (o, bucket) -> o.writeVarint(bucket));
    }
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
      case COMPARE -> new Compare(in.readLong());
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
    return new Digests(digests, BitSet.valueOf(in.readBytes()));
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
