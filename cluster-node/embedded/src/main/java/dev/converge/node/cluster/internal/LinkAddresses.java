package dev.converge.node.cluster.internal;

import com.typesafe.config.Config;
import dev.converge.node.config.NodeConfig;
import dev.converge.node.config.NodeConfig.Endpoint;
import dev.converge.node.config.internal.NetworkConfig;
import dev.converge.node.security.NodeTls;
import dev.converge.replica.connection.ConnectionSettings;
import dev.converge.replica.connection.Secret;

/**
 * The addresses that the link listens on and announces. The NAT settings of Pekko remoting apply to
 * it.
 */
public final class LinkAddresses {
  private static final String ARTERY = "pekko.remote.artery.";

  private LinkAddresses() {}

  /** Returns the settings of a node's peer connections. */
  public static ConnectionSettings settings(NodeConfig config, NetworkConfig network) {
    Config raw = config.settings();
    Endpoint remote = config.remote();
    String translated = text(raw, "bind.port");
    int bindPort = translated.isEmpty() ? remote.port() : Integer.parseInt(translated);
    return new ConnectionSettings(
        Secret.of(raw, config.tls().isPresent()),
        remote.host(),
        remote.port(),
        bindHost(config),
        bindPort,
        text(raw, "advanced.tcp.outbound-client-hostname"),
        network.silenceTimeout(),
        config.tls().map(NodeTls::of));
  }

  /** Returns the local address behind {@code converge.remote.host}. */
  public static String bindHost(NodeConfig config) {
    String translated = text(config.settings(), "bind.hostname");
    return translated.isEmpty() ? config.remote().host() : translated;
  }

  private static String text(Config raw, String key) {
    return raw.hasPath(ARTERY + key) ? raw.getString(ARTERY + key) : "";
  }
}
