package dev.converge.replica.region;

import dev.converge.crdt.binary.BinaryReader;
import dev.converge.crdt.binary.BinaryWriter;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.entity.internal.types.WireException;
import dev.converge.pekko.CommandRefusedException;
import dev.converge.pekko.EntityErasedException;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.EntityUnavailableException;
import dev.converge.pekko.PartitionUnavailableException;
import dev.converge.pekko.PreconditionFailedException;
import dev.converge.pekko.ReplicaNames;
import dev.converge.pekko.RequestReusedException;
import dev.converge.pekko.RunOptions;
import dev.converge.pekko.WriteOutcomeUnknownException;
import dev.converge.replica.Partition;
import dev.converge.replica.Partitions;
import dev.converge.replica.hosting.PartitionEntities;
import dev.converge.replica.remote.CallException;
import dev.converge.replica.remote.ErrorMapping;
import dev.converge.replica.remote.Region;
import dev.converge.replica.remote.Region.Delivery;
import dev.converge.replica.remote.Service;
import dev.converge.replica.remote.TypeWire;
import dev.converge.replica.remote.Wire;
import dev.converge.replica.remote.WireFailures;
import dev.converge.replica.remote.WriteNotRunException;
import dev.converge.replica.threads.Failures;
import io.opentelemetry.api.trace.propagation.W3CTraceContextPropagator;
import io.opentelemetry.context.Context;
import io.opentelemetry.context.propagation.TextMapGetter;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The common header of the services about entities. A request carries its trace context. A response
 * carries the partition's replicas if the caller does not know them all, so that every worker
 * displays the same names. Thread-safe; nothing blocks.
 */
public final class PartitionCalls {
  /** The longest that a host keeps a poll waiting for a change. */
  static final Duration POLL = Duration.ofSeconds(10);

  private static final ErrorMapping ERRORS =
      ErrorMapping.flagged(WireFailures::write, WireFailures::read, PartitionCalls::lost);

  private record Header(boolean isRepeatable, int knownReplicas, Map<String, String> trace) {}

  private static final Wire<Header> HEADER =
      Wire.of(Header.class, Wire.FIXED32.at("knownReplicas"));

  private static final Wire<List<ReplicaId>> REPLICAS = Wire.REPLICA.list();

  private static final TextMapGetter<Map<String, String>> FIELDS =
      new TextMapGetter<>() {
        @Override
        public @Nullable String get(@Nullable Map<String, String> fields, String name) {
          return fields == null ? null : fields.get(name);
        }
      };

  private final Partitions partitions;
  private final Region region;
  private final Duration askTimeout;
  private final Map<String, TypeWire<?, ?, ?>> types = new HashMap<>();
  private final ReplicaNames names;
  private final Executor executor;

  /** For each partition, the hash of the replicas that its host last sent. */
  private final AtomicIntegerArray knownReplicas;

  /**
   * Prepares the calls of a worker.
   *
   * @param executor encodes responses, so that an entity does not wait for that
   * @throws IllegalArgumentException if the commands or states of a type cannot travel
   */
  PartitionCalls(
      Region region,
      Partitions partitions,
      Map<String, EntityType<?, ?, ?>> hosted,
      Duration askTimeout,
      ReplicaNames names,
      Executor executor) {
    this.partitions = partitions;
    this.region = region;
    this.askTimeout = askTimeout;
    this.names = names;
    this.executor = executor;
    this.knownReplicas = new AtomicIntegerArray(partitions.layout().count());
    hosted.forEach((name, type) -> types.put(name, TypeWire.of(type)));
  }

  /** Declares a service for {@link #call} and {@link #serve}. */
  static <Q, R> Service<Q, R> service(
      String name, Delivery delivery, Wire<Q> request, Wire<R> response) {
    return Service.of(name, delivery, request, response).withErrors(ERRORS);
  }

