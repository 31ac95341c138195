package dev.converge.node.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.node.config.NodeConfig;
import dev.converge.node.json.Json;
import dev.converge.pekko.connection.PeerConnections;
import dev.converge.pekko.connection.Secret;
import dev.converge.pekko.membership.Replicas;
import dev.converge.pekko.peer.PeerTransport;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Announces a node that is not in a replica set yet to its configured peers, so that it can join
 * nodes whose configuration does not name it, and accepts such announcements.
 */
final class Introduction {
  private static final Logger LOG = LoggerFactory.getLogger(Introduction.class);
  private static final Pattern ANNOUNCEMENT =
      Pattern.compile("([A-Za-z0-9._-]{1,64}) ([^\\s/]{1,255}:[0-9]{1,5})");

  private final NodeConfig config;
  private final Replicas replicas;
  private final Secret secret;
  private final PeerConnections connections;
  private final PeerTransport channel;
  private final Supplier<PeerHttp> http;
  private int rounds;

  Introduction(
      NodeConfig config,
      Replicas replicas,
      Secret secret,
      PeerConnections connections,
      Supplier<PeerHttp> http) {
    this.config = config;
    this.replicas = replicas;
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
      replicas.introduce(parts.group(1), parts.group(2));
    }
  }

  /** Repeats the announcement. Call it about once a second, from one thread. */
  void repeat() {
    if (replicas.set() != null) {
      return;
    }
    rounds++;
    for (NodeConfig.Peer peer : config.peers()) {
      overLink(peer.name());
      // Only release 2 needs HTTP. A peer with another secret would audit each attempt.
      if (rounds % 2 == 0 && PeerHttp.isServedBy(peer) && !connections.refusesSecret(peer.name())) {
        overHttp(peer);
      }
    }
  }

  private String announcement() {
    return config.name() + " " + config.remote();
  }

  private void overLink(String peer) {
    if (replicas.set() == null) {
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
