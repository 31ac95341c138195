package dev.converge.replica.remote;

import dev.converge.crdt.binary.BinaryReader;
import dev.converge.crdt.binary.BinaryWriter;
import dev.converge.pekko.PartitionUnavailableException;
import dev.converge.replica.remote.Region.Delivery;
import dev.converge.replica.threads.Failures;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The declaration of a call between workers, which both ends share. Thread-safe; nothing blocks.
 *
 * <pre>{@code
 * record Find(String prefix, int limit) {}
 *
 * static final Service<Find, List<String>> FIND =
 *     Service.of("find/1", Delivery.REPEATABLE, Wire.of(Find.class), Wire.STRING.list());
 *
 * FIND.serve(region, (call, find) -> keys(call.partition(), find.prefix(), find.limit()));
 * FIND.call(region, partition, new Find("cart/", 10));
 * }</pre>
 *
 * @param name ends in the format version. Workers of different releases meet in a rolling upgrade,
 *     so other bytes need a new version
 * @param timeout of a call that does not give its own
 * @param response returns the format of the response to a request
 */
public record Service<Q, R>(
    String name,
    Delivery delivery,
    Duration timeout,
    Wire<Q> request,
    Function<Q, Wire<R>> response,
    ErrorMapping errors) {

  /** The host's end of a service. It runs on a dispatcher and must not block. */
  @FunctionalInterface
  public interface Handler<Q, R> {
    /**
     * Returns the response. A {@link PartitionUnavailableException} means that nothing was done,
     * and has the call sent to the partition's next host.
     */
    CompletionStage<R> handle(Region.Request call, Q request);
  }

  /** Declares a service with the default timeout, whose callers get only an error's message. */
  public static <Q, R> Service<Q, R> of(
      String name, Delivery delivery, Wire<Q> request, Wire<R> response) {
    return dependent(name, delivery, request, _ -> response);
  }

  /** Like {@link #of}, for a response that can be read only with its request. */
  public static <Q, R> Service<Q, R> dependent(
      String name, Delivery delivery, Wire<Q> request, Function<Q, Wire<R>> response) {
    return new Service<>(
        name, delivery, Region.DEFAULT_TIMEOUT, request, response, ErrorMapping.NONE);
  }

  public Service<Q, R> withTimeout(Duration timeout) {
    return new Service<>(name, delivery, timeout, request, response, errors);
  }

  public Service<Q, R> withDelivery(Delivery delivery) {
    return new Service<>(name, delivery, timeout, request, response, errors);
  }

  public Service<Q, R> withErrors(ErrorMapping errors) {
    return new Service<>(name, delivery, timeout, request, response, errors);
  }

  /** Calls the host of a partition; see {@link Region#call}. */
  public CompletionStage<R> call(Region region, int partition, Q value) {
    return send(region, partition, request.encode(value)).thenApply(bytes -> decode(value, bytes));
  }

  /** Calls a worker, at most once; see {@link Region#callWorker}. */
  public CompletionStage<R> callWorker(Region region, String worker, Q value) {
    return region
        .callWorker(worker, name, request.encode(value), timeout)
        .thenApply(bytes -> decode(value, bytes));
  }

  /** Registers the handler. */
  public void serve(Region region, Handler<Q, R> handler) {
    serve(region, Runnable::run, handler);
  }

  /** Registers a handler that runs on {@code executor}, as decoding and encoding do. */
  public void serve(Region region, Executor executor, Handler<Q, R> handler) {
    region.serve(name, call -> respond(call, executor, handler));
  }

  /** A result that cannot be encoded fails the call itself, as its handler has taken effect. */
  private CompletionStage<byte[]> respond(
      Region.Request call, Executor executor, Handler<Q, R> handler) {
    return CompletableFuture.completedFuture(call)
        .<Supplier<byte[]>>thenComposeAsync(
            _ -> {
              Q value = request.decode(call.bytes());
              return handler.handle(call, value).thenApply(result -> () -> encode(value, result));
            },
            executor)
        .handleAsync(
            (encoder, error) -> error == null ? encoder.get() : failure(BinaryWriter::new, error),
            executor);
  }

  private byte[] encode(Q value, R result) {
    return errors == ErrorMapping.NONE
        ? response.apply(value).encode(result)
        : result(new BinaryWriter(), value, result);
  }

  private R decode(Q value, byte[] bytes) {
    return errors == ErrorMapping.NONE
        ? response.apply(value).decode(bytes)
        : read(value, Wire.reader(bytes));
  }

  // The following steps are public for services whose messages have a common header.

  /** Sends an encoded request, and maps the failure of a call that got no response. */
  public CompletionStage<byte[]> send(Region region, int partition, byte[] bytes) {
    return region
        .call(partition, name, bytes, delivery, timeout)
        .exceptionally(error -> {
          throw new CompletionException(errors.lost().map(this, partition, Failures.cause(error)));
        });
  }

  /** Reads the response to a request, and throws the handler's exception if it has one. */
  public R read(Q value, BinaryReader in) {
    Optional<Throwable> failure = errors.outcome().read(in);
    if (failure.isPresent()) {
      throw failure.get() instanceof RuntimeException e
          ? e
          : new CompletionException(failure.get());
    }
    return response.apply(value).read(in);
  }

  /** Appends a handler's result to a header, and returns the response. */
  public byte[] result(BinaryWriter header, Q value, R result) {
    errors.outcome().write(header, Optional.empty());
    return response.apply(value).write(header, result).toByteArray();
  }

  /** Appends a handler's exception to a header, or throws one that the region must see. */
  public byte[] failure(Supplier<BinaryWriter> header, Throwable error) {
    Throwable cause = Failures.cause(error);
    if (cause instanceof PartitionUnavailableException || errors == ErrorMapping.NONE) {
      throw new CompletionException(cause);
    }
    return errors.outcome().write(header.get(), Optional.of(cause)).toByteArray();
  }
}
