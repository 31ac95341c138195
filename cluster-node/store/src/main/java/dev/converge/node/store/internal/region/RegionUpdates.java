package dev.converge.node.store.internal.region;

import dev.converge.crdt.Deltas;
import dev.converge.crdt.causal.Causal;
import dev.converge.crdt.causal.CausalCrdt;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.node.store.Key;
import dev.converge.node.store.Mutation;
import dev.converge.node.store.SequenceValue;
import dev.converge.node.store.StoreType;
import dev.converge.node.store.Writer;
import dev.converge.node.store.internal.CheckedUpdate;
import dev.converge.node.store.internal.StoreDatabaseException;
import dev.converge.node.store.internal.StoreShare;
import dev.converge.node.store.internal.StoreWire;
import dev.converge.node.store.internal.bucket.Buckets;
import dev.converge.node.store.internal.bucket.Digest;
import dev.converge.replica.remote.CallException;
import dev.converge.replica.remote.Region;
import dev.converge.replica.remote.Region.Delivery;
import dev.converge.replica.remote.Service;
import dev.converge.replica.remote.Wire;
import dev.converge.replica.threads.Failures;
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
  private static final int MOST_ATTEMPTS = 20;
  private static final Duration RESERVATION = Duration.ofMillis(500);

  /** An update that was applied, or whose outcome is unknown. */
  record Done<V>(V value, CompletionStage<WriteReceipt> receipt) {}

  /**
   * Identifies a copy.
   *
   * @param opening needed because a host may mint a dot again that its predecessor never committed
   */
  private record Version(long opening, long digest) {
    static Version of(StoreShare share, Causal<?> value) {
      return new Version(
          share.opening, Digest.mix(Digest.of(value.store())) + Digest.of(value.context()));
    }
  }

  /** The response to a {@link Commit}: a receipt, or a new copy if the value has changed. */
  private sealed interface Verdict permits Accepted, Copy {}

  private record Accepted(WriteReceipt receipt) implements Verdict {}

  /**
   * What a mutation would be given at the host.
   *
   * @param reservation 0 if the bucket is not reserved
   */
  @SuppressWarnings("ArrayRecordComponent") // never compared
  private record Copy(Version version, long reservation, long runStart, byte[] value)
      implements Verdict {}

  @SuppressWarnings("ArrayRecordComponent") // never compared
  private record Commit(
      Key<?> key,
      Version version,
      long reservation,
      boolean isAwaited,
      boolean isDeletion,
      byte[] delta) {}

  private static final Wire<Key<?>> KEY =
      new Wire<Key<?>>(
          (out, key) -> out.writeString(key.name()).writeString(key.type().name()),
          in -> Key.of(in.readString(), StoreType.named(in.readString())));

  private static final Wire<Version> VERSION =
      Wire.of(Version.class, Wire.FIXED64.at("opening"), Wire.FIXED64.at("digest"));

  private static final Wire<Copy> COPIED =
      Wire.of(
          Copy.class,
          VERSION.at("version"),
          Wire.NATURAL.at("reservation"),
          Wire.FIXED64.at("runStart"));

  private static final Wire<Verdict> VERDICT =
      Wire.<Verdict>oneOf(
          List.of(
              COPIED.tagged(0, Copy.class),
              WriteReceipt.WIRE.as(Accepted::new, Accepted::receipt).tagged(1, Accepted.class)));

  private static final Service<Key<?>, Copy> COPY =
      Service.of("store-copy/1", Delivery.REPEATABLE, KEY, COPIED).withErrors(StoreWire.ERRORS);

  private static final Service<Commit, Verdict> COMMIT =
      Service.of(
              "store-commit/1",
              Delivery.ONCE,
              Wire.of(
                  Commit.class,
                  KEY.at("key"),
                  VERSION.at("version"),
                  Wire.NATURAL.at("reservation")),
              VERDICT)
          .withErrors(StoreWire.ERRORS);

  /** Leaves a mutation at the host, which then changes nothing. */
  private static final class Declined extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private Declined() {
      super(null, null, false, false);
    }
  }

  private final ShareLocator shares;
  private final StoreShare.Settings settings;
  private final AtomicLong lastReservation = new AtomicLong();
  private final Map<Reservation, CompletableFuture<Boolean>> reservations =
      new ConcurrentHashMap<>();

  private record Reservation(long opening, long number) {}

  RegionUpdates(ShareLocator shares, StoreShare.Settings settings) {
    this.shares = shares;
    this.settings = settings;
    shares.serve(COPY, RegionUpdates::serveCopy);
    shares.serve(COMMIT, (share, commit) -> serveCommit(share, commit.key(), commit));
  }

  /** Applies an update. The stage fails only if nothing was changed. */
  <V extends CausalCrdt<V>> CompletionStage<Done<V>> apply(
      Key<V> key, Mutation<V> mutation, boolean isAwaited) {
    return shares.<Done<V>>hereOrElse(
        key.name(),
        share -> applyHere(share, key, mutation, isAwaited),
        () ->
            COPY.call(shares.region, shares.partitionOf(key.name()), key)
                .thenComposeAsync(
                    copy -> attempt(key, mutation, isAwaited, copy, 1), shares.executor));
  }

  private <V extends CausalCrdt<V>> CompletionStage<Done<V>> applyHere(
      StoreShare share, Key<V> key, Mutation<V> mutation, boolean isAwaited) {
    Region.Hold hold = shares.hold(share.number());
    CompletionStage<Done<V>> applied =
        share.inTurn(
            key.name(),
            () -> {
              StoreShare.Write write = share.update(key, mutation);
              return new Done<>(
                  write.step().valueOf(key), WriteReceipt.of(share, write, isAwaited));
            });
    applied.thenCompose(Done::receipt).whenComplete((_, _) -> hold.close());
    return applied;
  }

  private <V extends CausalCrdt<V>> CompletionStage<Done<V>> attempt(
      Key<V> key, Mutation<V> mutation, boolean isAwaited, Copy copy, int attempts) {
    if (attempts > MOST_ATTEMPTS) {
      throw new StoreDatabaseException(
          "key '"
              + key.name()
              + "' changed during each of "
              + MOST_ATTEMPTS
              + " attempts to update it; nothing was changed. Retry, or make the mutation faster");
    }
    Writer writer = new Writer(ReplicaId.of(settings.region()), settings.clock(), copy.runStart());
    V value = StoreWire.decode(key, copy.value());
    V delta =
        CheckedUpdate.deltaOf(
            key.name(), value, writer.replica(), it -> mutation.apply(it, writer));
    V after = value.merge(delta);
    boolean isDeletion = delta instanceof SequenceValue<?, ?> edit && edit.isDeletion();
    byte[] bytes = StoreWire.encode(key, delta);
    Commit commit =
        new Commit(key, copy.version(), copy.reservation(), isAwaited, isDeletion, bytes);
    return COMMIT
        .call(shares.region, shares.partitionOf(key.name()), commit)
        .<CompletionStage<Done<V>>>handleAsync(
            (verdict, error) -> {
              if (error != null) {
                return Failures.cause(error) instanceof CallException
                    ? done(after, WriteReceipt.UNKNOWN)
                    : CompletableFuture.failedFuture(error);
              }
              return verdict instanceof Accepted accepted
                  ? done(after, accepted.receipt())
                  : attempt(key, mutation, isAwaited, (Copy) verdict, attempts + 1);
            },
            shares.executor)
        .thenCompose(Function.identity());
  }

  private static <V> CompletionStage<Done<V>> done(V value, WriteReceipt receipt) {
    return CompletableFuture.completedFuture(
        new Done<>(value, CompletableFuture.completedFuture(receipt)));
  }

  // At the host

  private static CompletionStage<Copy> serveCopy(StoreShare share, Key<?> key) {
    return CompletableFuture.completedFuture(copy(share, key, 0));
  }

  /** Captures what a mutation would be given now, which includes the dots that it must follow. */
  private static <V extends CausalCrdt<V>> Copy copy(
      StoreShare share, Key<V> key, long reservation) {
    List<V> given = new ArrayList<>(1);
    try {
      share.update(
          key,
          (value, _) -> {
            given.add(value);
            throw new Declined();
          });
    } catch (Declined expected) {
      // The value is captured.
    }
    V value = given.get(0);
    return new Copy(
        Version.of(share, value.causal()),
        reservation,
        share.writer().life(),
        StoreWire.encode(key, value));
  }

  private <V extends CausalCrdt<V>> CompletionStage<Verdict> serveCommit(
      StoreShare share, Key<V> key, Commit request) {
    Version version = request.version();
    CompletableFuture<Boolean> reserved =
        reservations.remove(new Reservation(version.opening(), request.reservation()));
    V delta = StoreWire.decodeDelta(key, request.delta(), request.isDeletion());
    Mutation<V> ifUnchanged =
        (value, _) -> {
          if (!Version.of(share, value.causal()).equals(version)) {
            throw new Declined();
          }
          return Deltas.mutated(value, delta);
        };
    Supplier<StoreShare.Write> commit = () -> share.update(key, ifUnchanged);
    CompletionStage<StoreShare.Write> written;
    if (reserved == null) {
      written = share.inTurn(key.name(), commit);
    } else {
      written = Failures.attempt(() -> CompletableFuture.completedFuture(commit.get()));
      reserved.complete(true);
    }
    return written
        .thenCompose(write -> WriteReceipt.of(share, write, request.isAwaited()))
        .<Verdict>thenApply(Accepted::new)
        .exceptionallyCompose(error ->
            Failures.cause(error) instanceof Declined
                ? reserve(share, key)
                : CompletableFuture.failedFuture(error));
  }

  /** Returns a new copy, and keeps the bucket's turn until its delta arrives or time is up. */
  private CompletionStage<Verdict> reserve(StoreShare share, Key<?> key) {
    CompletableFuture<Verdict> response = new CompletableFuture<>();
    Reservation reservation = new Reservation(share.opening, lastReservation.incrementAndGet());
    share
        .bucketQueue
        .run(
            Buckets.of(key.name()),
            () -> {
              Copy copy = copy(share, key, reservation.number());
              CompletableFuture<Boolean> used = new CompletableFuture<>();
              reservations.put(reservation, used);
              response.complete(copy);
              return used.completeOnTimeout(false, RESERVATION.toMillis(), TimeUnit.MILLISECONDS);
            })
        .whenComplete((_, error) -> {
          reservations.remove(reservation);
          if (error != null) {
            response.completeExceptionally(error);
          }
        });
    return response;
  }
}
