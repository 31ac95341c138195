package dev.converge.node.wiring;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.engine.internal.membership.ReplicaSet;
import dev.converge.replica.Partition;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;

/**
 * The nodes among which the store is replicated, derived from the replica sets of the open
 * partitions. A node counts from its first join until its last retirement. Thread-safe.
 */
final class StoreMembers {
  private final Supplier<List<Partition>> open;

  private volatile Known known = new Known(List.of(), Set.of());

  /** The names are kept until a set changes, because every majority write asks for them. */
  private record Known(List<ReplicaSet> sets, Set<String> names) {}

  StoreMembers(Supplier<List<Partition>> open) {
    this.open = open;
  }

  /**
   * Returns the names of the nodes; none until a partition belongs to a set. While all partitions
   * restart, it returns the last ones known, so that a majority does not shrink.
   */
  Set<String> names() {
    List<Partition> members = new ArrayList<>();
    List<ReplicaSet> sets = new ArrayList<>();
    for (Partition partition : open.get()) {
      ReplicaSet set = partition.replicas().set();
      if (set != null) {
        members.add(partition);
        sets.add(set);
      }
    }
    Known last = known;
    if (sets.isEmpty() || sets.equals(last.sets())) {
      return last.names();
    }
    Set<String> names = new HashSet<>();
    for (int i = 0; i < sets.size(); i++) {
      for (ReplicaId replica : sets.get(i).members()) {
        names.add(members.get(i).id().nodeName(replica.name()));
      }
    }
    Known now = new Known(sets, Set.copyOf(names));
    known = now;
    return now.names();
  }

  /** Returns whether a node is suspended in every open partition. */
  boolean isSuspended(String node) {
    List<Partition> all = open.get();
    return !all.isEmpty() && all.stream().allMatch(it -> it.isSuspended(node));
  }

  /** Returns whether a node was retired, and is a member of no open partition. */
  boolean isRetired(String node) {
    return open.get().stream()
            .anyMatch(partition -> partition.replicas().isRetired(partition.id().replicaName(node)))
        && !names().contains(node);
  }
}
