package dev.converge.node.changes;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.replica.entity.storage.FastPath;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * Finds the values that conditions test, before and after a change. It remembers their hashes, so
 * that an entity which changes again is read only once. Guarded by its {@link ChangeRouter}.
 */
final class ConditionValues {
  /** The devices with conditions wait for a read at most this long. */
  private static final long LIMIT_MILLIS = 1_000;

  /** More lists of paths than an application has; such hashes are not remembered. */
  private static final int MOST_PATHS = 8;

  /**
   * The hashes of a state by their paths. They never fail, and are empty if the state is unknown.
   */
  private record Read(
      Set<List<String>> paths, CompletableFuture<Map<List<String>, Integer>> hashes) {}

  /** The hashes before and after a change. */
  record Transition(Map<List<String>, Integer> before, Map<List<String>, Integer> after) {
    /** Returns those of some subscriptions by hash whose conditions may hold before or after. */
    Collection<Set<Subscription>> select(
        List<String> paths, Map<Integer, Set<Subscription>> byHash) {
      Integer old = before.get(paths);
      Integer next = after.get(paths);
      return old == null || next == null
          ? byHash.values()
          : List.of(byHash.getOrDefault(old, Set.of()), byHash.getOrDefault(next, Set.of()));
    }
  }

  private final int capacity;
  private final StateSource states;

  /** The entity that changed last is at the end. */
  private final Map<String, Read> latest = new LinkedHashMap<>();

  ConditionValues(int capacity, StateSource states) {
    this.capacity = capacity;
    this.states = states;
  }

  /**
   * Follows an entity from one position to the next. Every other change must be {@linkplain #forget
   * forgotten}.
   *
   * @param later gets the reads, which must start outside the lock
   */
  CompletableFuture<Transition> change(
      String key,
      Set<List<String>> paths,
      VersionVector from,
      VersionVector to,
      List<Runnable> later) {
    Read known = latest.remove(key);
    Read after = read(key, paths, to, later);
    Read before =
        known != null && known.paths().containsAll(paths) ? known : read(key, paths, from, later);
    if (paths.size() <= MOST_PATHS) {
      latest.put(key, after);
    }
    if (latest.size() > capacity) {
      latest.remove(latest.keySet().iterator().next());
    }
    return before.hashes().thenCombine(after.hashes(), Transition::new);
  }

  private Read read(String key, Set<List<String>> paths, VersionVector at, List<Runnable> later) {
    CompletableFuture<Map<List<String>, Integer>> hashes = new CompletableFuture<>();
    later.add(() ->
        completedFuture(key)
            .thenCompose(_ -> states.at(key, at))
            .thenApply(state -> state.map(it -> hashes(it, paths)).orElse(Map.of()))
            .orTimeout(LIMIT_MILLIS, TimeUnit.MILLISECONDS)
            .whenComplete((found, error) -> {
              hashes.complete(error == null ? found : Map.of());
              if (error != null) {
                FastPath.CONDITION_VALUES.failed(key, error);
              }
            }));
    return new Read(Set.copyOf(paths), hashes);
  }

  private static Map<List<String>, Integer> hashes(JsonNode state, Set<List<String>> paths) {
    return paths.stream()
        .collect(Collectors.toUnmodifiableMap(it -> it, it -> Interest.hash(state, it)));
  }

  void forget(String key) {
    latest.remove(key);
  }

  void clear() {
    latest.clear();
  }
}
