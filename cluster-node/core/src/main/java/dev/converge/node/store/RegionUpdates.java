package dev.converge.node.store;

import dev.converge.crdt.binary.BinaryReader;
import dev.converge.crdt.binary.BinaryWriter;
import dev.converge.crdt.causal.Causal;
import dev.converge.crdt.causal.CausalCrdt;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.node.store.bucket.Buckets;
import dev.converge.node.store.bucket.Digest;
import dev.converge.pekko.region.CallException;
import dev.converge.pekko.region.Region;
import dev.converge.pekko.threads.Failures;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Updates with a {@link Mutation}, which is code and cannot travel. If the key's host is another
 * worker, the mutation runs here on a copy of the value, and the host accepts the delta only if it
 * would have given the mutation the same value and causal context. The result is then exactly that
 * of running it at the host.
 *
 * <p>Otherwise the host returns a new copy and reserves the bucket for a moment, so that a busy key
 * cannot starve the caller. Only writes from other regions can then cause another attempt.
 * Thread-safe.
 */
final class RegionUpdates {
  private static final String COPY = "store-copy/1";
  private static final String COMMIT = "store-commit/1";
  private static final int MOST_ATTEMPTS = 20;
  private static final Duration RESERVATION = Duration.ofMillis(500);

  /** An update that was applied, or whose outcome is unknown. */
  record Done<V>(V value, CompletionStage<Receipt> receipt) {}

  /**
   * Identifies a copy.
   *
   * @param opening needed because a host may mint a dot again that its predecessor never committed
   */
  private record Version(long opening, long digest) {
    BinaryWriter write(BinaryWriter out) {
      return out.writeLong(opening).writeLong(digest);
    }

    static Version read(BinaryReader in) {
      return new Version(in.readLong(), in.readLong());
    }

    static Version of(StoreShare share, Causal<?> value) {
      return new Version(
          share.opening, Digest.mix(Digest.of(value.store())) + Digest.of(value.context()));
    }
  }

