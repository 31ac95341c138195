package dev.converge.node.store;

import dev.converge.crdt.binary.BinaryReader;
import dev.converge.crdt.binary.BinaryWriter;
import dev.converge.node.store.bucket.Buckets;
import dev.converge.pekko.PartitionUnavailableException;
import dev.converge.pekko.region.CallException;
import dev.converge.pekko.region.Region;
import dev.converge.pekko.threads.Failures;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The calls to the hosts of the store's shares, which carry the store's exceptions. Thread-safe.
 */
final class StoreCalls {
  /** Writes the body of a response. */
  interface Response extends Consumer<BinaryWriter> {}

  /** Serves a request from a share. It may compute for long, but must not wait. */
  interface Handler {
    CompletionStage<Response> handle(StoreShare share, BinaryReader request);
  }

  /** The number of partitions. */
  final int count;

  /** Encodes and decodes values. */
  final Executor executor;

  private final Region region;
  private final StoreShares shares;

  StoreCalls(Region region, int count, StoreShares shares, Executor executor) {
    this.region = region;
    this.count = count;
    this.shares = shares;
    this.executor = executor;
  }

  int partitionOf(String key) {
    return Buckets.partitionOf(Buckets.of(key), count);
  }

  /** Runs an operation on a key's share if it is here and stays open; else runs the alternative. */
  <T> CompletionStage<T> hereOrElse(
      String key,
      Function<StoreShare, CompletionStage<T>> here,
      Supplier<CompletionStage<T>> elsewhere) {
    Optional<StoreShare> share = shares.find(partitionOf(key));
    if (share.isEmpty()) {
      return elsewhere.get();
    }
    return ReplicatedStore.attempt(() -> here.apply(share.get()))
        .exceptionallyCompose(
            error ->
                Failures.cause(error) instanceof PartitionUnavailableException
                    ? elsewhere.get()
                    : CompletableFuture.failedFuture(error));
  }

  /**
   * Delays the handover of a partition that is here.
   *
   * @throws PartitionUnavailableException if it is already leaving
   */
  Region.Hold hold(int partition) {
    return region
        .hold(partition)
        .orElseThrow(() -> new PartitionUnavailableException(partition, "it is moving"));
  }

  void serve(String service, Handler handler) {
    region.serve(
        service,
        request ->
            CompletableFuture.completedFuture(request)
                .thenComposeAsync(
                    it -> handler.handle(share(it.partition()), StoreWire.reader(it.bytes())),
                    executor)
                .handleAsync(StoreCalls::encode, executor));
  }

  private StoreShare share(int partition) {
    return shares
        .find(partition)
        .orElseThrow(
            () -> new PartitionUnavailableException(partition, "its store is not open yet"));
  }

  private static byte[] encode(@Nullable Response response, @Nullable Throwable error) {
    BinaryWriter out = new BinaryWriter().writeBoolean(error == null);
    if (error == null) {
      Objects.requireNonNull(response).accept(out);
    } else if (Failures.cause(error) instanceof PartitionUnavailableException unavailable) {
      throw unavailable; // the region sends the call again
    } else {
      StoreWire.writeFailure(out, error);
    }
    return out.toByteArray();
  }

  /** Sends a request that changes nothing. */
  CompletionStage<BinaryReader> read(int partition, String service, BinaryWriter request) {
    return repeatable(partition, service, request, Region.Delivery.REPEATABLE, Duration.ZERO);
  }

  /** Sends a request that changes nothing, and for which the host may wait up to {@code wait}. */
  CompletionStage<BinaryReader> await(
      int partition, String service, BinaryWriter request, Duration wait) {
    return repeatable(partition, service, request, Region.Delivery.POLL, wait);
  }

  private CompletionStage<BinaryReader> repeatable(
      int partition,
      String service,
      BinaryWriter request,
      Region.Delivery delivery,
      Duration wait) {
    return send(partition, service, request, delivery, wait)
        .exceptionally(
            error -> {
              Throwable cause = Failures.cause(error);
              throw cause instanceof CallException lost
                  ? new PartitionUnavailableException(
                      partition,
                      lost.isUnanswered()
                          ? "its host did not respond"
                          : String.valueOf(lost.getMessage()))
                  : new CompletionException(cause);
            });
  }

  /** Sends a request at most once. A {@link CallException} leaves its outcome unknown. */
  CompletionStage<BinaryReader> write(int partition, String service, BinaryWriter request) {
    return send(partition, service, request, Region.Delivery.ONCE, Duration.ZERO);
  }

  private CompletionStage<BinaryReader> send(
      int partition,
      String service,
      BinaryWriter request,
      Region.Delivery delivery,
      Duration wait) {
    return region
        .call(
            partition, service, request.toByteArray(), delivery, Region.DEFAULT_TIMEOUT.plus(wait))
        .thenApply(
            bytes -> {
              BinaryReader in = StoreWire.reader(bytes);
              if (!in.readBoolean()) {
                throw StoreWire.failure(in);
              }
              return in;
            });
  }

  /** Waits for a stage, and throws its exception. */
  static <T> T join(CompletionStage<T> stage) {
    try {
      return stage.toCompletableFuture().join();
    } catch (CompletionException e) {
      throw Failures.cause(e) instanceof RuntimeException cause ? cause : e;
    }
  }

  /** Returns the results of all stages, or fails if one does. */
  static <T> CompletionStage<List<T>> all(Stream<CompletionStage<T>> stages) {
    List<CompletableFuture<T>> futures = stages.map(CompletionStage::toCompletableFuture).toList();
    return CompletableFuture.allOf(futures.toArray(CompletableFuture<?>[]::new))
        .thenApply(done -> futures.stream().map(CompletableFuture::join).toList());
  }
}
