package dev.converge.sharding;

import dev.converge.sharding.Message.Located;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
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

  /** A route of this age has missed a round, so its host is asked about it by number. */
  private static final long OVERDUE_NANOS = Duration.ofMillis(1_500).toNanos();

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

  /** Returns the partitions to ask for so that all routes are renewed: one for each known host. */
  List<Integer> toLocate(int partitions, long now) {
    Set<ActorRef> asked = new HashSet<>();
    List<Integer> due = new ArrayList<>();
    for (int partition = 0; partition < partitions; partition++) {
      Route route = routes.get(partition);
      if (route == null
          || now - route.receivedAt() > OVERDUE_NANOS
          || asked.add(route.endpoint())) {
        due.add(partition);
      }
    }
    return due;
  }

  /**
   * Records a host's response, and returns the partitions that it has taken from no or another
   * host.
   */
  List<Integer> learn(Located located, ActorRef endpoint, long now) {
    List<Integer> served = located.served();
    long offset = located.hostTime() - located.sentAt();
    Route route = new Route(endpoint, located.sentAt(), now, offset);
    Set<Integer> affected = new HashSet<>(served);
    affected.add(located.partition());
    routes.forEach((partition, known) -> {
      if (known.endpoint().equals(endpoint)) {
        affected.add(partition);
      }
    });
    List<Integer> moved = new ArrayList<>();
    for (int partition : affected) {
      boolean wasThere = leadsTo(partition, endpoint, now);
      learn(partition, route, served.contains(partition));
      if (!wasThere && leadsTo(partition, endpoint, now)) {
        moved.add(partition);
      }
    }
    return moved;
  }

  boolean leadsTo(int partition, ActorRef endpoint, long now) {
    return find(partition, now).filter(it -> it.endpoint().equals(endpoint)).isPresent();
  }

  private void learn(int partition, Route route, boolean isServing) {
    routes.compute(
        partition,
        (_, known) -> {
          if (known != null && route.sentAt() - known.sentAt() < 0) {
            return known; // overtaken by a later response
          }
          return isServing ? route : null;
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
