package dev.converge.node.extension;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.converge.node.config.NodeConfig;
import dev.converge.node.config.NodeConfig.Endpoint;
import java.util.Collection;
import java.util.List;
import java.util.Map;

/**
 * The Converge node of a member of a cluster, as members tell each other: a name, and where it is.
 *
 * @param name its configured name, the same in each of its lives
 * @param http {@code host:port} of its HTTP API
 * @param remote the same, of its link
 */
record Member(String name, Endpoint http, Endpoint remote) {
  static Member of(NodeConfig node) {
    return new Member(node.name(), node.http(), node.remote());
  }

  /** Encodes the member as text, which Pekko sends without a custom serializer. */
  String text() {
    return String.join(" ", name, http.toString(), remote.toString());
  }

  /**
   * Reads {@link #text}.
   *
   * @throws IllegalArgumentException if it is something else
   */
  static Member parse(String text) {
    String[] words = text.split(" ", -1);
    if (words.length != 3) {
      throw new IllegalArgumentException(
          "malformed node announcement from a cluster member: '" + text + "'");
    }
    return new Member(words[0], endpoint(words[1]), endpoint(words[2]));
  }

  private static Endpoint endpoint(String address) {
    int colon = address.lastIndexOf(':');
    if (colon < 1) {
      throw new IllegalArgumentException("invalid address, expected host:port: '" + address + "'");
    }
    return new Endpoint(
        address.substring(0, colon), Integer.parseInt(address.substring(colon + 1)));
  }

  /** Returns the node settings that list these peers. */
  static Config settings(Collection<Member> peers) {
    List<Map<String, Object>> all =
        peers.stream()
            .<Map<String, Object>>map(peer ->
                Map.of("name", peer.name(), "http", map(peer.http()), "remote", map(peer.remote())))
            .toList();
    return ConfigFactory.parseMap(Map.of("converge.peers", all), "the members of the cluster");
  }

  private static Map<String, Object> map(Endpoint endpoint) {
    return Map.of("host", endpoint.host(), "port", endpoint.port());
  }
}