  /** Like {@link #service}, for a response whose format depends on an entity type. */
  static <Q, R> Service<Q, R> dependent(
      String name, Delivery delivery, Wire<Q> request, Function<Q, Wire<R>> response) {
    return Service.dependent(name, delivery, request, response).withErrors(ERRORS);
  }

  private static Throwable lost(Service<?, ?> service, int partition, Throwable cause) {
    return cause instanceof EntityUnavailableException
        ? cause
        : new EntityUnavailableException(String.valueOf(cause.getMessage()), cause);
  }

  Partitions partitions() {
    return partitions;
  }

  Region region() {
    return region;
  }

  Executor executor() {
    return executor;
  }

  boolean isHosted(String type) {
    return types.containsKey(type);
  }

  @SuppressWarnings("unchecked") // a name identifies one type on a node
  <C, E, S> TypeWire<C, E, S> wire(String type) {
    return (TypeWire<C, E, S>) ofType(types, type);
  }

  /** Derives a format for each entity type once, and returns their look-up by type name. */
  <C, E, S, T> Function<String, Wire<T>> perType(Function<TypeWire<C, E, S>, Wire<T>> format) {
    Map<String, Wire<T>> formats = new HashMap<>();
    types.keySet().forEach(type -> formats.put(type, format.apply(wire(type))));
    return type -> ofType(formats, type);
  }

  private <T> T ofType(Map<String, T> values, String type) {
    T value = values.get(type);
    if (value == null) {
      throw new EntityUnavailableException(
          "worker %s does not host entity type '%s'; deploy it on all workers"
              .formatted(region.worker(), type),
          null);
    }
    return value;
  }

  /** Returns a request's timeout; {@code limit} is null for the default. */
  Duration limit(@Nullable Duration limit) {
    return limit == null ? askTimeout : limit;
  }

  /** Calls a partition's host with the default limit. */
  <Q, R> CompletionStage<R> call(int partition, Service<Q, R> service, Q request) {
    return call(partition, service, null, request);
  }

  /**
   * Calls a partition's host. Fails with the host's exception, or with an {@link
   * EntityUnavailableException}.
   *
   * @param limit how long the host may take; the service's timeout is added to allow for a handover
   */
  <Q, R> CompletionStage<R> call(
      int partition, Service<Q, R> service, @Nullable Duration limit, Q request) {
    return send(partition, service.withTimeout(limit(limit).plus(service.timeout())), request);
  }

  /**
   * Sends a write to a partition's host. One with a request id follows a host that is lost or
   * closes, but then only the entity's own response says anything about the first attempt.
   */
  <Q, R> CompletionStage<R> write(
      int partition, Service<Q, R> service, RunOptions options, Q request) {
    long start = System.nanoTime();
    Duration limit = limit(options.limit());
    return call(partition, service, limit, request)
        .exceptionallyCompose(error -> {
          Throwable first = WriteNotRunException.received(error, options.request());
          Duration spent = Duration.ofNanos(System.nanoTime() - start);
          boolean isLost =
              Failures.cause(error).getCause() instanceof CallException call && call.isUnanswered();
          if (!(first instanceof WriteOutcomeUnknownException)
              || options.request() == null
              || (!isLost && spent.compareTo(limit) >= 0)) {
            return CompletableFuture.failedFuture(first);
          }
          Duration left = limit.plus(service.timeout()).minus(spent);
          return send(
                  partition, service.withDelivery(Delivery.REPEATABLE).withTimeout(left), request)
              .exceptionallyCompose(again ->
                  CompletableFuture.failedFuture(isVerdict(Failures.cause(again)) ? again : first));
        });
  }

  /** Returns whether an entity has rejected a request that it did not find among its events. */
  private static boolean isVerdict(Throwable cause) {
    return cause instanceof CommandRefusedException
        || cause instanceof PreconditionFailedException
        || cause instanceof RequestReusedException
        || cause instanceof EntityErasedException;
  }

