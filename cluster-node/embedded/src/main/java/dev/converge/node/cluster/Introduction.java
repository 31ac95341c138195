package dev.converge.node.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.node.config.NodeConfig;
import dev.converge.node.json.Json;
import dev.converge.pekko.Partition;
import dev.converge.pekko.Partitions;
import dev.converge.pekko.connection.PeerConnections;
import dev.converge.pekko.connection.Secret;
import dev.converge.pekko.peer.PeerTransport;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Announces a node that is not in a replica set yet to its configured peers, so that it can join
 * nodes whose configuration does not name it, and accepts such announcements. A node that is alone
 * in its set announces itself too, or it would never learn that its peers have another one.
 */
final class Introduction {
  private static final Logger LOG = LoggerFactory.getLogger(Introduction.class);
  private static final Pattern ANNOUNCEMENT =
      Pattern.compile("([A-Za-z0-9._-]{1,64}) ([^\\s/]{1,255}:[0-9]{1,5})");

  private final NodeConfig config;
  private final Partitions partitions;
  private final ClusterPlacement placement;
  private final Secret secret;
  private final PeerConnections connections;
  private final PeerTransport channel;
  private final Supplier<PeerHttp> http;

  /** The addresses, by node, that each partition has not been given yet because it is closed. */
  private final Map<Integer, Map<String, String>> undelivered = new HashMap<>();

  /** The partitions whose host is being given addresses. */
  private final Set<Integer> delivering = new HashSet<>();

  private int rounds;

  Introduction(
      NodeConfig config,
      Partitions partitions,
      ClusterPlacement placement,
      Secret secret,
      PeerConnections connections,
      Supplier<PeerHttp> http) {
    this.config = config;
    this.partitions = partitions;
    this.placement = placement;
    this.secret = secret;
    this.connections = connections;
    this.channel = connections.channel(Channels.INTRODUCTIONS);
    this.http = http;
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
      undelivered.computeIfAbsent(number, first -> new HashMap<>()).put(node, address);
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
        .whenComplete(
            (isDelivered, error) ->
                delivered(partition, error == null && isDelivered ? sent : Map.of()));
  }

  private synchronized void delivered(int partition, Map<String, String> addresses) {
    delivering.remove(partition);
    undelivered.computeIfPresent(
        partition,
        (number, waiting) -> {
          addresses.forEach(waiting::remove);
          return waiting.isEmpty() ? null : waiting;
        });
  }

  private boolean needsIntroduction() {
    return partitions.open().stream()
        .map(partition -> partition.replicas().set())
        .anyMatch(set -> set == null || set.voters().size() == 1);
  }

  private boolean lacksSet() {
    return partitions.open().stream().anyMatch(partition -> partition.replicas().set() == null);
  }

  /** Repeats the announcement. Call it about once a second, from one thread. */
  void repeat() {
    deliver();
    if (!needsIntroduction()) {
      return;
    }
    rounds++;
    for (NodeConfig.Peer peer : config.peers()) {
      overLink(peer.name());
      if (rounds % 2 == 0 && lacksSet() && mayNeedHttp(peer) && !hasAnswered(peer)) {
        overHttp(peer);
      }
    }
  }

  /**
   * Returns whether the peer may run release 2, which has one partition. A peer with another secret
   * would audit each attempt, and one with another layout would remember a node that cannot join. A
   * duplicate would replace the address of the node that has its name.
   */
  private boolean mayNeedHttp(NodeConfig.Peer peer) {
    return !partitions.layout().isPartitioned()
        && PeerHttp.isServedBy(peer)
        && !connections.refusesSecret(peer.name())
        && !connections.isNameInUse()
        && connections.layoutMismatches().stream().noneMatch(it -> it.peer().equals(peer.name()));
  }

  /** Such a peer has this node's address, and requests would slow a copy on a narrow link. */
  private boolean hasAnswered(NodeConfig.Peer peer) {
    return partitions.open().stream()
        .map(it -> it.link().status().get(it.id().replicaName(peer.name())))
        .anyMatch(status -> status != null && status.isUp());
  }

  private String announcement() {
    return config.name() + " " + config.remote();
  }

  private void overLink(String peer) {
    if (needsIntroduction()) {
      channel.send(peer, announcement().getBytes(UTF_8));
    }
  }

  private void overHttp(NodeConfig.Peer peer) {
    ObjectNode body =
        Json.object().put("name", config.name()).put("remote", config.remote().toString());
    PeerHttp client = http.get();
    HttpRequest request =
        HttpRequest.newBuilder(client.uri(peer.http(), "/v1/replicas/introduce"))
            .timeout(Duration.ofSeconds(2))
            .header("Content-Type", "application/json")
            .header(PeerHttp.SIGNATURE_HEADER, secret.sign(announcement()))
            .POST(BodyPublishers.ofString(body.toString()))
            .build();
    client
        .client()
        .sendAsync(request, BodyHandlers.discarding())
        .whenComplete(
            (answer, error) -> {
              if (error != null) {
                LOG.debug("cannot introduce this node to {} yet", peer.name(), error);
              }
            });
  }
}
