package dev.converge.replica.entity;

import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.entity.internal.types.Keys;
import dev.converge.pekko.EntityType;
import dev.converge.replica.entity.storage.EntityStorage;
import dev.converge.replica.wire.LoggedEvent;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;

/**
 * Finds the events of an entity that are below this replica's floor. Other replicas may have
 * compacted them, so a recovered write cannot be concurrent with one. Thread-safe.
 */
final class FloorEvents {
  private static final int MAX_REMEMBERED = 1_000;

  private record Found(VersionVector floor, VersionVector dots) {}

  private final EntityRuntime runtime;

  /** A look-up reads all rows of its entity, which may have thousands of lost writes. */
  private final Map<String, Found> remembered = new ConcurrentHashMap<>();

  FloorEvents(EntityRuntime runtime) {
    this.runtime = runtime;
  }

  /** Returns their dots; none for a type that ignores contexts. */
  CompletionStage<VersionVector> of(EntityType<?, ?, ?> type, String key, Executor blocking) {
    VersionVector floor = runtime.ownFloor();
    Found found = remembered.get(key);
    if (found != null && found.floor().equals(floor)) {
      return CompletableFuture.completedFuture(found.dots());
    }
    if (floor.isEmpty() || !type.factory().apply(Keys.idOf(key)).usesContext()) {
      return CompletableFuture.completedFuture(VersionVector.empty());
    }
    return runtime.dots(key).thenApplyAsync(all -> find(key, all, floor), blocking);
  }

  /** Rows above the floor are never compacted, so the first one of each log marks the boundary. */
  private VersionVector find(String key, VersionVector all, VersionVector floor) {
    Map<ReplicaId, Long> below = new TreeMap<>(all.entries());
    below.keySet().retainAll(floor.entries().keySet());
    for (LoggedEvent row : EntityStorage.rows(runtime.parts().log(), key, 0)) {
      Dot dot = row.record().dot();
      if (row.lsn() > floor.get(dot.replica())) {
        below.computeIfPresent(dot.replica(), (_, last) -> Math.min(last, dot.sequence() - 1));
      }
    }
    VersionVector dots = VersionVector.of(below);
    if (remembered.size() >= MAX_REMEMBERED) {
      remembered.clear();
    }
    remembered.put(key, new Found(floor, dots));
    return dots;
  }
}
