package dev.converge.replica.wire;

import dev.converge.crdt.clock.ReplicaId;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Interns decoded replica ids. Every dot has one, and identical instances compare quickly.
 * Thread-safe.
 */
public final class SharedReplicaIds {
  /** The bound on memory where input invents ids; further ones stay unshared. */
  private static final int MAX_REPLICAS = 10_000;

  private static final Map<ReplicaId, ReplicaId> REPLICAS = new ConcurrentHashMap<>();

  private SharedReplicaIds() {}

  /** Returns the shared object that equals {@code replica}. */
  public static ReplicaId of(ReplicaId replica) {
    ReplicaId known = REPLICAS.get(replica);
    if (known != null || REPLICAS.size() > MAX_REPLICAS) {
      return known == null ? replica : known;
    }
    ReplicaId raced = REPLICAS.putIfAbsent(replica, replica);
    return raced == null ? replica : raced;
  }
}
