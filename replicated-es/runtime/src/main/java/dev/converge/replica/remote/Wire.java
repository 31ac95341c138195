package dev.converge.replica.remote;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.converge.crdt.binary.BinaryReader;
import dev.converge.crdt.binary.BinaryWriter;
import dev.converge.crdt.binary.DecodingLimits;
import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.event.OriginId;
import dev.converge.pekko.Erasure;
import dev.converge.pekko.ReadLevel;
import dev.converge.pekko.RunOptions;
import dev.converge.pekko.SessionToken;
import dev.converge.pekko.WriteLevel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The binary format of one kind of value between workers. Thread-safe. */
public record Wire<T>(BiConsumer<BinaryWriter, T> writer, Function<BinaryReader, T> reader) {
  public static final Wire<Boolean> BOOLEAN =
      new Wire<>(BinaryWriter::writeBoolean, BinaryReader::readBoolean);

  public static final Wire<Long> LONG =
      new Wire<>(BinaryWriter::writeZigZag, BinaryReader::readZigZag);

  public static final Wire<Integer> INT = LONG.as(Math::toIntExact, Integer::longValue);

  /** A number that is not negative, without the sign bit of {@link #LONG}. */
  public static final Wire<Long> NATURAL =
      new Wire<>(BinaryWriter::writeVarint, BinaryReader::readNatural);

  /** Like {@link #NATURAL}. */
  public static final Wire<Integer> COUNT = upTo(Integer.MAX_VALUE);

  public static final Wire<Long> FIXED64 =
      new Wire<>(BinaryWriter::writeLong, BinaryReader::readLong);

  public static final Wire<Integer> FIXED32 =
      new Wire<>(BinaryWriter::writeFixed32, BinaryReader::readFixed32);

  public static final Wire<Empty> EMPTY = constant(Empty.VALUE);

  /** The rest of a message, without a length. */
  public static final Wire<byte[]> REST =
      new Wire<>(
          (out, bytes) -> out.writeRaw(bytes, 0, bytes.length), in -> in.readRaw(in.remaining()));

  /** The rest of a message, as UTF-8. */
  public static final Wire<String> REST_STRING =
      REST.as(bytes -> new String(bytes, UTF_8), string -> string.getBytes(UTF_8));

  public static final Wire<String> STRING =
      new Wire<>(BinaryWriter::writeString, BinaryReader::readString);

  public static final Wire<byte[]> BYTES =
      new Wire<>(BinaryWriter::writeBytes, BinaryReader::readBytes);

  public static final Wire<Duration> DURATION = LONG.as(Duration::ofNanos, Duration::toNanos);

  public static final Wire<HybridTimestamp> TIME =
      LONG.as(HybridTimestamp::ofPacked, HybridTimestamp::packed);

  public static final Wire<ReplicaId> REPLICA =
      new Wire<>(
          (out, replica) -> out.writeString(replica.name()).writeVarint(replica.incarnation()),
          in -> new ReplicaId(in.readString(), in.readNatural()));

  public static final Wire<Dot> DOT =
      new Wire<>(
          (out, dot) -> REPLICA.write(out, dot.replica()).writeVarint(dot.sequence()),
          in -> Dot.of(REPLICA.read(in), in.readNatural()));

  public static final Wire<VersionVector> VECTOR =
      REPLICA.mapTo(LONG).as(VersionVector::of, VersionVector::entries);

  public static final Wire<SessionToken> TOKEN =
      VECTOR.as(SessionToken::of, SessionToken::positions);

  public static final Wire<Erasure> ERASURE =
      new Wire<>(
          (out, it) -> TIME.write(DOT.write(out, it.dot()), it.time()).writeString(it.reason()),
          in -> new Erasure(DOT.read(in), TIME.read(in), in.readString()));

  private static final Wire<OriginId> ORIGIN = STRING.as(OriginId::new, OriginId::value);

  private static final Wire<WriteLevel> WRITE_LEVEL = INT.as(Wire::writeLevel, Wire::replicas);

  public static final Wire<RunOptions> OPTIONS = new Wire<>(Wire::writeOptions, Wire::readOptions);

