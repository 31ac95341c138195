package dev.converge.replica.connection;

import dev.converge.replica.connection.Connection.Message;
import dev.converge.replica.logging.Loggers;
import dev.converge.replica.remote.Empty;
import dev.converge.replica.remote.Region;
import dev.converge.replica.remote.Region.Delivery;
import dev.converge.replica.remote.Service;
import dev.converge.replica.remote.Wire;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;

/**
 * Passes a peer's messages to the worker that hosts their partition. It drops those that exceed its
 * memory or wait too long, because peers repeat what is lost. Thread-safe.
 */
final class Forwarder {
  /** Messages carry the sender's time, so an older one would look like a wrong clock. */
  static final Duration MAX_AGE = Duration.ofSeconds(1);

  /** A partition without a host must leave room for the others. */
  static final long PARTITION_BYTES = 4 << 20;

  static final long TOTAL_BYTES = 16 << 20;

  private record Forwarded(String peer, String address, Message message) {}

  private static final Service<Forwarded, Empty> SERVICE =
      Service.of(
              "link-forward/1",
              Delivery.REPEATABLE,
              Wire.of(
                  Forwarded.class,
                  Wire.of(Message.class, Wire.upTo(255).at("channel")).at("message")),
              Wire.EMPTY)
          .withTimeout(MAX_AGE);

  private static final Logger LOG = Loggers.of(Forwarder.class);

  /** An estimate of the memory of a pending call, which also bounds their number. */
  private static final int CALL_BYTES = 1 << 10;

  /** Takes forwarded messages at the host. */
  interface Receiver {
    /** Handles a message from the worker of {@code peer} that listens at {@code address}. */
    void received(String peer, String address, Message message);
  }

  private final Region region;

  /** The bytes in flight for each partition. Guarded by this, like the total. */
  private final long[] pending;

  private long total;

  Forwarder(Region region, int partitions) {
    this.region = region;
    this.pending = new long[partitions];
  }

  void serve(Receiver receiver) {
    SERVICE.serve(
        region,
        (_, forwarded) -> {
          receiver.received(forwarded.peer(), forwarded.address(), forwarded.message());
          return CompletableFuture.completedFuture(Empty.VALUE);
        });
  }

  void forward(int partition, String peer, String address, Message message) {
    long size = CALL_BYTES + (long) message.bytes().length;
    if (!reserve(partition, size)) {
      LOG.debug("dropping a message from {} to partition {}: too many wait", peer, partition);
      return;
    }
    SERVICE
        .call(region, partition, new Forwarded(peer, address, message))
        .whenComplete((_, error) -> {
          release(partition, size);
          if (error != null) {
            LOG.debug("dropping a message from {}: {}", peer, error.toString());
          }
        });
  }

  /** Lets one message exceed the limits, or the largest could never pass. */
  private synchronized boolean reserve(int partition, long size) {
    if (pending[partition] >= PARTITION_BYTES || total >= TOTAL_BYTES) {
      return false;
    }
    pending[partition] += size;
    total += size;
    return true;
  }

  private synchronized void release(int partition, long size) {
    pending[partition] -= size;
    total -= size;
  }
}
