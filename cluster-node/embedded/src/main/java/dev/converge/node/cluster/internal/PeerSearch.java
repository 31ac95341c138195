package dev.converge.node.cluster.internal;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.converge.node.cluster.Faults;
import dev.converge.node.config.NodeConfig;
import dev.converge.node.config.NodeConfig.Peer;
import dev.converge.replica.connection.PeerConnections;
import dev.converge.replica.logging.Loggers;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandler;
import java.net.http.HttpResponse.BodyHandlers;
import java.net.http.HttpResponse.BodySubscribers;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;

/**
 * Asks the configured peers that are not connected, over HTTP, where they accept connections, and
 * logs once why a peer that is running cannot be connected. The response also corrects a wrong
 * address in the configuration. Thread-safe.
 */
final class PeerSearch {
  private static final Logger LOG = Loggers.of(PeerSearch.class);
  private static final Duration ANSWER_LIMIT = Duration.ofMillis(1_500);
  private static final long LARGEST_ANSWER = 1 << 20;
  private static final String OR_UPGRADE = ", or upgrade the peer if it is older than 0.7.0";

  /** The number of responses, about one a second, after which a missing link is reported. */
  private static final int GRACE = 20;

  private final NodeConfig config;
  private final PeerConnections connections;
  private final Supplier<PeerHttp> http;
  private final Faults faults;
  private final Set<String> asking = ConcurrentHashMap.newKeySet();
  private final Map<String, Integer> responses = new ConcurrentHashMap<>();
  private final Map<String, String> reported = new ConcurrentHashMap<>();

  PeerSearch(
      NodeConfig config, PeerConnections connections, Supplier<PeerHttp> http, Faults faults) {
    this.config = config;
    this.connections = connections;
    this.http = http;
    this.faults = faults;
  }

  /** Looks for those of the peers that are not connected. Call it about once a second. */
  void look(Set<String> peers) {
    for (String name : peers) {
      if (connections.isUp(name) || faults.isCut(name)) {
        responses.remove(name);
        reported.remove(name);
        continue;
      }
      if (connections.refusesSecret(name)) {
        report(
            name,
            "they have different secrets. Set the same converge.link.secret on both; to rotate it,"
                + " put the old one in converge.link.previous-secret");
      }
      for (Peer peer : config.peers()) {
        if (peer.name().equals(name) && PeerHttp.isServedBy(peer)) {
          ask(peer);
        }
      }
    }
  }

  private void ask(Peer peer) {
    if (asking.contains(peer.name())) {
      return;
    }
    PeerHttp client = http.get();
    HttpRequest request =
        HttpRequest.newBuilder(client.uri(peer.http(), TopologyEndpoint.PATH))
            .header(TopologyEndpoint.FROM_HEADER, config.name())
            .timeout(ANSWER_LIMIT)
            .build();
    CompletableFuture<HttpResponse<String>> answer =
        HttpCalls.send(client.client(), request, limitedText());
    asking.add(peer.name());
    answer
        // The request's own timeout ends with the headers.
        .orTimeout(ANSWER_LIMIT.toMillis(), TimeUnit.MILLISECONDS)
        .whenComplete((response, failure) -> {
          asking.remove(peer.name());
          if (failure == null && response.statusCode() == 200) {
            answered(peer, response.body());
          }
        });
  }

  private void answered(Peer peer, String body) {
    String name = peer.name();
    try {
      JsonNode json = Mapper.INSTANCE.readTree(body);
      JsonNode address = json.path("connections");
      if (!json.path("node").asText().equals(name)) {
        report(name, "another node responds at " + peer.http() + "; check converge.peers");
      } else if (!address.isTextual()) {
        report(name, invalidResponse(peer));
      } else {
        connections.call(name, address.asText());
        if (responses.merge(name, 1, Integer::sum) == GRACE && !isRefused(name)) {
          report(
              name,
              ("the peer responds over HTTP, but not at " + address.asText())
                  + (" (" + connections.trouble(name) + "). Open that port")
                  + OR_UPGRADE);
        }
      }
    } catch (JsonProcessingException | IllegalArgumentException e) {
      report(name, invalidResponse(peer));
    }
  }

  private static String invalidResponse(Peer peer) {
    return "the response from " + peer.http() + " is invalid; check converge.peers" + OR_UPGRADE;
  }

  /** Returns whether the handshake fails, for a cause that has been logged already. */
  private boolean isRefused(String peer) {
    return connections.refusesSecret(peer)
        || connections.layoutMismatches().stream().anyMatch(it -> it.peer().equals(peer));
  }

  private void report(String peer, String cause) {
    if (!cause.equals(reported.put(peer, cause))) {
      LOG.error("{} cannot replicate with {}: {}", config.name(), peer, cause);
    }
  }

  private static BodyHandler<String> limitedText() {
    return info ->
        info.headers().firstValueAsLong("content-length").orElse(0) > LARGEST_ANSWER
            ? BodySubscribers.replacing("")
            : BodyHandlers.ofString().apply(info);
  }

  /** A holder, so that a node whose peers connect at once creates no mapper. */
  private static final class Mapper {
    static final ObjectMapper INSTANCE = new ObjectMapper();

    private Mapper() {}
  }
}
