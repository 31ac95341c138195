package dev.converge.node.changes.remote;

import dev.converge.pekko.EntityUnavailableException;
import dev.converge.pekko.PartitionUnavailableException;
import dev.converge.replica.logging.Loggers;
import dev.converge.replica.remote.CallException;
import dev.converge.replica.remote.ErrorMapping;
import dev.converge.replica.remote.Region.Delivery;
import dev.converge.replica.remote.Service;
import dev.converge.replica.remote.Subscription;
import dev.converge.replica.remote.Wire;
import dev.converge.replica.remote.WireFailures;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicReference;
import org.slf4j.Logger;

/** The errors and intervals that the gateway's services at the hosts of partitions share. */
public final class SyncServices {
  private static final Logger LOG = Loggers.of(SyncServices.class);

  /** How long a host holds a poll. It bounds the time in which the loss of a host is noticed. */
  public static final Duration POLL_WAIT = Duration.ofSeconds(3);

  public static final Subscription.Timing POLLING =
      new Subscription.Timing(Duration.ofMillis(5), Duration.ofMillis(200), null);

  /** A call fails as its handler did, or with an {@link EntityUnavailableException}. */
  public static final ErrorMapping ERRORS =
      ErrorMapping.flagged(WireFailures::write, WireFailures::read, SyncServices::lost);

  private static final AtomicReference<String> LAST_WARNING = new AtomicReference<>("");

  private SyncServices() {}

  /** Declares a service that changes nothing. */
  public static <Q, R> Service<Q, R> query(String name, Wire<Q> request, Wire<R> response) {
    return Service.of(name, Delivery.REPEATABLE, request, response).withErrors(ERRORS);
  }

  /** Declares a service that responds when it has changes, or after {@link #POLL_WAIT}. */
  public static <Q, R> Service<Q, R> poll(String name, Wire<Q> request, Wire<R> response) {
    return Service.of(name, Delivery.POLL, request, response)
        .withErrors(ERRORS)
        .withTimeout(POLL_WAIT.plusSeconds(2));
  }

  /** Leaves out the cause, which may name hosts and paths, as any device can read it. */
  public static PartitionUnavailableException unavailable(int partition) {
    return new PartitionUnavailableException(partition, "no worker of this region serves it now");
  }

  private static Throwable lost(Service<?, ?> service, int partition, Throwable cause) {
    String why = String.valueOf(cause.getMessage());
    if (cause instanceof CallException call
        && !call.isUnanswered()
        && !why.equals(LAST_WARNING.getAndSet(why))) {
      LOG.warn("the host of partition {} cannot serve {}: {}", partition, service.name(), why);
    }
    return service.delivery() != Delivery.ONCE || cause instanceof PartitionUnavailableException
        ? unavailable(partition)
        : new EntityUnavailableException(
            "the host of partition "
                + partition
                + " did not respond, so the outcome of the write is unknown; retry",
            null);
  }
}
