package dev.converge.node.cluster;

import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * One node's view of the cluster. Immutable.
 *
 * @param self this node's name
 * @param clusterId the id of this node's cluster; null while it is not in a cluster
 * @param members the cluster's members, always including this node, and other configured nodes that
 *     this node is connected to, sorted by name
 * @param absent the names of the remaining configured nodes
 */
public record ClusterView(
    String self, @Nullable UUID clusterId, List<MemberView> members, List<String> absent) {
  /** The status of a node that is not in a cluster. */
  public static final String OUT = "Out";

  /** The status of a node whose cluster system is being replaced. */
  public static final String MERGING = "Merging";

  /**
   * A member of the cluster.
   *
   * @param name its configured name
   * @param address its remoting address, {@code host:port}
   * @param status its Pekko member status, such as {@code Up} or {@code WeaklyUp}. A connected node
   *     that is not a member is reported as {@code Joining}. The local node can also be {@link
   *     #OUT} or {@link #MERGING}
   * @param reachable whether the local node can communicate with it
   * @param uid the id of its cluster system; 0 if it is not a member
   */
  public record MemberView(
      String name, String address, String status, boolean reachable, long uid) {}

  public ClusterView {
    members = List.copyOf(members);
    absent = List.copyOf(absent);
  }

  /**
   * Returns the first reachable member in name order. The result is informational: each node leads
   * its own Pekko data center, and Converge does not use this leader to coordinate anything.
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
