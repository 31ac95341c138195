package dev.converge.node.cluster.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.node.config.NodeConfig;
import dev.converge.replica.Partition;
import dev.converge.replica.Partitions;
import dev.converge.replica.connection.PeerConnections;
import dev.converge.replica.logging.Loggers;
import dev.converge.replica.peer.PeerTransport;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;

/**
 * Announces a node that is not in a replica set yet to its configured peers, so that it can join
 * nodes whose configuration does not name it, and accepts such announcements. A node that is alone
 * in its set announces itself too, or it would never learn that its peers have another one.
 */
final class Introduction {
  private static final Logger LOG = Loggers.of(Introduction.class);
  private static final Pattern ANNOUNCEMENT =
      Pattern.compile("([A-Za-z0-9._-]{1,64}) ([^\\s/]{1,255}:[0-9]{1,5})");

  private final NodeConfig config;
  private final Partitions partitions;
  private final ClusterPlacement placement;
  private final PeerTransport channel;

  /** The addresses, by node, that each partition has not been given yet because it is closed. */
  private final Map<Integer, Map<String, String>> undelivered = new HashMap<>();

  /** The partitions whose host is being given addresses. */
  private final Set<Integer> delivering = new HashSet<>();

  Introduction(
      NodeConfig config,
      Partitions partitions,
      ClusterPlacement placement,
      PeerConnections connections) {
    this.config = config;
    this.partitions = partitions;
    this.placement = placement;
    this.channel = connections.channel(Channels.INTRODUCTIONS);
  }

  /** Begins to accept announcements, and to announce this node on each new connection. */
  void start() {
    channel.onReceive(this::received);
    channel.onNewWay(this::overLink);
  }

  /** Handles an announcement, whose sender has proved the secret in the handshake. */
  private void received(byte[] message) {
    Matcher parts = ANNOUNCEMENT.matcher(new String(message, UTF_8));
    if (parts.matches()) {
      accept(parts.group(1), parts.group(2));
    }
  }

  /** Makes a node known to every partition: now, or soon after the partition opens. */
  synchronized void accept(String node, String address) {
    int count = partitions.layout().count();
    // Peers could not decode a handshake that lists an invalid name.
    if (!ReplicaId.isValidName(partitions.layout().id(count - 1).replicaName(node))) {
      LOG.warn("ignoring node '{}': its name is invalid, or too long for a replica name", node);
      return;
    }
    for (int number = 0; number < count; number++) {
      undelivered.computeIfAbsent(number, _ -> new HashMap<>()).put(node, address);
    }
    deliver();
  }

  private synchronized void deliver() {
    for (Partition partition : partitions.open()) {
      Map<String, String> addresses = undelivered.remove(partition.id().number());
      if (addresses != null) {
        addresses.forEach((node, address) -> introduce(partition, node, address));
      }
    }
    Map.copyOf(undelivered).forEach(this::toHost);
  }

  static void introduce(Partition partition, String node, String address) {
    partition.replicas().introduce(partition.id().replicaName(node), address);
  }

  /** Sends addresses to a partition's host. After a failure they remain for the next round. */
  private synchronized void toHost(int partition, Map<String, String> addresses) {
    if (!delivering.add(partition)) {
      return;
    }
    Map<String, String> sent = Map.copyOf(addresses);
    placement
        .introduceAtHost(partition, sent)
        .whenComplete((isDelivered, error) ->
            delivered(partition, error == null && isDelivered ? sent : Map.of()));
  }

  private synchronized void delivered(int partition, Map<String, String> addresses) {
    delivering.remove(partition);
    undelivered.computeIfPresent(
        partition,
        (_, waiting) -> {
          addresses.forEach(waiting::remove);
          return waiting.isEmpty() ? null : waiting;
        });
  }

  private boolean needsIntroduction() {
    return partitions.open().stream()
        .map(partition -> partition.replicas().set())
        .anyMatch(set -> set == null || set.voters().size() == 1);
  }

  /** Repeats the announcement. Call it about once a second, from one thread. */
  void repeat() {
    deliver();
    config.peers().forEach(peer -> overLink(peer.name()));
  }

  private String announcement() {
    return config.name() + " " + config.remote();
  }

  private void overLink(String peer) {
    if (needsIntroduction()) {
      channel.send(peer, announcement().getBytes(UTF_8));
    }
  }
}