  public static final Wire<ReadLevel> READ_LEVEL = new Wire<>(Wire::writeRead, Wire::readLevel);

  /** The format of one component of a record; see {@link #of}. */
  public record Component(String name, Wire<?> wire) {}

  /** The format of one subtype, after its tag; see {@link #oneOf}. */
  public record Case<T>(int tag, Class<T> type, Wire<T> wire) {}

  /**
   * Derives the format of a record: its components in the order of their declaration. Strings,
   * bytes, {@link #BOOLEAN}, {@link #INT}, {@link #LONG}, durations, the clock types, tokens,
   * options and read levels have defaults, as do lists, sets, maps and optionals of them. Deriving
   * uses reflection, so keep the result.
   *
   * @param given the formats of the other components, and of nullable ones; see {@link #at}
   * @throws IllegalArgumentException if a component has no format
   */
  public static <R extends Record> Wire<R> of(Class<R> type, Component... given) {
    RecordWire<R> derived = new RecordWire<>(type, given);
    return new Wire<>(derived::write, derived::read);
  }

  /** Returns the format of {@link #COUNT}, which rejects larger numbers when it reads. */
  public static Wire<Integer> upTo(int most) {
    return new Wire<>((out, count) -> out.writeVarint(count), in -> in.readInt(most));
  }

  /** Returns the format of a value that takes no bytes. */
  public static <T> Wire<T> constant(T value) {
    return new Wire<>((_, _) -> {}, _ -> value);
  }

  /** Returns the format of a sealed type: a byte that selects the case, and then its value. */
  public static <T> Wire<T> oneOf(List<Case<? extends T>> cases) {
    return new Wire<>(
        (out, value) ->
            writeCase(
                out,
                cases.stream().filter(it -> it.type().isInstance(value)).findFirst().orElseThrow(),
                value),
        in -> {
          int tag = in.readByte();
          for (Case<? extends T> each : cases) {
            if (each.tag() == tag) {
              return each.wire().read(in);
            }
          }
          throw in.malformed("unknown tag " + tag);
        });
  }

  private static <T> void writeCase(BinaryWriter out, Case<T> chosen, Object value) {
    chosen.wire().write(out.writeByte(chosen.tag()), chosen.type().cast(value));
  }

  /** Returns a reader of a message between workers. */
  public static BinaryReader reader(byte[] bytes) {
    return new BinaryReader(bytes, DecodingLimits.INPUT_SIZE);
  }

  /** Assigns this format to a record's component. */
  public Component at(String component) {
    return new Component(component, this);
  }

  /** Assigns this format to a nullable component, which a flag then precedes. */
  public Component nullableAt(String component) {
    return new Component(component, new Wire<T>(this::writeNullable, this::readNullable));
  }

  public Case<T> tagged(int tag, Class<T> type) {
    return new Case<>(tag, type, this);
  }

  /** Returns the format of values that begin with a key in this format, which selects the rest. */
  public <U> Wire<U> selecting(Function<U, T> key, Function<T, Wire<U>> rest) {
    return new Wire<>(
        (out, value) -> {
          T selected = key.apply(value);
          rest.apply(selected).write(write(out, selected), value);
        },
        in -> rest.apply(read(in)).read(in));
  }

  /** Encodes a whole message. One in the format {@link #REST} is not copied. */
  public byte[] encode(T value) {
    return this == REST ? (byte[]) value : write(new BinaryWriter(), value).toByteArray();
  }

  /** Decodes a whole message, and ignores what a later version has appended. */
  @SuppressWarnings("unchecked") // T is byte[] for REST
  public T decode(byte[] bytes) {
    return this == REST ? (T) bytes : read(reader(bytes));
  }

  /** Writes a value, and returns {@code out}. */
  public BinaryWriter write(BinaryWriter out, T value) {
    writer.accept(out, value);
    return out;
  }

  public T read(BinaryReader in) {
    return reader.apply(in);
  }

  public BinaryWriter writeNullable(BinaryWriter out, @Nullable T value) {
    out.writeBoolean(value != null);
    return value == null ? out : write(out, value);
  }

