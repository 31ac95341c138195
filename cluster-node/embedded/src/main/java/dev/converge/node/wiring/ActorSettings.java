package dev.converge.node.wiring;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigValueFactory;
import dev.converge.node.cluster.internal.LinkAddresses;
import dev.converge.node.config.NodeConfig;
import dev.converge.node.config.NodeConfig.Endpoint;
import dev.converge.node.config.internal.NetworkConfig;
import dev.converge.node.config.internal.NodeSettings;
import dev.converge.node.config.internal.PekkoManifests;
import dev.converge.node.security.RemotingTls;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The Pekko settings of a node's actor systems. */
public final class ActorSettings {
  /** Plugins must neither end the node's process nor fill its log, also on a loaded machine. */
  private static final String PLUGIN_DEFAULTS =
      """
      pekko {
        jvm-exit-on-fatal-error = off
        log-dead-letters = off
        logger-startup-timeout = 60s
        loglevel = WARNING
        remote.artery.bind.bind-timeout = 60s
      }
      """;

  /** The part of the stop timeout in which a worker closes its services and leaves its cluster. */
  private static final Duration AFTER_HANDOVER = Duration.ofSeconds(10);

  /** What an application starts in its own actor system, and a node must not start again. */
  private static final List<String> STARTED_WITH_SYSTEM =
      List.of(
          "pekko.extensions",
          "pekko.library-extensions",
          "pekko.actor.typed.extensions",
          "pekko.actor.typed.library-extensions",
          "pekko.persistence.journal.auto-start-journals",
          "pekko.persistence.snapshot-store.auto-start-snapshot-stores");

  /** What an application's persistent actors in the node's system need to read their events. */
  private static final List<String> STORED_DATA =
      List.of(
          "pekko.actor.allow-java-serialization",
          "pekko.actor.serializers",
          "pekko.actor.serialization-bindings",
          "pekko.actor.serialization-identifiers",
          "pekko.serialization",
          "pekko.persistence");

  private ActorSettings() {}

  static Config ofNode(Config ofFeatures, Config raw, Config journal) {
    return raw.withoutPath("pekko.remote")
        .withoutPath("pekko.cluster")
        .withFallback(ConfigFactory.parseResources("converge-node.conf"))
        .withFallback(ofFeatures)
        .withFallback(journal)
        .withFallback(inherited(NodeSettings.application(raw), raw));
  }

  /** Returns the part of {@code application.conf} that applies to the node's own actor system. */
  private static Config inherited(Config application, Config raw) {
    // The Converge extension sets this key.
    boolean isGuest = raw.hasPath("converge-guest");
    String provider = application.getString("pekko.actor.provider");
    if (!isGuest && (provider.equals("local") || provider.endsWith(".LocalActorRefProvider"))) {
      return application;
    }
    Config kept = application;
    if (isGuest) {
      // Both systems check the same class path, on which a test kit may be older.
      kept =
          application
              .withoutPath("pekko")
              .withFallback(application.withOnlyPath("pekko.fail-mixed-versions"));
      for (String path : STORED_DATA) {
        kept = kept.withFallback(application.withOnlyPath(path));
      }
    }
    for (String path : STARTED_WITH_SYSTEM) {
      kept = kept.withoutPath(path);
    }
    return kept.withFallback(ConfigFactory.defaultReference(PekkoManifests.only()));
  }

  /**
   * Returns the settings of the Pekko cluster for plugins; empty if it would listen on loopback,
   * where peers on other hosts cannot reach it.
   */
  static Optional<Config> ofPlugins(NodeConfig config, NetworkConfig network) {
    Endpoint remote = config.remote();
    String host = network.actorsHost();
    if (host.isEmpty()) {
      // Pekko remoting has no authentication other than TLS.
      boolean isProtected = config.tls().isPresent() || remote.isLoopback();
      if (!isProtected
          && config.peers().stream()
              .anyMatch(peer -> !peer.remote().host().equals(remote.host()))) {
        return Optional.empty();
      }
      host = isProtected ? remote.host() : "127.0.0.1";
    }
    return Optional.of(ofCluster(config, network, host));
  }

  /**
   * Returns the settings of a worker's Pekko cluster. Workers trust each other's calls, so without
   * TLS it listens on loopback only.
   */
  static Config ofWorker(NodeConfig config, NetworkConfig network) {
    String host = network.actorsHost();
    if (config.tls().isPresent()) {
      return ofCluster(config, network, host.isEmpty() ? config.remote().host() : host)
          .withFallback(handover(config.settings()));
    }
    String loopback = host.isEmpty() ? "127.0.0.1" : host;
    return ofCluster(config, network, loopback)
        .withValue("pekko.remote.artery.bind.hostname", ConfigValueFactory.fromAnyRef(loopback))
        .withFallback(handover(config.settings()));
  }

  /** Gives the handover of partitions whatever the stop timeout has beyond its default. */
  private static Config handover(Config raw) {
    String path = "converge.node.stop-timeout";
    long millis = raw.hasPath(path) ? raw.getDuration(path).minus(AFTER_HANDOVER).toMillis() : 0;
    if (millis <= StartedParts.STEP_LIMIT.toMillis()) {
      return ConfigFactory.empty();
    }
    // Pekko stops a leaving shard region a second before this phase would time out.
    String phase = "pekko.coordinated-shutdown.phases.cluster-sharding-shutdown-region.timeout";
    return ConfigFactory.parseMap(
        Map.of("converge-region-handover", millis + "ms", phase, (millis + 5_000) + "ms"));
  }

  private static Config ofCluster(NodeConfig config, NetworkConfig network, String host) {
    Endpoint remote = config.remote();
    String bindHost =
        config.tls().isPresent() && host.equals(remote.host())
            ? LinkAddresses.bindHost(config)
            : host;
    List<Integer> taken = List.of(config.http().port(), remote.port());
    int port = taken.contains(network.actorsPort()) ? 0 : network.actorsPort();
    // The node's pekko.remote settings describe the link's port.
    Config shared = config.settings().withOnlyPath("pekko").withoutPath("pekko.remote");
    return ConfigFactory.parseMap(
            Map.of(
                "pekko.remote.artery.canonical.hostname", host,
                "pekko.remote.artery.canonical.port", port,
                "pekko.remote.artery.bind.hostname", bindHost,
                "pekko.remote.artery.bind.port", ""))
        .withFallback(remotingTls(config))
        .withFallback(shared)
        .withFallback(ConfigFactory.parseString(PLUGIN_DEFAULTS));
  }

  /**
   * Returns the settings of an application's Pekko cluster.
   *
   * @throws IllegalStateException if it would be open to the network, and the application has not
   *     chosen that address itself
   */
  public static Config ofProgram(NodeConfig config, Config settings) {
    String hostname = "pekko.remote.artery.canonical.hostname";
    if (config.tls().isEmpty() && !config.remote().isLoopback() && !settings.hasPath(hostname)) {
      throw new IllegalStateException(
          "actors cannot listen on %s, because only TLS authenticates actor systems; set converge.security.tls"
              .formatted(config.remote().host()));
    }
    return settings
        .withFallback(ConfigFactory.parseMap(Map.of(hostname, config.remote().host())))
        .withFallback(remotingTls(config));
  }

  private static Config remotingTls(NodeConfig config) {
    return config.tls().map(RemotingTls::settings).orElse(ConfigFactory.empty());
  }
}
