package dev.converge.replica.wire;

import dev.converge.crdt.binary.BinaryReader;
import dev.converge.crdt.binary.BinaryWriter;
import dev.converge.crdt.binary.DecodingException;
import dev.converge.crdt.binary.DecodingLimits;
import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.internal.frontier.Promise;
import dev.converge.entity.internal.types.WireException;
import dev.converge.replica.wire.PeerMessage.Answer;
import dev.converge.replica.wire.PeerMessage.Ask;
import dev.converge.replica.wire.PeerMessage.Fetch;
import dev.converge.replica.wire.PeerMessage.Foreign;
import dev.converge.replica.wire.PeerMessage.Hello;
import dev.converge.replica.wire.PeerMessage.Holding;
import dev.converge.replica.wire.PeerMessage.MembershipData;
import dev.converge.replica.wire.PeerMessage.Progress;
import dev.converge.replica.wire.PeerMessage.Range;
import dev.converge.replica.wire.PeerMessage.Rows;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The encoding of messages between nodes: {@code format version written, highest format version
 * read, sender, session, kind, content}. The fields before the kind never change, so that nodes of
 * any releases can detect that they are incompatible.
 *
 * <p>Input is untrusted: decoding gives a message or a {@link WireException}. Thread-safe;
 * O(bytes).
 */
public final class PeerMessageCodec {
  /** The longest message, in bytes, also after decompression. */
  public static final int MAX_BYTES = 64 << 20;

  /** The longest topic or error, in characters. */
  public static final int MAX_TEXT = 1_000;

  static final DecodingLimits LIMITS =
      DecodingLimits.DEFAULT.withMaxBytes(MAX_BYTES).withMaxStringBytes(MAX_BYTES);

  private static final int HELLO = 1;
  private static final int PROGRESS = 2;
  private static final int ROWS = 3;
  private static final int FETCH = 4;
  private static final int MEMBERSHIP = 5;
  private static final int ASK = 6;
  private static final int ANSWER = 7;

  private PeerMessageCodec() {}

  /**
   * Returns the bytes of a message.
   *
   * @throws WireException if it is too long
   */
  public static byte[] encode(PeerEnvelope envelope) {
    PeerMessage message = envelope.message();
    BinaryWriter out = new BinaryWriter(256);
    out.writeVarint(envelope.forms().written()).writeVarint(envelope.forms().read());
    Vectors.write(out, envelope.from());
    out.writeLong(envelope.session());
    switch (message) {
      case Hello hello -> write(out.writeByte(HELLO), hello);
      case Progress progress -> write(out.writeByte(PROGRESS), progress);
      case Rows rows -> {
        out.writeByte(ROWS).writeBoolean(rows.endsFetch());
        ChecksummedBytes.write(out, RowsCodec.encode(rows.rows()));
      }
      case Fetch fetch -> write(out.writeByte(FETCH), fetch);
      case MembershipData membership -> out.writeByte(MEMBERSHIP).writeBytes(membership.message());
      case Ask ask ->
          out.writeByte(ASK).writeVarint(ask.id()).writeString(ask.topic()).writeBytes(ask.body());
      case Answer answer -> {
        out.writeByte(ANSWER).writeVarint(answer.id());
        String error = answer.error();
        out.writeBoolean(error != null);
        if (error != null) {
          out.writeString(error.substring(0, Math.min(error.length(), MAX_TEXT)));
        }
        out.writeBytes(answer.body());
      }
      case Foreign _ ->
          throw new WireException(
              "a " + message.getClass().getSimpleName() + " message cannot be sent", null);
    }
    if (out.size() > MAX_BYTES) {
      throw new WireException(
          "a message of " + out.size() + " bytes exceeds the limit of " + MAX_BYTES, null);
    }
    return out.toByteArray();
  }

  private static void write(BinaryWriter out, Hello hello) {
    out.writeLong(hello.answers()).writeBoolean(hello.wantsAnswer()).writeVarint(hello.ownLsn());
    write(out, hello.state());
    Holding yours = hello.yours();
    out.writeBoolean(yours != null);
    if (yours != null) {
      Vectors.write(out, yours.origin());
      out.writeVarint(yours.lsn()).writeVarint(yours.at()).writeBytes(yours.hash());
    }
    out.writeBytes(hello.greeting());
  }