  /** Leaves a mutation at the host, which then changes nothing. */
  private static final class Declined extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private Declined() {
      super(null, null, false, false);
    }
  }

  private final StoreCalls calls;
  private final RegionStore.Settings settings;
  private final AtomicLong lastReservation = new AtomicLong();
  private final Map<Reservation, CompletableFuture<Boolean>> reservations =
      new ConcurrentHashMap<>();

  private record Reservation(long opening, long number) {}

  RegionUpdates(StoreCalls calls, RegionStore.Settings settings) {
    this.calls = calls;
    this.settings = settings;
    calls.serve(COPY, (share, in) -> serveCopy(share, key(in)));
    calls.serve(COMMIT, (share, in) -> serveCommit(share, key(in), in));
  }

  /** Applies an update. The stage fails only if nothing was changed. */
  <V extends CausalCrdt<V>> CompletionStage<Done<V>> apply(
      Key<V> key, Mutation<V> mutation, boolean isAwaited) {
    return calls.<Done<V>>hereOrElse(
        key.name(),
        share -> applyHere(share, key, mutation, isAwaited),
        () ->
            calls
                .read(calls.partitionOf(key.name()), COPY, request(key))
                .thenComposeAsync(in -> attempt(key, mutation, isAwaited, in, 1), calls.executor));
  }

  private <V extends CausalCrdt<V>> CompletionStage<Done<V>> applyHere(
      StoreShare share, Key<V> key, Mutation<V> mutation, boolean isAwaited) {
    Region.Hold hold = calls.hold(share.number());
    CompletionStage<Done<V>> applied =
        share.inTurn(
            key.name(),
            () -> {
              StoreShare.Write write = share.update(key, mutation);
              return new Done<>(
                  ReplicatedStore.valueAfter(write.step(), key),
                  Receipt.of(share, write, isAwaited));
            });
    applied.thenCompose(Done::receipt).whenComplete((receipt, error) -> hold.close());
    return applied;
  }

  private <V extends CausalCrdt<V>> CompletionStage<Done<V>> attempt(
      Key<V> key, Mutation<V> mutation, boolean isAwaited, BinaryReader copy, int attempts) {
    if (attempts > MOST_ATTEMPTS) {
      throw new StoreDatabaseException(
          "key '"
              + key.name()
              + "' changed during each of "
              + MOST_ATTEMPTS
              + " attempts to update it; nothing was changed. Retry, or make the mutation faster");
    }
    BinaryWriter request = Version.read(copy).write(request(key)).writeVarint(copy.readNatural());
    Writer writer = new Writer(ReplicaId.of(settings.region()), settings.clock(), copy.readLong());
    V value = StoreWire.value(copy, key);
    V delta = mutation.apply(value, writer);
    V after = value.merge(delta);
    request.writeBoolean(isAwaited);
    request.writeBoolean(delta instanceof SequenceValue<?, ?> edit && edit.isDeletion());
    StoreWire.write(request, key, delta);
    return calls
        .write(calls.partitionOf(key.name()), COMMIT, request)
        .<CompletionStage<Done<V>>>handleAsync(
            (in, error) -> {
              if (error != null) {
                return Failures.cause(error) instanceof CallException
                    ? done(after, Receipt.UNKNOWN)
                    : CompletableFuture.failedFuture(error);
              }
              return in.readBoolean()
                  ? done(after, Receipt.read(in))
                  : attempt(key, mutation, isAwaited, in, attempts + 1);
            },
            calls.executor)
        .thenCompose(Function.identity());
  }

  private static <V> CompletionStage<Done<V>> done(V value, Receipt receipt) {
    return CompletableFuture.completedFuture(
        new Done<>(value, CompletableFuture.completedFuture(receipt)));
  }

  private static BinaryWriter request(Key<?> key) {
    return new BinaryWriter().writeString(key.name()).writeString(key.type().name());
  }

  private static Key<?> key(BinaryReader in) {
    return Key.of(in.readString(), StoreType.named(in.readString()));
  }

  // At the host

  private static CompletionStage<StoreCalls.Response> serveCopy(StoreShare share, Key<?> key) {
    return CompletableFuture.completedFuture(copy(share, key, 0));
  }

  /** Captures what a mutation would be given now, which includes the dots that it must follow. */
  private static <V extends CausalCrdt<V>> StoreCalls.Response copy(
      StoreShare share, Key<V> key, long reservation) {
    List<V> given = new ArrayList<>(1);
    try {
      share.update(
          key,
          (value, writer) -> {
            given.add(value);
            throw new Declined();
          });
    } catch (Declined expected) {
      // The value is captured.
    }
    V value = given.get(0);
    return out -> {
      Version.of(share, value.causal()).write(out).writeVarint(reservation);
      StoreWire.write(out.writeLong(share.store.writer().life()), key, value);
    };
  }

  private <V extends CausalCrdt<V>> CompletionStage<StoreCalls.Response> serveCommit(
      StoreShare share, Key<V> key, BinaryReader in) {
    Version version = Version.read(in);
    CompletableFuture<Boolean> reserved =
        reservations.remove(new Reservation(version.opening(), in.readNatural()));
    boolean isAwaited = in.readBoolean();
    boolean isDeletion = in.readBoolean();
    V delta = SequenceValue.markedIf(isDeletion, StoreWire.value(in, key));
    Mutation<V> ifUnchanged =
        (value, writer) -> {
          if (!Version.of(share, value.causal()).equals(version)) {
            throw new Declined();
          }
          return delta;
        };
    Supplier<StoreShare.Write> commit = () -> share.update(key, ifUnchanged);
    CompletionStage<StoreShare.Write> written;
    if (reserved == null) {
      written = share.inTurn(key.name(), commit);
    } else {
      written = ReplicatedStore.attempt(() -> CompletableFuture.completedFuture(commit.get()));
      reserved.complete(true);
    }
    return written
        .thenCompose(write -> Receipt.of(share, write, isAwaited))
        .<StoreCalls.Response>thenApply(receipt -> out -> receipt.write(out.writeBoolean(true)))
        .exceptionallyCompose(
            error ->
                Failures.cause(error) instanceof Declined
                    ? reserve(share, key)
                    : CompletableFuture.failedFuture(error));
  }

  /** Returns a new copy, and keeps the bucket's turn until its delta arrives or time is up. */
  private CompletionStage<StoreCalls.Response> reserve(StoreShare share, Key<?> key) {
    CompletableFuture<StoreCalls.Response> response = new CompletableFuture<>();
    Reservation reservation = new Reservation(share.opening, lastReservation.incrementAndGet());
    share
        .turns
        .run(
            Buckets.of(key.name()),
            () -> {
              StoreCalls.Response copy = copy(share, key, reservation.number());
              CompletableFuture<Boolean> used = new CompletableFuture<>();
              reservations.put(reservation, used);
              response.complete(out -> copy.accept(out.writeBoolean(false)));
              return used.completeOnTimeout(false, RESERVATION.toMillis(), TimeUnit.MILLISECONDS);
            })
        .whenComplete(
            (isUsed, error) -> {
              reservations.remove(reservation);
              if (error != null) {
                response.completeExceptionally(error);
              }
            });
    return response;
  }
}
