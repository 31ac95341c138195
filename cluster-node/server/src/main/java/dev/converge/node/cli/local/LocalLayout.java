package dev.converge.node.cli.local;

import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigUtil;
import dev.converge.node.config.internal.NodeSettings;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.IntStream;

/**
 * The names, ports and folders of a local cluster's nodes. Node n is on the n-th port of each row,
 * in the directory of its name. A worker counts as a node. Immutable.
 *
 * @param nodes how many, 1 to {@value #MAX_NODES}
 * @param data the folder of all data
 * @param httpPort the first port for HTTP
 * @param remotePort the first port for connections between nodes
 * @param settings a configuration file whose settings all nodes share, over the built-in ones
 * @param isSecure whether the nodes have certificates, and ask who somebody is
 * @param mqttPort the port of a broker on this machine, over which the nodes serve devices
 * @param signInPort the port of the {@link DevUsers} whom the nodes accept
 * @param topology the nodes' names, storage and peers
 */
public record LocalLayout(
    int nodes,
    Path data,
    int httpPort,
    int remotePort,
    Optional<Path> settings,
    boolean isSecure,
    OptionalInt mqttPort,
    OptionalInt signInPort,
    LocalTopology topology) {
  /** The most nodes that one machine is asked to run. */
  public static final int MAX_NODES = 16;

  /** The address on which every node listens. */
  public static final String HOST = "127.0.0.1";

  /**
   * Validates the node count and the ports.
   *
   * @throws IllegalArgumentException if a number is out of range or the two rows of ports overlap,
   *     with a message for the user
   */
  public LocalLayout {
    if (nodes < 1 || nodes > MAX_NODES) {
      throw new IllegalArgumentException(
          "--nodes must be from 1 to " + MAX_NODES + ", not " + nodes);
    }
    checkRow("--http-port", httpPort, nodes);
    int remotePorts = nodes * topology.remotePortsEach();
    checkRow("--remote-port", remotePort, remotePorts);
    mqttPort.ifPresent(port -> checkRow("--mqtt", port, 1));
    signInPort.ifPresent(port -> checkRow("--dev-users", port, 1));
    int distance = httpPort < remotePort ? nodes : remotePorts;
    if (Math.abs(httpPort - remotePort) < distance) {
      throw new IllegalArgumentException(
          ("--http-port " + httpPort + " and --remote-port " + remotePort)
              + (" must be at least " + distance + " apart, because each starts a range of ports"));
    }
  }

  /** Creates a layout without a broker or development users. */
  public LocalLayout(
      int nodes,
      Path data,
      int httpPort,
      int remotePort,
      Optional<Path> settings,
      boolean isSecure) {
    this(
        nodes,
        data,
        httpPort,
        remotePort,
        settings,
        isSecure,
        OptionalInt.empty(),
        OptionalInt.empty(),
        new LocalNodes(LocalStorage.DEFAULT));
  }

  /** Creates a layout open to all programs of this machine. */
  public LocalLayout(int nodes, Path data, int httpPort, int remotePort, Optional<Path> settings) {
    this(nodes, data, httpPort, remotePort, settings, false);
  }

  private static void checkRow(String option, int port, int nodes) {
    if (port < 1 || port + nodes - 1 > 65_535) {
      throw new IllegalArgumentException(
          option + " must be from 1 to " + (65_536 - nodes) + ", not " + port);
    }
  }

  /** Returns the name of node {@code n}, from 1. */
  public String name(int n) {
    return topology.name(n);
  }

  /** Returns the folder of node {@code n}, from 1. */
  public Path folder(int n) {
    return data.resolve(name(n));
  }

  /** Returns the root of the HTTP API of node {@code n}, from 1. */
  public URI url(int n) {
    return URI.create((isSecure ? "https://" : "http://") + HOST + ":" + (httpPort + n - 1));
  }

  /** Returns the URL of a port on loopback, without TLS. */
  public static URI httpUrl(int port) {
    return URI.create("http://" + HOST + ":" + port);
  }

  /** Returns the roots of the HTTP APIs of all nodes, in order. */
  public List<URI> urls() {
    return IntStream.rangeClosed(1, nodes).mapToObj(this::url).toList();
  }

  /** Returns whether a node or the broker listens on {@code port}. */
  boolean usesPort(int port) {
    return (port >= httpPort && port < httpPort + nodes)
        || (port >= remotePort && port < remotePort + nodes * topology.remotePortsEach())
        || (mqttPort.isPresent() && mqttPort.getAsInt() == port);
  }

  Path configFile(int n) {
    return folder(n).resolve("node.conf");
  }

  Path logFile(int n) {
    return folder(n).resolve("node.log");
  }

  /**
   * Returns the configuration of node {@code n}, as HOCON. What the layout decides stands last and
   * wins.
   */
  String configText(int n) {
    StringBuilder text = new StringBuilder(1024);
    text.append(
            "# Written by \"converge local\" on every start. Do not edit: changes are"
                + " overwritten.\n")
        .append("include required(classpath(\"local-cluster.conf\"))\n")
        .append("include file(" + quoted(LocalSecurity.secretFile(data)) + ")\n")
        .append(asksForTokens() ? "" : "converge.security.without-token = operate\n")
        .append(topology.defaultsText())
        .append(signInPort.isPresent() ? DevUsers.DEFAULTS : "");
    settings.ifPresent(file ->
        text.append("include required(file(")
            .append(ConfigUtil.quoteString(file.toAbsolutePath().toString()))
            .append("))\n"));
    text.append("converge {\n  node.name = ").append(name(n));
    text.append("\n  node.data-dir = ").append(quoted(folder(n)));
    // Shorter than the launcher's own patience, so that a node ends itself before it is killed.
    text.append("\n  node.stop-timeout = 10s\n");
    text.append("  http ").append(listener(httpPort + n - 1));
    text.append("\n  remote ").append(listener(remotePort + n - 1)).append('\n');
    if (mqttPort.isPresent()) {
      text.append("  edge.mqtt.url = ")
          .append(ConfigUtil.quoteString(LocalBroker.url(mqttPort.getAsInt())));
      text.append("\n  edge.mqtt.anonymous = ").append(!isSecure).append('\n');
    }
    if (isSecure) {
      Path certificates = LocalSecurity.certificates(data);
      text.append("  security.tokens-file = ").append(quoted(LocalSecurity.tokensFile(data)));
      text.append("\n  security.jwt.device-lifetime = 365d");
      text.append("\n  security.tls {\n    certificate = ")
          .append(quoted(certificates.resolve(topology.replicaName(n) + ".crt")))
          .append("\n    key = ")
          .append(quoted(certificates.resolve(topology.replicaName(n) + ".key")))
          .append("\n    authorities = ")
          .append(quoted(LocalSecurity.authority(data)))
          .append("\n  }\n");
    }
    text.append("}\n");
    signInPort.ifPresent(port -> text.append(DevUsers.settings(httpUrl(port), data)));
    return text.append(topology.configText(this, n)).toString();
  }

  private boolean asksForTokens() {
    return isSecure
        || signInPort.isPresent()
        || settings
            .map(file -> ConfigFactory.parseFile(file.toFile()))
            .filter(NodeSettings::nameTokens)
            .isPresent();
  }

  static String quoted(Path path) {
    return ConfigUtil.quoteString(path.toString());
  }

  static String listener(int port) {
    return "{ host = " + HOST + ", port = " + port + " }";
  }
}