  private <Q, R> CompletionStage<R> send(int partition, Service<Q, R> service, Q request) {
    Map<String, String> trace = new HashMap<>();
    W3CTraceContextPropagator.getInstance()
        .inject(Context.current(), trace, (_, name, value) -> trace.put(name, value));
    Header header =
        new Header(service.delivery() != Delivery.ONCE, knownReplicas.get(partition), trace);
    BinaryWriter out = service.request().write(HEADER.write(new BinaryWriter(), header), request);
    return service
        .send(region, partition, out.toByteArray())
        .thenApply(bytes -> read(partition, service, request, Wire.reader(bytes)));
  }

  private <Q, R> R read(int partition, Service<Q, R> service, Q request, BinaryReader in) {
    List<ReplicaId> replicas = REPLICAS.read(in);
    if (!replicas.isEmpty()) {
      replicas.forEach(names::learn);
      knownReplicas.set(partition, replicas.hashCode());
    }
    try {
      return service.read(request, in);
    } catch (WireException e) {
      throw unsendable(e);
    }
  }

  /** Registers the host's end of a service. */
  <Q, R> void serve(
      Service<Q, R> service, BiFunction<PartitionEntities, Q, CompletionStage<R>> handler) {
    region.serve(service.name(), call -> handle(call, service, handler));
  }

  private <Q, R> CompletionStage<byte[]> handle(
      Region.Request call,
      Service<Q, R> service,
      BiFunction<PartitionEntities, Q, CompletionStage<R>> handler) {
    Partition partition = partitions.get(call.partition());
    PartitionEntities host = partition.entities().own();
    BinaryReader in = Wire.reader(call.bytes());
    Header header = HEADER.read(in);
    Context trace =
        W3CTraceContextPropagator.getInstance().extract(Context.root(), header.trace(), FIELDS);
    Supplier<CompletionStage<byte[]>> respond =
        () -> {
          Q request = service.request().read(in);
          return handler
              .apply(host, request)
              .thenApplyAsync(it -> encode(service, response(host, header), request, it), executor);
        };
    return Failures.attempt(trace.wrapSupplier(respond))
        .exceptionally(error -> {
          if ((header.isRepeatable() || Failures.cause(error) instanceof WriteNotRunException)
              && hasClosed(partition)) {
            throw new PartitionUnavailableException(
                call.partition(), "it closed during the request");
          }
          // A stopped component can throw anything.
          boolean isOfClosing =
              hasClosed(partition)
                  && !isVerdict(Failures.cause(error))
                  && !(Failures.cause(error) instanceof EntityUnavailableException);
          return service.failure(
              () -> response(host, header),
              isOfClosing
                  ? new EntityUnavailableException(
                      "partition " + call.partition() + " closed during the request", error)
                  : error);
        });
  }

  /** A write has run by now, so a failure must not look like one of its handler. */
  private static <Q, R> byte[] encode(
      Service<Q, R> service, BinaryWriter header, Q request, R result) {
    try {
      return service.result(header, request, result);
    } catch (RuntimeException e) {
      throw service.delivery() == Delivery.ONCE ? unsendable(e) : e;
    }
  }

  private static EntityUnavailableException unsendable(RuntimeException cause) {
    return new EntityUnavailableException(
        "a value could not be sent between workers: " + cause.getMessage(), cause);
  }

  /** Begins the response to a request. */
  private static BinaryWriter response(PartitionEntities host, Header request) {
    List<ReplicaId> replicas = host.names().known();
    boolean areKnown = replicas.hashCode() == request.knownReplicas();
    return REPLICAS.write(new BinaryWriter(), areKnown ? List.of() : replicas);
  }

  /** Returns whether this opening of a partition has ended. */
  boolean hasClosed(Partition partition) {
    return partitions.find(partition.id().number()).filter(partition::equals).isEmpty();
  }
}
