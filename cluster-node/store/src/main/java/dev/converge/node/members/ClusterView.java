package dev.converge.node.members;

import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * One node's view of the cluster. Immutable.
 *
 * @param self this node's name
 * @param clusterId the id of this node's replica set; null while it is not in one
 * @param members the members of the replica set, this node, and other nodes that this node is
 *     connected to, sorted by name
 * @param absent the names of the remaining configured nodes, except retired ones
 */
public record ClusterView(
    String self, @Nullable UUID clusterId, List<MemberView> members, List<String> absent) {
  /** The status of a node that is not in a cluster. */
  public static final String OUT = "Out";

  /**
   * A member of the cluster.
   *
   * @param name its configured name
   * @param address its remote address, {@code host:port}
   * @param status {@code Up} for a member of the replica set. A connected node that is not a member
   *     is {@code Joining}, and the local node is then {@link #OUT}. A member of only some
   *     partitions is {@code Joining} or {@code Leaving}
   * @param reachable whether the local node can communicate with it
   * @param uid the incarnation of its replica; 0 if it is not a member
   */
  public record MemberView(
      String name, String address, String status, boolean reachable, long uid) {}

  public ClusterView {
    members = List.copyOf(members);
    absent = List.copyOf(absent);
  }

  /**
   * Returns the first reachable member in name order. The result is informational: Converge has no
   * leader.
   *
   * @return the member's name; empty while this node is not in a cluster
   */
  public Optional<String> leader() {
    return clusterId == null
        ? Optional.empty()
        : members.stream().filter(MemberView::reachable).map(MemberView::name).findFirst();
  }

  /**
   * Returns a member by name.
   *
   * @param name a node's configured name
   * @return the member; empty if there is no member with this name
   */
  public Optional<MemberView> member(String name) {
    return members.stream().filter(member -> member.name().equals(name)).findFirst();
  }
}
