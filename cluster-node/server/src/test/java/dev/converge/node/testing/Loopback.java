package dev.converge.node.testing;

import com.typesafe.config.ConfigUtil;
import dev.converge.node.cli.local.FreePorts;
import dev.converge.node.config.AccessConfig;
import dev.converge.node.config.NodeConfig;
import dev.converge.node.config.NodeConfig.Endpoint;
import dev.converge.node.config.NodeConfig.Peer;
import dev.converge.node.config.NodeConfigBuilder;
import java.nio.file.Path;
import java.util.Random;

/**
 * Free addresses for tests that start their nodes or other servers themselves. Unlike those of
 * {@code NodeGroup}, its configurations have no peers and no fault injection.
 */
public final class Loopback {
  private Loopback() {}

  /** Returns a port on which nothing listens. */
  public static int port() {
    return FreePorts.row(1, new Random());
  }

  /** Returns a node with addresses that no other node has. */
  public static Peer peer(String name) {
    return new Peer(name, new Endpoint("127.0.0.1", port()), new Endpoint("127.0.0.1", port()));
  }

  /**
   * Returns a configuration with a node's name, addresses and data directory, which needs no token.
   */
  public static NodeConfigBuilder config(Peer self, Path data) {
    return NodeConfig.builder(self.name())
        .dataDir(data)
        .http(self.http())
        .remote(self.remote())
        .access(AccessConfig.ANONYMOUS_OPERATORS);
  }

  /** Returns the same as {@link #config} in HOCON, as a line that further settings can follow. */
  public static String settings(Peer self, Path data) {
    return closed(self, data) + openUnlessSecured("");
  }

  /** Returns a line that makes every caller an operator, unless the settings ask for tokens. */
  public static String openUnlessSecured(String settings) {
    return settings.contains("tokens-file") || settings.contains("issuer")
        ? ""
        : "converge.security.without-token = operate\n";
  }

  /** Works like {@link #settings}, but leaves the access without a token at its default. */
  public static String closed(Peer self, Path data) {
    return "converge { node { name = %s, data-dir = %s }, http.port = %s, remote.port = %s }\n"
        .formatted(
            self.name(),
            ConfigUtil.quoteString(data.toString()),
            self.http().port(),
            self.remote().port());
  }

  /** Returns a node as an element of {@code converge.peers} in HOCON. */
  public static String entry(Peer peer) {
    return "{ name = %s, http { host = %s, port = %s }, remote { host = %s, port = %s } }"
        .formatted(
            peer.name(),
            peer.http().host(),
            peer.http().port(),
            peer.remote().host(),
            peer.remote().port());
  }
}
