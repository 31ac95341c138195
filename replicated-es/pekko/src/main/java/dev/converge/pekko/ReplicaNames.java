package dev.converge.pekko;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import java.util.Collection;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListSet;

/**
 * Display names of replicas: the first incarnation of a name is shown as {@code node-1}, the next
 * as {@code node-1~2}. The number is the rank among the incarnations that this node knows.
 * Thread-safe.
 */
public final class ReplicaNames {
  private final ConcurrentSkipListSet<ReplicaId> known;

  /** Creates display names for the given replicas; more can be registered later. */
  public ReplicaNames(Collection<ReplicaId> known) {
    this.known = new ConcurrentSkipListSet<>(known);
  }

  /** Registers a replica. */
  public void learn(ReplicaId replica) {
    known.add(replica);
  }

  /**
   * Returns the display name of {@code replica}, in time linear in the number of its incarnations.
   */
  public String display(ReplicaId replica) {
    int rank = 1 + known.subSet(new ReplicaId(replica.name(), 0), true, replica, false).size();
    return rank == 1 ? replica.name() : replica.name() + "~" + rank;
  }

  /** Returns {@code vector} keyed by display names. */
  public Map<String, Long> display(VersionVector vector) {
    Map<String, Long> shown = new TreeMap<>();
    vector.entries().forEach((replica, sequence) -> shown.put(display(replica), sequence));
    return shown;
  }
}