  public @Nullable T readNullable(BinaryReader in) {
    return in.readBoolean() ? read(in) : null;
  }

  /** Returns the action that writes a value. */
  public Consumer<BinaryWriter> writing(T value) {
    return out -> writer.accept(out, value);
  }

  /** Returns the format of values that are converted to and from those of this one. */
  public <U> Wire<U> as(Function<T, U> from, Function<U, T> to) {
    return new Wire<>((out, value) -> writer.accept(out, to.apply(value)), reader.andThen(from));
  }

  public Wire<Optional<T>> optional() {
    return new Wire<>(
        (out, value) -> writeNullable(out, value.orElse(null)),
        in -> Optional.ofNullable(readNullable(in)));
  }

  public Wire<List<T>> list() {
    return new Wire<>(
        (out, values) -> {
          out.writeVarint(values.size());
          values.forEach(value -> writer.accept(out, value));
        },
        in -> {
          List<T> values = new ArrayList<>();
          for (int left = in.readCount(1); left > 0; left--) {
            values.add(read(in));
          }
          return Collections.unmodifiableList(values);
        });
  }

  /** Returns the format of a list that fills the rest of a message, and has no count. */
  public Wire<List<T>> untilEnd() {
    return new Wire<>(
        (out, values) -> values.forEach(value -> writer.accept(out, value)),
        in -> {
          List<T> values = new ArrayList<>();
          while (in.remaining() > 0) {
            values.add(read(in));
          }
          return values;
        });
  }

  /** Returns the format of {@link #list}, for sets that keep their order. */
  public Wire<Set<T>> set() {
    return list().as(LinkedHashSet::new, List::copyOf);
  }

  /** Returns the format of maps with these keys. */
  public <V> Wire<Map<T, V>> mapTo(Wire<V> values) {
    return new Wire<>(
        (out, map) -> {
          out.writeVarint(map.size());
          map.forEach((key, value) -> values.write(write(out, key), value));
        },
        in -> {
          Map<T, V> map = new LinkedHashMap<>();
          for (int left = in.readCount(2); left > 0; left--) {
            map.put(read(in), values.read(in));
          }
          return map;
        });
  }

  private static int replicas(WriteLevel level) {
    if (level instanceof WriteLevel.Replicas some) {
      return some.count();
    }
    return level instanceof WriteLevel.Majority ? -1 : 0;
  }

  private static WriteLevel writeLevel(int replicas) {
    if (replicas > 0) {
      return WriteLevel.replicas(replicas);
    }
    return replicas == 0 ? WriteLevel.local() : WriteLevel.majority();
  }

  private static void writeRead(BinaryWriter out, ReadLevel level) {
    out.writeBoolean(level instanceof ReadLevel.Majority);
    TOKEN.writeNullable(out, level instanceof ReadLevel.Session session ? session.token() : null);
  }

  private static ReadLevel readLevel(BinaryReader in) {
    ReadLevel otherwise = in.readBoolean() ? ReadLevel.majority() : ReadLevel.local();
    SessionToken token = TOKEN.readNullable(in);
    return token == null ? otherwise : ReadLevel.session(token);
  }

  private static void writeOptions(BinaryWriter out, RunOptions options) {
    if (!options.attribution().isEmpty()) {
      throw new IllegalArgumentException(
          "a command's attribution is not sent between workers; add it at the partition's host");
    }
    ORIGIN.writeNullable(out, options.request());
    TOKEN.writeNullable(out, options.seen());
    WRITE_LEVEL.write(out, options.level());
    DURATION.writeNullable(out, options.limit());
    LONG.writeNullable(out, options.commandHash());
    ORIGIN.list().write(out, options.own());
    LONG.writeNullable(out, options.notAfter());
    STRING.writeNullable(out, options.author());
  }

  private static RunOptions readOptions(BinaryReader in) {
    return new RunOptions(
        ORIGIN.readNullable(in),
        TOKEN.readNullable(in),
        WRITE_LEVEL.read(in),
        DURATION.readNullable(in),
        LONG.readNullable(in),
        ORIGIN.list().read(in),
        LONG.readNullable(in),
        STRING.readNullable(in));
  }
}
