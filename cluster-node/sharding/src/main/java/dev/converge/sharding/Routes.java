package dev.converge.sharding;

import dev.converge.sharding.Message.Located;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.Address;

/**
 * The hosts that last responded for each partition. Sharding only locates a partition. Requests go
 * to its host directly, so none is lost in a handover or delivered late from sharding's buffer, and
 * a caller always knows whether a request can have run. Thread-safe.
 */
final class Routes {
  /** Hosts are asked every second, so one that is silent for this long is gone or paused. */
  private static final long FRESH_NANOS = Duration.ofMillis(3_500).toNanos();

  private final Map<Integer, Route> routes = new ConcurrentHashMap<>();

  /**
   * The way to a host.
   *
   * @param clockOffset at least what the host's monotonic clock is ahead of this worker's
   */
  record Route(ActorRef endpoint, long sentAt, long receivedAt, long clockOffset) {}

  /** Returns the host that serves a partition, if it has said so recently. */
  Optional<Route> find(int partition, long now) {
    return Optional.ofNullable(routes.get(partition))
        .filter(it -> now - it.receivedAt() < FRESH_NANOS);
  }

  void learn(Located located, ActorRef endpoint, long now) {
    routes.compute(
        located.partition(),
        (partition, known) -> {
          if (known != null && located.sentAt() - known.sentAt() < 0) {
            return known; // overtaken by a later response
          }
          return located.isServing()
              ? new Route(endpoint, located.sentAt(), now, located.hostTime() - located.sentAt())
              : null;
        });
  }

  /** Forgets a route that has failed, unless it was renewed since. */
  void forget(int partition, Route failed) {
    routes.remove(partition, failed);
  }

  void forget(Address worker) {
    routes.values().removeIf(route -> route.endpoint().path().address().equals(worker));
  }
}
