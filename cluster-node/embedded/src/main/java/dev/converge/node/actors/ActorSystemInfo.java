package dev.converge.node.actors;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.AddressFromURIString;

/**
 * A node's description of its actor system, for nodes that look for a cluster to join.
 *
 * @param node its name
 * @param address of the system
 * @param isMember whether it is in a cluster
 * @param founder the node that should found one: the lowest name that this node knows
 */
record ActorSystemInfo(String node, Address address, boolean isMember, String founder) {
  byte[] toBytes() {
    return String.join("\n", node, address.toString(), Boolean.toString(isMember), founder)
        .getBytes(StandardCharsets.UTF_8);
  }

  /**
   * Reads what {@link #toBytes} wrote.
   *
   * @throws IllegalArgumentException if it is something else
   */
  static ActorSystemInfo of(byte[] bytes) {
    String[] lines = new String(bytes, StandardCharsets.UTF_8).split("\n", -1);
    if (lines.length != 4) {
      throw new IllegalArgumentException("malformed actor system announcement from a peer");
    }
    return new ActorSystemInfo(
        lines[0], AddressFromURIString.parse(lines[1]), Boolean.parseBoolean(lines[2]), lines[3]);
  }

  /**
   * Returns the addresses that this unjoined node should join: existing members, if any. Otherwise
   * only the node that a majority of all nodes regards as founder joins itself, so two sides of a
   * partition never both found a cluster.
   *
   * @param others those that answer
   * @param nodes how many there are in all
   * @return empty to wait
   */
  List<Address> toJoin(Collection<ActorSystemInfo> others, int nodes) {
    List<Address> members = new ArrayList<>();
    others.stream()
        .filter(ActorSystemInfo::isMember)
        .sorted(Comparator.comparing(ActorSystemInfo::node))
        .forEach(seat -> members.add(seat.address()));
    long votes = others.stream().filter(seat -> seat.founder().equals(node)).count() + 1;
    boolean isFounder = founder.equals(node) && votes * 2 > nodes;
    return members.isEmpty() && isFounder ? List.of(address) : members;
  }
}
