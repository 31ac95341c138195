package dev.converge.node;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.engine.membership.ReplicaSet;
import dev.converge.node.cluster.NodeMembership;
import dev.converge.pekko.Partition;
import dev.converge.pekko.Partitions;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/**
 * The nodes among which the store is replicated, derived from the replica sets of the open
 * partitions, on a worker those of its whole region. A node counts from its first join until its
 * last retirement. Thread-safe.
 */
final class StoreMembers {
  private final Supplier<List<Partition>> open;

  /** Present if other workers host partitions that count too. */
  private final Optional<Supplier<NodeMembership>> ofRegion;

  private volatile Known known = new Known(List.of(), Set.of());

  /** The names are kept until a set changes, because every majority write asks for them. */
  private record Known(List<ReplicaSet> sets, Set<String> names) {}

  StoreMembers(Partitions partitions) {
    this.open = partitions::open;
    this.ofRegion =
        partitions.region().map(region -> () -> NodeMembership.of(region.name(), partitions));
  }

  private StoreMembers(Partition partition) {
    this.open = () -> List.of(partition);
    this.ofRegion = Optional.empty();
  }

  /** Returns the members of one opening of a partition. */
  static StoreMembers of(Partition partition) {
    return new StoreMembers(partition);
  }

  /**
   * Returns the names of the nodes; none until a partition belongs to a set. While all partitions
   * restart, it returns the last ones known, so that a majority does not shrink.
   */
  Set<String> names() {
    if (ofRegion.isPresent()) {
      Set<String> names = ofRegion.get().get().members();
      if (!names.isEmpty()) {
        known = new Known(List.of(), Set.copyOf(names));
      }
      return known.names();
    }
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

  /** Returns whether a node was retired, and is a member of no open partition. */
  boolean isRetired(String node) {
    if (ofRegion.isPresent()) {
      return ofRegion.get().get().isRetired(node) && !names().contains(node);
    }
    return open.get().stream()
            .anyMatch(partition -> partition.replicas().isRetired(partition.id().replicaName(node)))
        && !names().contains(node);
  }
}
