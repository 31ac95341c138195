package dev.converge.pekko;

import dev.converge.crdt.binary.BinaryReader;
import dev.converge.crdt.binary.BinaryWriter;
import dev.converge.crdt.binary.DecodingLimits;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.pekko.region.Region;
import dev.converge.pekko.region.Region.Delivery;
import dev.converge.pekko.remote.TypeWire;
import dev.converge.pekko.remote.Wire;
import dev.converge.pekko.threads.Failures;
import dev.converge.pekko.wire.WireException;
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
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Both ends of the calls about entities between workers. A request carries its trace context. A
 * response carries a result or an exception, and the partition's replicas if the caller does not
 * know them all, so that every worker displays the same names. Thread-safe; nothing blocks.
 */
final class PartitionCalls {
  /** The longest that a host keeps a poll waiting for news. */
  static final Duration POLL = Duration.ofSeconds(10);

  private static final Wire<Map<String, String>> TRACE = Wire.STRING.mapTo(Wire.STRING);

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

  /** The host's end of a service. It returns the action that writes the result. */
  interface Handler {
    CompletionStage<Consumer<BinaryWriter>> handle(PartitionEntities host, BinaryReader request);
  }

  /**
   * Prepares the calls of a worker.
   *
   * @param executor encodes responses, so that an entity does not wait for that
   * @throws IllegalArgumentException if the commands or states of a type cannot travel
   */
  PartitionCalls(
      Partitions partitions,
      Map<String, EntityType<?, ?, ?>> hosted,
      Duration askTimeout,
      ReplicaNames names,
      Executor executor) {
    this.partitions = partitions;
    this.region = partitions.region().orElseThrow();
    this.askTimeout = askTimeout;
    this.names = names;
    this.executor = executor;
    this.knownReplicas = new AtomicIntegerArray(partitions.layout().count());
    hosted.forEach((name, type) -> types.put(name, TypeWire.of(type)));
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
  <C, E, S> TypeWire<C, E, S> wire(EntityType<C, E, S> type) {
    return (TypeWire<C, E, S>) wire(type.name());
  }

  /** Returns the formats of a type whose values are only passed on. */
  @SuppressWarnings("unchecked")
  TypeWire<Object, Object, Object> wire(String type) {
    TypeWire<?, ?, ?> wire = types.get(type);
    if (wire == null) {
      throw new EntityUnavailableException(
          "worker %s does not host entity type '%s'; deploy it on all workers"
              .formatted(region.worker(), type),
          null);
    }
    return (TypeWire<Object, Object, Object>) wire;
  }

  /** Returns a request's timeout; {@code limit} is null for the default. */
  Duration limit(@Nullable Duration limit) {
    return limit == null ? askTimeout : limit;
  }

  /** Sends a read, or an idempotent request, with the default timeout. */
  <T> CompletionStage<T> ask(
      int partition, String service, Consumer<BinaryWriter> request, Wire<T> response) {
    return call(partition, service, Delivery.REPEATABLE, null, request, response::read);
  }

  /**
   * Calls a partition's host. Fails with the host's exception, or with an {@link
   * EntityUnavailableException}.
   *
   * @param limit how long the host may take; the call allows for a handover as well
   */
  <T> CompletionStage<T> call(
      int partition,
      String service,
      Delivery delivery,
      @Nullable Duration limit,
      Consumer<BinaryWriter> request,
      Function<BinaryReader, T> response) {
    Map<String, String> trace = new HashMap<>();
    W3CTraceContextPropagator.getInstance()
        .inject(Context.current(), trace, (same, name, value) -> trace.put(name, value));
    BinaryWriter out = new BinaryWriter().writeBoolean(delivery != Delivery.ONCE);
    TRACE.write(out.writeFixed32(knownReplicas.get(partition)), trace);
    request.accept(out);
    Duration timeout = limit(limit).plus(Region.DEFAULT_TIMEOUT);
    return region
        .call(partition, service, out.toByteArray(), delivery, timeout)
        .handle(
            (bytes, error) -> {
              if (error != null) {
                throw lost(Failures.cause(error));
              }
              return read(partition, bytes, response);
            });
  }

  private static RuntimeException lost(Throwable error) {
    return error instanceof EntityUnavailableException known
        ? known
        : new EntityUnavailableException(
            error.getMessage() + "; the outcome of the request is unknown", null);
  }

  private <T> T read(int partition, byte[] bytes, Function<BinaryReader, T> response) {
    BinaryReader in = new BinaryReader(bytes, DecodingLimits.INPUT_SIZE);
    List<ReplicaId> replicas = Wire.REPLICA.list().read(in);
    if (!replicas.isEmpty()) {
      replicas.forEach(names::learn);
      knownReplicas.set(partition, replicas.hashCode());
    }
    try {
      if (in.readBoolean()) {
        return response.apply(in);
      }
      throw WireFailures.read(in);
    } catch (WireException e) {
      throw new EntityUnavailableException(
          "a value could not be sent between workers, so the outcome of the request is unknown: "
              + e.getMessage(),
          e);
    }
  }

  void serve(String service, Handler handler) {
    region.serve(service, request -> handle(request, handler));
  }

  private CompletionStage<byte[]> handle(Region.Request request, Handler handler) {
    Partition partition = partitions.get(request.partition());
    PartitionEntities host = partition.entities().own();
    BinaryReader in = new BinaryReader(request.bytes(), DecodingLimits.INPUT_SIZE);
    boolean isRepeatable = in.readBoolean();
    int known = in.readFixed32();
    Context trace =
        W3CTraceContextPropagator.getInstance().extract(Context.root(), TRACE.read(in), FIELDS);
    return attempt(trace.wrapSupplier(() -> handler.handle(host, in)))
        .thenApplyAsync(result -> response(host, known, true, result), executor)
        .exceptionally(
            error -> {
              if (isRepeatable && hasClosed(partition)) {
                throw new PartitionUnavailableException(
                    request.partition(), "it closed during the request");
              }
              if (Failures.cause(error) instanceof PartitionUnavailableException unavailable) {
                throw unavailable;
              }
              return response(host, known, false, out -> WireFailures.write(out, error));
            });
  }

  private static byte[] response(
      PartitionEntities host, int known, boolean isResult, Consumer<BinaryWriter> content) {
    List<ReplicaId> replicas = host.names().known();
    BinaryWriter out = new BinaryWriter();
    Wire.REPLICA.list().write(out, replicas.hashCode() == known ? List.of() : replicas);
    content.accept(out.writeBoolean(isResult));
    return out.toByteArray();
  }

  /** Returns whether this opening of a partition has ended. */
  boolean hasClosed(Partition partition) {
    return partitions.find(partition.id().number()).filter(partition::equals).isEmpty();
  }

  /** Starts an asynchronous task, and reports an exception through its stage. */
  static <T> CompletionStage<T> attempt(Supplier<CompletionStage<T>> task) {
    try {
      return task.get();
    } catch (RuntimeException e) {
      return CompletableFuture.failedFuture(e);
    }
  }
}
