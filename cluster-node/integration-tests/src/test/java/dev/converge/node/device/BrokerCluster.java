package dev.converge.node.device;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.converge.edge.client.EdgeConfig;
import dev.converge.edge.client.core.Settings;
import dev.converge.node.ConvergeNode;
import dev.converge.node.cli.local.FreePorts;
import dev.converge.node.cli.local.LocalBroker;
import dev.converge.node.config.ConfigLoader;
import dev.converge.node.config.LoadedConfig;
import dev.converge.node.security.CertificateAuthority;
import dev.converge.node.security.access.Principal;
import dev.converge.node.security.access.Role;
import dev.converge.node.security.access.Scopes;
import dev.converge.node.security.access.Token;
import dev.converge.node.testing.Requests;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Two nodes behind a Mosquitto that has passwords, TLS, small packets, and the manual's access
 * rules.
 */
final class BrokerCluster implements AutoCloseable {
  static final Duration LIMIT = Duration.ofMinutes(2);
  static final String OPERATOR = "token-of-the-operator";
  static final String READER = "token-of-a-reader";
  static final String NORTH = "token-of-the-north";
  static final String GATEWAY = "converge_gateway";

  /** Timers longer than {@link #LIMIT}, so that no test passes by a device's periodic sync. */
  private static final Settings PATIENT =
      new Settings(100, 500, 0.25, 600_000, 10, 50_000, 600_000, 100, 1 << 18, 5, 3_600_000);

  /** The broker's plain port; the next has TLS, the third asks for certificates. Nodes follow. */
  final int port = FreePorts.row(7, new Random());

  private final Path folder;
  private final ConvergeNode[] nodes = new ConvergeNode[2];
  private @Nullable LocalBroker broker;

  BrokerCluster(Path folder) throws Exception {
    this.folder = folder;
    CertificateAuthority authority = CertificateAuthority.in(folder);
    authority.issueNode("broker", List.of("127.0.0.1"));
    authority.issueClient("client");
    Files.write(
        folder.resolve("tokens"),
        List.of(
            token("all", Role.OPERATE, Scopes.ALL, OPERATOR),
            token("reader", Role.READ, Scopes.ALL, READER),
            token("north", Role.WRITE, new Scopes(List.of(), List.of("note:north/")), NORTH)));
    Files.write(
        folder.resolve("passwords"),
        Stream.of(GATEWAY, "ann", "bob", "van", "kim").map(user -> user + ":secret").toList());
    run("mosquitto_passwd -U passwords");
    String manual = Files.readString(Path.of("../../docs/telemetry.md"));
    Files.writeString(
        folder.resolve("acl"), manual.split("```text\n# acl_file")[1].split("```")[0]);
    startNode(0);
    startNode(1);
  }

  private static String token(String name, Role role, Scopes scopes, String secret) {
    return Token.of(new Principal(name, role, scopes, Optional.empty()), secret).line();
  }

  void run(String command) throws Exception {
    assertThat(new ProcessBuilder(command.split(" ")).directory(folder.toFile()).start().waitFor())
        .as(command)
        .isZero();
  }

  void startNode(int index) throws Exception {
    String settings =
        """
        converge {
          node { name = node-INDEX, data-dir = "DIR/node-INDEX" }
          http.port = %s
          remote.port = %s
          peers = [{ name = node-%s, http { host = 127.0.0.1, port = %s }, remote { host = 127.0.0.1, port = %s } }]
          documents.note {}
          security.tokens-file = "DIR/tokens"
          edge.mqtt { url = "mqtts://127.0.0.1:%s", user = %s, password = secret, group = secret-group, authorities = "DIR/ca.crt" }
        }
        """
            .formatted(
                port + 3 + index,
                port + 5 + index,
                1 - index,
                port + 4 - index,
                port + 6 - index,
                port + 1,
                GATEWAY);
    LoadedConfig config =
        ConfigLoader.load(
            Files.writeString(
                folder.resolve("node.conf"),
                settings.replace("INDEX", "" + index).replace("DIR", folder.toString())));
    assertThat(config.node().edge().toString()).doesNotContain("secret");
    nodes[index] = ConvergeNode.start(config.node());
  }

  void stopNode(int index) {
    nodes[index].stop();
  }

  void startBroker() throws Exception {
    String tls =
        " 127.0.0.1\ncafile DIR/ca.crt\ncertfile DIR/broker.crt\nkeyfile DIR/broker.key"
            .replace("DIR", folder.toString());
    broker =
        LocalBroker.start(
            port,
            "password_file " + folder.resolve("passwords"),
            "acl_file " + folder.resolve("acl"),
            "max_packet_size 2000",
            "listener " + (port + 1) + tls,
            "listener " + (port + 2) + tls,
            "require_certificate true");
    awaitMetric("connected", 2);
  }

  void stopBroker() {
    if (broker != null) {
      broker.close();
    }
  }

  String address(int node) {
    return "127.0.0.1:" + (port + 3 + node);
  }

  String url(String user) {
    return "mqtt://" + user + ":secret@127.0.0.1:" + port;
  }

  /** Returns a device with fresh data, and with the operator's token. */
  EdgeConfig device(String name) throws IOException {
    return EdgeConfig.in(Files.createTempDirectory(folder, name).toFile())
        .device(name)
        .documents("note")
        .gateway(url(name))
        .credential(OPERATOR)
        .settings(PATIENT);
  }

  String ask(int node, String method, String path, String body) throws Exception {
    URI url = URI.create("http://" + address(node));
    return Requests.text(url, method, path, body, "authorization", "Bearer " + OPERATOR).body();
  }

  double metric(int node, String name) throws Exception {
    return ask(node, "GET", "/metrics", "")
        .lines()
        .filter(line -> line.startsWith("converge_sync_mqtt_" + name))
        .mapToDouble(line -> Double.parseDouble(line.split(" ")[1]))
        .sum();
  }

  void awaitMetric(String name, double sum) {
    await()
        .atMost(LIMIT)
        .untilAsserted(() -> assertThat(metric(0, name) + metric(1, name)).as(name).isEqualTo(sum));
  }

  @Override
  public void close() {
    Stream.of(nodes).parallel().forEach(ConvergeNode::stop);
    stopBroker();
  }
}
