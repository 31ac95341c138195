package dev.converge.node;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.converge.node.config.NodeConfig;
import dev.converge.node.http.HttpApi;
import dev.converge.node.security.RemotingTls;
import dev.converge.pekko.Entities;
import dev.converge.pekko.journal.JournalDatabase;
import java.util.Map;

/** The Pekko settings of a node's actor systems. */
final class ActorSettings {
  private ActorSettings() {}

  static Config ofNode(NodeConfig config, Config raw, JournalDatabase database) {
    return raw.withoutPath("pekko.remote")
        .withoutPath("pekko.cluster")
        .withFallback(
            ConfigFactory.parseString(
                "pekko.http.server { max-connections = "
                    + HttpApi.connections(config)
                    + ", parsing.max-content-length = "
                    + config.maxBodyBytes()
                    + " }"))
        .withFallback(ConfigFactory.parseResources("converge-node.conf"))
        .withFallback(ConfigFactory.parseResources("converge-http.conf"))
        .withFallback(Entities.config(database))
        .withFallback(ConfigFactory.load());
  }

  /** Returns the cluster system's settings; the node manages loggers and hooks in both systems. */
  static Config ofCluster(NodeConfig config, Config raw) {
    return remotingTls(config)
        .withFallback(raw.hasPath("pekko") ? raw.withOnlyPath("pekko") : ConfigFactory.empty());
  }

  static Config ofProgram(NodeConfig config, Config settings) {
    return settings
        .withFallback(
            ConfigFactory.parseMap(
                Map.of("pekko.remote.artery.canonical.hostname", config.remote().host())))
        .withFallback(remotingTls(config));
  }

  private static Config remotingTls(NodeConfig config) {
    return config.tls().map(RemotingTls::settings).orElse(ConfigFactory.empty());
  }
}
