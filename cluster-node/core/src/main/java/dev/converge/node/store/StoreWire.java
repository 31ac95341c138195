package dev.converge.node.store;

import dev.converge.crdt.Variant;
import dev.converge.crdt.binary.BinaryReader;
import dev.converge.crdt.binary.BinaryWriter;
import dev.converge.crdt.binary.DecodingLimits;
import dev.converge.crdt.causal.Causal;
import dev.converge.crdt.causal.CausalCrdt;
import dev.converge.crdt.causal.DotMap;
import dev.converge.crdt.causal.DotStore;
import dev.converge.crdt.clock.CausalContext;
import dev.converge.node.json.BadInputException;
import dev.converge.node.store.bucket.Buckets;
import dev.converge.pekko.PartitionUnavailableException;
import dev.converge.pekko.threads.Failures;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The encodings that the store's calls between workers have in common. */
final class StoreWire {
  private static final int MISMATCH = 1;
  private static final int LIMIT = 2;
  private static final int NO_RIGHTS = 3;
  private static final int BAD_INPUT = 4;
  private static final int QUORUM = 5;
  private static final int UNAVAILABLE = 6;
  private static final int UNEXPECTED = 7;
  private static final int REPEATED = 8;

  private static final Logger LOG = LoggerFactory.getLogger(StoreWire.class);

  private StoreWire() {}

  static BinaryReader reader(byte[] bytes) {
    return new BinaryReader(bytes, DecodingLimits.INPUT_SIZE);
  }

  static <T> BinaryWriter writeAll(BinaryWriter out, Collection<T> all, Consumer<T> each) {
    out.writeVarint(all.size());
    all.forEach(each);
    return out;
  }

  static <T> List<T> readAll(BinaryReader in, Supplier<T> each) {
    List<T> all = new ArrayList<>();
    for (int left = in.readCount(1); left > 0; left--) {
      all.add(each.get());
    }
    return all;
  }

  static BinaryWriter write(BinaryWriter out, Consistency consistency) {
    return out.writeString(consistency.level().name()).writeZigZag(consistency.timeout().toNanos());
  }

  static Consistency consistency(BinaryReader in) {
    return new Consistency(
        Consistency.Level.valueOf(in.readString()), Duration.ofNanos(in.readZigZag()));
  }

  /** Writes the content of a key, as a bucket without its other keys. */
  static void write(BinaryWriter out, Optional<Entry> entry) {
    out.writeBoolean(entry.isPresent());
    entry.ifPresent(
        it -> write(out, it.key(), it.value().causal().store(), it.value().causal().context()));
  }

  static Optional<Entry> entry(BinaryReader in, String key) {
    return in.readBoolean() ? Entry.of(key, variant(in, key)) : Optional.empty();
  }

  /** Writes a value or a delta, with its causal context. */
  static <V extends CausalCrdt<V>> void write(BinaryWriter out, Key<V> key, V value) {
    Causal<?> causal = value.causal();
    DotStore store = causal.store();
    write(out, key.name(), DotMap.of(key.type().name(), store), causal.context());
  }

  static <V extends CausalCrdt<V>> V value(BinaryReader in, Key<V> key) {
    return key.type().causal().at(variant(in, key.name()).causal(), key.type().name());
  }

  private static void write(BinaryWriter out, String key, DotStore variant, CausalContext context) {
    out.writeBytes(
        BucketCodec.encode(
            Buckets.TYPE.restoreUnchecked(Causal.of(DotMap.of(key, variant), context))));
  }

  private static Variant variant(BinaryReader in, String key) {
    return Variant.type().at(BucketCodec.decode(in.readBytes()).causal(), key);
  }

  /** Writes the failure of an operation that has changed nothing. */
  static void writeFailure(BinaryWriter out, Throwable error) {
    Throwable cause = Failures.cause(error);
    out.writeString(String.valueOf(cause.getMessage()));
    if (cause instanceof KeyTypeMismatchException e) {
      out.writeByte(MISMATCH).writeString(e.key()).writeString(e.present()).writeString(e.asked());
    } else if (cause instanceof StoreLimitException e) {
      out.writeByte(LIMIT).writeString(e.limit().name());
    } else if (cause instanceof NoRightsException e) {
      out.writeByte(NO_RIGHTS).writeBigInteger(e.wanted()).writeBigInteger(e.rights());
    } else if (cause instanceof BadInputException e) {
      out.writeByte(BAD_INPUT).writeString(Objects.requireNonNullElse(e.field(), ""));
    } else if (cause instanceof QuorumNotReachedException e) {
      out.writeByte(QUORUM).writeVarint(e.reached()).writeVarint(e.required());
    } else if (cause instanceof RepeatedRequestException e) {
      out.writeByte(REPEATED).writeBoolean(e.isMismatch());
    } else if (cause instanceof StoreDatabaseException
        || cause instanceof PartitionUnavailableException) {
      out.writeByte(UNAVAILABLE);
    } else {
      LOG.error("unexpected error in a store operation of another worker", cause);
      out.writeByte(UNEXPECTED);
    }
  }

  static RuntimeException failure(BinaryReader in) {
    String message = in.readString();
    return switch (in.readByte()) {
      case MISMATCH ->
          new KeyTypeMismatchException(in.readString(), in.readString(), in.readString());
      case LIMIT ->
          new StoreLimitException(StoreLimitException.Limit.valueOf(in.readString()), message);
      case NO_RIGHTS -> new NoRightsException(message, in.readBigInteger(), in.readBigInteger());
      case BAD_INPUT -> {
        String field = in.readString();
        yield new BadInputException(message, field.isEmpty() ? null : field);
      }
      case QUORUM ->
          new QuorumNotReachedException(
              message, in.readInt(Integer.MAX_VALUE), in.readInt(Integer.MAX_VALUE), null);
      case REPEATED -> new RepeatedRequestException(in.readBoolean());
      case UNAVAILABLE -> new StoreDatabaseException(message);
      default -> new IllegalStateException("the store failed at the partition's host: " + message);
    };
  }
}
