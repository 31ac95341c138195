package dev.converge.node.cluster.internal;

import com.typesafe.config.Config;
import dev.converge.edge.internal.mqtt.Broker;
import dev.converge.node.config.AccessConfig.WithoutToken;
import dev.converge.node.config.NodeConfig;
import dev.converge.node.config.NodeConfig.Endpoint;
import dev.converge.node.config.TlsConfig;
import dev.converge.replica.connection.Secret;
import java.util.ArrayList;
import java.util.List;

/** Finds the settings with which a node would admit strangers, and so must not start. */
public final class Exposure {
  /** The remedy for a node that needs peers, but cannot authenticate them. */
  public static final String ADD_SECRET =
      "add converge.link.secret = ${CONVERGE_LINK_SECRET}, with the same 16 or more random"
          + " characters on all nodes, or set converge.security.tls";

  private Exposure() {}

  /** Returns whether a node can tell its peers from strangers. */
  public static boolean authenticatesPeers(NodeConfig config) {
    return config.tls().isPresent() || Secret.isSet(config.settings());
  }

  /**
   * Returns each reason why a node must not start, with its remedy.
   *
   * @param config for a worker, with the other regions as its peers
   */
  public static List<String> problems(NodeConfig config, boolean hasHttp) {
    List<String> problems = new ArrayList<>();
    boolean servesNetwork = hasHttp && !config.http().isLoopback();
    WithoutToken anonymous = config.access().withoutToken();
    if (servesNetwork && (anonymous == WithoutToken.WRITE || anonymous == WithoutToken.OPERATE)) {
      problems.add(
          ("HTTP on %s would accept writes without a token from other machines; remove"
                  + " converge.security.without-token, run converge token create, and add"
                  + " converge.security.tokens-file = tokens.conf")
              .formatted(config.http()));
    }
    if (hasHttp && config.access().jwt().isEmpty() && !config.rules().access().rules().isEmpty()) {
      problems.add(
          "converge.access would restrict no caller, because it applies to the users of an identity"
              + " provider; set converge.security.jwt.issuer and audience, or use converge local"
              + " --dev-users");
    }
    if (!config.peers().isEmpty() && !authenticatesPeers(config)) {
      problems.add("it has peers, but cannot tell them from strangers; " + ADD_SECRET);
    }
    if (config.edge().enabled()) {
      config
          .edge()
          .mqtt()
          .ifPresent(mqtt -> checkBroker(Broker.parse(mqtt.url()), config.settings(), problems));
    }
    if (config.tls().isPresent()) {
      return problems;
    }
    Endpoint remote = new Endpoint(LinkAddresses.bindHost(config), config.remote().port());
    if ((servesNetwork || !remote.isLoopback()) && !TlsConfig.isTurnedOff(config.settings())) {
      problems.add(
          ("%s would send data and credentials over the network unencrypted; run converge certs and"
                  + " set converge.security.tls, or add converge.security.tls = off if a proxy or"
                  + " the network encrypts them")
              .formatted(servesNetwork ? "HTTP on " + config.http() : "replication on " + remote));
    }
    String actors = config.network().actorsHost();
    if (!actors.isEmpty() && !new Endpoint(actors, 0).isLoopback()) {
      problems.add(
          ("converge.actors.host is %s, but only TLS authenticates actor systems and workers on"
                  + " different hosts; set converge.security.tls")
              .formatted(actors));
    }
    return problems;
  }

  private static void checkBroker(Broker broker, Config raw, List<String> problems) {
    if (new Endpoint(broker.host(), broker.port()).isLoopback()) {
      return;
    }
    if (!raw.hasPath("converge.edge.mqtt.group")) {
      problems.add(
          "any account at the broker could divert the packets of devices; add"
              + " converge.edge.mqtt.group, with the same secret value on all nodes");
    }
    if (!broker.isTls() && !TlsConfig.isTurnedOff(raw)) {
      problems.add(
          "converge.edge.mqtt.url would send data and tokens over the network unencrypted; use"
              + " mqtts://, or add converge.security.tls = off if the network encrypts them");
    }
  }
}
