package dev.converge.node.store.internal;

import dev.converge.crdt.Variant;
import dev.converge.crdt.binary.BinaryReader;
import dev.converge.crdt.binary.BinaryWriter;
import dev.converge.crdt.causal.Causal;
import dev.converge.crdt.causal.CausalCrdt;
import dev.converge.crdt.causal.DotMap;
import dev.converge.crdt.causal.DotStore;
import dev.converge.crdt.clock.CausalContext;
import dev.converge.node.json.BadInputException;
import dev.converge.node.store.Consistency;
import dev.converge.node.store.Entry;
import dev.converge.node.store.Key;
import dev.converge.node.store.KeyTypeMismatchException;
import dev.converge.node.store.NoRightsException;
import dev.converge.node.store.QuorumNotReachedException;
import dev.converge.node.store.SequenceValue;
import dev.converge.node.store.StoreLimitException;
import dev.converge.node.store.internal.bucket.Buckets;
import dev.converge.pekko.PartitionUnavailableException;
import dev.converge.replica.logging.Loggers;
import dev.converge.replica.remote.CallException;
import dev.converge.replica.remote.ErrorMapping;
import dev.converge.replica.remote.Region.Delivery;
import dev.converge.replica.remote.Service;
import dev.converge.replica.remote.Wire;
import dev.converge.replica.threads.Failures;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.slf4j.Logger;

/** The formats and the exceptions that the store's calls between workers have in common. */
public final class StoreWire {
  public static final ErrorMapping ERRORS =
      ErrorMapping.flagged(StoreWire::writeFailure, StoreWire::readFailure, StoreWire::lost);

  public static final Wire<Integer> BUCKET = Wire.upTo(Buckets.COUNT - 1);

  /** The components of {@link Consistency} define a message format. */
  public static final Wire<Consistency> CONSISTENCY =
      Wire.of(
          Consistency.class,
          Wire.STRING.<Consistency.Level>as(Consistency.Level::valueOf, Enum::name).at("level"));

  private static final int MISMATCH = 1;
  private static final int LIMIT = 2;
  private static final int NO_RIGHTS = 3;
  private static final int BAD_INPUT = 4;
  private static final int QUORUM = 5;
  private static final int UNAVAILABLE = 6;
  private static final int UNEXPECTED = 7;
  private static final int REPEATED = 8;

  private static final Logger LOG = Loggers.of(StoreWire.class);

  private StoreWire() {}

  /** Returns the format of a key's content, which is a bucket without its other keys. */
  public static Wire<Optional<Entry>> entry(String key) {
    return Wire.BYTES
        .optional()
        .<Optional<Entry>>as(
            bytes -> bytes.flatMap(it -> Entry.of(key, variant(key, it))),
            entry -> entry.map(StoreWire::bucket));
  }

  /** Encodes a value or a delta, with its causal context. */
  public static <V extends CausalCrdt<V>> byte[] encode(Key<V> key, V value) {
    Causal<?> causal = value.causal();
    DotStore store = causal.store();
    return bucket(key.name(), DotMap.of(key.type().name(), store), causal.context());
  }

  public static <V extends CausalCrdt<V>> V decode(Key<V> key, byte[] bytes) {
    return key.type().causal().at(variant(key.name(), bytes).causal(), key.type().name());
  }

  /** Decodes a delta, whose encoding does not say whether it only deletes. */
  public static <V extends CausalCrdt<V>> V decodeDelta(
      Key<V> key, byte[] bytes, boolean isDeletion) {
    return SequenceValue.markedIf(isDeletion, decode(key, bytes));
  }

  private static byte[] bucket(Entry entry) {
    return bucket(entry.key(), entry.value().causal().store(), entry.value().causal().context());
  }

  private static byte[] bucket(String key, DotStore variant, CausalContext context) {
    return BucketCodec.encode(
        Buckets.TYPE.restoreUnchecked(Causal.of(DotMap.of(key, variant), context)));
  }

  private static Variant variant(String key, byte[] bucket) {
    return Variant.type().at(BucketCodec.decode(bucket).causal(), key);
  }

  /** Returns the failure of a write whose outcome is unknown. */
  public static CompletionStage<Void> unknownOutcome(Object result) {
    return CompletableFuture.failedFuture(
        QuorumNotReachedException.ofUnknown(
            new QuorumNotReachedException.AppliedWrite(result, _ -> unknownOutcome(result))));
  }

  /**
   * Returns the exception of a committed write whose wait for other regions has failed.
   *
   * @param again waits once more, with another timeout
   */
  public static QuorumNotReachedException unconfirmed(
      Throwable error,
      Consistency consistency,
      int regions,
      Object result,
      Function<Duration, CompletionStage<Void>> again) {
    var applied = new QuorumNotReachedException.AppliedWrite(result, again);
    return Failures.cause(error) instanceof QuorumNotReachedException late
        ? QuorumNotReachedException.ofWrite(
            late.reached(), late.required(), consistency.timeout(), applied)
        : QuorumNotReachedException.ofWrite(
            1, consistency.required(regions), consistency.timeout(), applied);
  }

  /** Only a write keeps its {@link CallException}, which leaves its outcome unknown. */
  private static Throwable lost(Service<?, ?> service, int partition, Throwable cause) {
    if (service.delivery() != Delivery.ONCE && cause instanceof CallException lost) {
      return new PartitionUnavailableException(
          partition,
          lost.isUnanswered() ? "its host did not respond" : String.valueOf(lost.getMessage()));
    }
    return cause;
  }

  /** Writes the failure of an operation that has changed nothing. */
  private static void writeFailure(BinaryWriter out, Throwable error) {
    Throwable cause = Failures.cause(error);
    out.writeString(String.valueOf(cause.getMessage()));
    switch (cause) {
      case KeyTypeMismatchException e ->
          out.writeByte(MISMATCH)
              .writeString(e.key())
              .writeString(e.present())
              .writeString(e.asked());
      case StoreLimitException e -> out.writeByte(LIMIT).writeString(e.limit().name());
      case NoRightsException e ->
          out.writeByte(NO_RIGHTS).writeBigInteger(e.wanted()).writeBigInteger(e.rights());
      case BadInputException e ->
          out.writeByte(BAD_INPUT).writeString(Objects.requireNonNullElse(e.field(), ""));
      case QuorumNotReachedException e ->
          out.writeByte(QUORUM).writeVarint(e.reached()).writeVarint(e.required());
      case DuplicateRequestException e -> out.writeByte(REPEATED).writeBoolean(e.isMismatch());
      case StoreDatabaseException _, PartitionUnavailableException _ -> out.writeByte(UNAVAILABLE);
      default -> {
        LOG.error("unexpected error in a store operation of another worker", cause);
        out.writeByte(UNEXPECTED);
      }
    }
  }

  private static RuntimeException readFailure(BinaryReader in) {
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
      case REPEATED -> new DuplicateRequestException(in.readBoolean());
      case UNAVAILABLE -> new StoreDatabaseException(message);
      default -> new IllegalStateException("the store failed at the partition's host: " + message);
    };
  }
}
