package dev.converge.replica.connection;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Decides to which worker of another region a partition's frames go: to the one from which that
 * partition last spoke if it is connected, and otherwise to any connected one, which forwards them.
 * Workers are identified by their link addresses. Single-threaded; time is an argument.
 */
final class Routes {
  /**
   * The milliseconds for which one worker is used to forward. Workers take turns because a
   * connected one may be outside its cluster. It is below the pause between two greetings, and long
   * enough to keep a burst of frames in order.
   */
  static final long TURN = 80;

  private static final class Route {
    @Nullable String host;
    int turn;
    long nextTurn = Long.MIN_VALUE;

    Route(int firstTurn) {
      turn = firstTurn;
    }
  }

  private final Map<Integer, Route> routes = new HashMap<>();
  private final List<String> connected = new ArrayList<>();

  /** Returns the worker to send to; null if none is connected. */
  @Nullable String select(int partition, long now) {
    if (connected.isEmpty()) {
      return null;
    }
    Route route = routes.computeIfAbsent(partition, Route::new);
    if (route.host != null && connected.contains(route.host)) {
      return route.host;
    }
    if (now >= route.nextTurn) {
      route.turn++;
      route.nextTurn = now + TURN;
    }
    return connected.get(Math.floorMod(route.turn, connected.size()));
  }

  /** Records that a partition has spoken from a worker, and returns whether it has moved there. */
  boolean heard(int partition, String worker) {
    Route route = routes.computeIfAbsent(partition, Route::new);
    boolean hasMoved = route.host != null && !route.host.equals(worker);
    route.host = worker;
    return hasMoved;
  }

  /** Adds a connection, and returns the partitions whose frames were dropped until now. */
  IntPredicate connected(String worker) {
    boolean isFirst = connected.isEmpty();
    connected.add(worker);
    return _ -> isFirst;
  }

  /** Removes a connection, and returns the partitions whose frames may be lost with it. */
  IntPredicate disconnected(String worker) {
    connected.remove(worker);
    Set<Integer> direct = new HashSet<>();
    routes.forEach((partition, route) -> {
      if (route.host != null && connected.contains(route.host)) {
        direct.add(partition);
      }
    });
    return partition -> !direct.contains(partition);
  }

  /** Returns a connected worker; null if there is none. */
  @Nullable String any() {
    return connected.isEmpty() ? null : connected.get(0);
  }
}