  private static void write(BinaryWriter out, Progress progress) {
    out.writeVarint(progress.number()).writeZigZag(progress.epoch());
    Vectors.write(out, progress.held());
    out.writeBoolean(progress.confirms()).writeVarint(progress.promises().size());
    new TreeMap<>(progress.promises())
        .forEach((origin, promise) -> {
          Vectors.write(out, origin);
          out.writeVarint(promise.lsn()).writeVarint(promise.time().packed());
        });
    out.writeZigZag(progress.wallMillis());
  }

  private static void write(BinaryWriter out, Fetch fetch) {
    out.writeVarint(fetch.wanted().size());
    new TreeMap<>(fetch.wanted())
        .forEach((origin, range) -> {
          Vectors.write(out, origin);
          out.writeVarint(range.after()).writeVarint(range.upTo());
        });
  }

  /**
   * Reads what {@link #encode} wrote.
   *
   * @return with a {@link Foreign} message if the sender writes a form that this node does not read
   * @throws WireException if the bytes are anything else
   */
  public static PeerEnvelope decode(byte[] bytes) {
    try {
      BinaryReader in = new BinaryReader(bytes, LIMITS);
      Forms forms = new Forms(in.readInt(Integer.MAX_VALUE), in.readInt(Integer.MAX_VALUE));
      ReplicaId from = Vectors.readReplica(in);
      long session = in.readLong();
      if (forms.written() > Forms.CURRENT) {
        return new PeerEnvelope(from, session, forms, new Foreign());
      }
      PeerMessage message = message(in, in.readByte());
      in.expectEnd();
      return new PeerEnvelope(from, session, forms, message);
    } catch (DecodingException | IllegalArgumentException e) {
      throw new WireException("invalid peer message: " + e.getMessage(), e);
    }
  }

  private static PeerMessage message(BinaryReader in, int kind) {
    return switch (kind) {
      case HELLO -> hello(in);
      case PROGRESS -> progress(in);
      case ROWS -> {
        boolean endsFetch = in.readBoolean();
        yield new Rows(RowsCodec.decode(ChecksummedBytes.read(in)), endsFetch);
      }
      case FETCH -> fetch(in);
      case MEMBERSHIP -> new MembershipData(in.readBytes());
      case ASK -> new Ask(in.readNatural(), text(in), in.readBytes());
      case ANSWER -> {
        long id = in.readNatural();
        String error = in.readBoolean() ? text(in) : null;
        yield new Answer(id, in.readBytes(), error);
      }
      default -> throw in.malformed("unknown message kind " + kind);
    };
  }

  private static String text(BinaryReader in) {
    String text = in.readString();
    if (text.length() > MAX_TEXT) {
      throw in.malformed("a string exceeds " + MAX_TEXT + " characters");
    }
    return text;
  }

  private static Hello hello(BinaryReader in) {
    long answers = in.readLong();
    boolean wantsAnswer = in.readBoolean();
    long ownLsn = in.readNatural();
    Progress state = progress(in);
    return new Hello(answers, wantsAnswer, ownLsn, state, holding(in), in.readBytes());
  }

  private static @Nullable Holding holding(BinaryReader in) {
    if (!in.readBoolean()) {
      return null;
    }
    ReplicaId origin = Vectors.readReplica(in);
    long lsn = in.readNatural();
    long at = in.readNatural();
    byte[] hash = in.readBytes();
    if (at > lsn || (hash.length != 0 && hash.length != RowHash.LENGTH)) {
      throw in.malformed("invalid hash of " + hash.length + " bytes at row " + at + " of " + lsn);
    }
    return new Holding(origin, lsn, at, hash);
  }

  private static Progress progress(BinaryReader in) {
    long number = in.readNatural();
    long epoch = in.readZigZag();
    VersionVector held = Vectors.readVector(in);
    boolean confirms = in.readBoolean();
    int count = Vectors.readCount(in, 5);
    Map<ReplicaId, Promise> promises = new TreeMap<>();
    for (int i = 0; i < count; i++) {
      ReplicaId origin = Vectors.readReplica(in);
      long lsn = in.readNatural();
      promises.put(origin, new Promise(lsn, HybridTimestamp.ofPacked(in.readNatural())));
    }
    return new Progress(number, epoch, held, confirms, promises, in.readZigZag());
  }

  private static Fetch fetch(BinaryReader in) {
    int count = Vectors.readCount(in, 5);
    Map<ReplicaId, Range> wanted = new TreeMap<>();
    for (int i = 0; i < count; i++) {
      ReplicaId origin = Vectors.readReplica(in);
      wanted.put(origin, new Range(in.readNatural(), in.readNatural()));
    }
    return new Fetch(wanted);
  }
}
