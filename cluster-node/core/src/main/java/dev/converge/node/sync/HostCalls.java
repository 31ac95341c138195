package dev.converge.node.sync;

import dev.converge.crdt.binary.BinaryReader;
import dev.converge.crdt.binary.BinaryWriter;
import dev.converge.crdt.binary.DecodingLimits;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.EntityUnavailableException;
import dev.converge.pekko.PartitionUnavailableException;
import dev.converge.pekko.WireFailures;
import dev.converge.pekko.region.CallException;
import dev.converge.pekko.region.Region;
import dev.converge.pekko.remote.TypeWire;
import dev.converge.pekko.threads.Failures;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Calls to the hosts of partitions, whose failures keep their classes. Thread-safe. */
final class HostCalls {
  private static final Logger LOG = LoggerFactory.getLogger(HostCalls.class);

  /** How long a host holds a poll. It bounds the time in which the loss of a host is noticed. */
  static final Duration POLL_WAIT = Duration.ofSeconds(3);

  /** A service of the hosts, and how it is called. */
  record Service(String name, Region.Delivery delivery, Duration timeout) {
    /** Describes a query for which the host itself may take up to {@code work}. */
    static Service query(String name, Duration work) {
      return new Service(name, Region.Delivery.REPEATABLE, Region.DEFAULT_TIMEOUT.plus(work));
    }

    static Service query(String name) {
      return query(name, Duration.ZERO);
    }

    /** Describes a service that answers when it has news, or after {@link #POLL_WAIT}. */
    static Service poll(String name) {
      return new Service(name, Region.Delivery.POLL, POLL_WAIT.plusSeconds(2));
    }
  }

  /** A request or a response. */
  interface Body {
    void writeTo(BinaryWriter out);
  }

  /** The host's side of a service. It must not block. */
  interface Handler {
    CompletionStage<Body> handle(int partition, BinaryReader request);
  }

  private final Region region;
  private final Map<String, TypeWire<?, ?, ?>> wires = new ConcurrentHashMap<>();
  private volatile String lastWarning = "";

  HostCalls(Region region) {
    this.region = region;
  }

  /** Returns the format of a type's states. */
  @SuppressWarnings("unchecked") // a name stands for one type
  <S> TypeWire<?, ?, S> wireOf(EntityType<?, ?, S> type) {
    return (TypeWire<?, ?, S>) wires.computeIfAbsent(type.name(), name -> TypeWire.of(type));
  }

  /** Leaves out the cause, which may name hosts and paths, as any device can read it. */
  static PartitionUnavailableException unavailable(int partition) {
    return new PartitionUnavailableException(partition, "no worker of this region serves it now");
  }

  /** Fails as the handler did, or with an {@link EntityUnavailableException}. */
  CompletionStage<BinaryReader> call(int partition, Service service, Body request) {
    BinaryWriter out = new BinaryWriter();
    request.writeTo(out);
    return region
        .call(partition, service.name(), out.toByteArray(), service.delivery(), service.timeout())
        .exceptionallyCompose(
            error -> CompletableFuture.failedFuture(lost(partition, service, error)))
        .thenCompose(
            response -> {
              BinaryReader in = new BinaryReader(response, DecodingLimits.INPUT_SIZE);
              return in.readBoolean()
                  ? CompletableFuture.completedFuture(in)
                  : CompletableFuture.<BinaryReader>failedFuture(WireFailures.read(in));
            });
  }

  private EntityUnavailableException lost(int partition, Service service, Throwable error) {
    Throwable cause = Failures.cause(error);
    String why = String.valueOf(cause.getMessage());
    if (cause instanceof CallException call && !call.isUnanswered() && !why.equals(lastWarning)) {
      lastWarning = why;
      LOG.warn("the host of partition {} cannot serve {}: {}", partition, service.name(), why);
    }
    return service.delivery() != Region.Delivery.ONCE
            || cause instanceof PartitionUnavailableException
        ? unavailable(partition)
        : new EntityUnavailableException(
            "the host of partition "
                + partition
                + " did not respond, so the outcome of the write is unknown; retry",
            null);
  }

  void serve(Service service, Handler handler) {
    region.serve(
        service.name(),
        request ->
            CompletableFuture.allOf()
                .thenCompose(
                    now ->
                        handler.handle(
                            request.partition(),
                            new BinaryReader(request.bytes(), DecodingLimits.INPUT_SIZE)))
                .thenApply(
                    response -> {
                      BinaryWriter out = new BinaryWriter().writeBoolean(true);
                      response.writeTo(out);
                      return out.toByteArray();
                    })
                .exceptionally(error -> failure(Failures.cause(error))));
  }

  private static byte[] failure(Throwable cause) {
    if (cause instanceof PartitionUnavailableException closed) {
      throw closed; // the call is sent to the next host
    }
    BinaryWriter out = new BinaryWriter().writeBoolean(false);
    WireFailures.write(out, cause);
    return out.toByteArray();
  }
}
