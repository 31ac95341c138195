package dev.converge.pekko;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.crdt.internal.InternalApi;
import dev.converge.replica.partition.PartitionReplicas;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * Display names of replicas: the first incarnation of a name is shown as {@code node-1}, the next
 * as {@code node-1~2}. The number is the rank among the incarnations that this node knows. The
 * replica of a partition is shown under the name of its node, and ranked within its partition.
 * Thread-safe.
 */
public final class ReplicaNames {
  private final ConcurrentSkipListSet<ReplicaId> known;
  private final int partitions;
  private final List<ReplicaNames> followers = new CopyOnWriteArrayList<>();

  /** Creates display names for the given replicas; more can be registered later. */
  public ReplicaNames(Collection<ReplicaId> known) {
    this(known, 1);
  }

  @InternalApi
  public ReplicaNames(Collection<ReplicaId> known, int partitions) {
    this.known = new ConcurrentSkipListSet<>(known);
    this.partitions = partitions;
  }

  /** Registers a replica. */
  public void learn(ReplicaId replica) {
    if (known.add(replica)) {
      followers.forEach(follower -> follower.learn(replica));
    }
  }

  /** Returns the registered replicas, in order. */
  @InternalApi
  public List<ReplicaId> known() {
    return List.copyOf(known);
  }

  /** Registers all present and future replicas with {@code follower} as well. */
  @InternalApi
  public void shareWith(ReplicaNames follower) {
    followers.add(follower);
    known.forEach(follower::learn);
  }

  /**
   * Returns the name of the node that runs {@code replica}. With several partitions, a replica's
   * own name also has the number of its partition, as in {@code node-1.3}.
   */
  public String nodeOf(ReplicaId replica) {
    // Incarnation 0 stands for a whole node, whose name may itself end in a dot and a number.
    return replica.incarnation() == 0
        ? replica.name()
        : PartitionReplicas.nodeName(replica.name(), partitions);
  }

  /**
   * Returns the display name of {@code replica}, in time linear in the number of its incarnations.
   */
  public String display(ReplicaId replica) {
    int rank = 1 + known.subSet(new ReplicaId(replica.name(), 0), true, replica, false).size();
    return rank == 1 ? nodeOf(replica) : nodeOf(replica) + "~" + rank;
  }

  /** Returns {@code vector}, which belongs to one partition, keyed by display names. */
  public Map<String, Long> display(VersionVector vector) {
    Map<String, Long> shown = new TreeMap<>();
    vector.entries().forEach((replica, sequence) -> shown.put(display(replica), sequence));
    return shown;
  }
}
