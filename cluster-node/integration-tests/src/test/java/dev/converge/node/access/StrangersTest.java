package dev.converge.node.access;

import static dev.converge.node.testing.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigUtil;
import dev.converge.node.ConvergeNode;
import dev.converge.node.config.ConfigLoader;
import dev.converge.node.config.NodeConfig.Peer;
import dev.converge.node.config.internal.NodeSettings;
import dev.converge.node.json.Json;
import dev.converge.node.lifecycle.StartupException;
import dev.converge.node.security.CaCertificates;
import dev.converge.node.security.CertificateAuthority;
import dev.converge.node.security.jwt.Issuer;
import dev.converge.node.testing.FirstStart;
import dev.converge.node.testing.LogCapture;
import dev.converge.node.testing.Loopback;
import dev.converge.node.testing.Requests;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** What a caller or a node without a credential gets from a node with the default settings. */
class StrangersTest {
  private static final String ON_ALL_ADDRESSES =
      "converge.http.host = 0.0.0.0\npekko.remote.artery.bind.hostname = 0.0.0.0\n";
  private static final String INCREMENT = "{'command':'increment'}";

  /** The routes that need no credential. None has data. */
  private static final String OPEN =
      "/|/console.*|/manual.*|/client/.*|/notes.*|/health/.*|/v1/session";

  @TempDir Path folder;

  private final Peer self = Loopback.peer("node-1");
  private final List<ConvergeNode> nodes = new ArrayList<>();

  @AfterEach
  void stop() {
    nodes.forEach(ConvergeNode::stop);
  }

  private ConvergeNode start(Peer peer, String settings) throws Exception {
    String own = Loopback.closed(peer, folder.resolve(peer.name()));
    nodes.add(
        ConvergeNode.builder(ConfigLoader.load(ConfigFactory.parseString(own + settings)))
            .settings(NodeSettings.ISOLATED)
            .settings(FirstStart.BEFORE_A_PEER)
            .withActorPlugins()
            .start());
    return nodes.getLast();
  }

  @Test
  void aNodeWithoutSettingsServesNoCallerAndSaysWhatToSet() throws Exception {
    start(self, "");

    for (String path : List.of("/v1/backup", "/v1/entities/counter/a", "/v1/data")) {
      HttpResponse<String> response = Requests.text(self.http(), "GET", path, "");
      assertThat(response.statusCode()).as(path).isEqualTo(401);
      assertThat(response.body()).contains("converge.security.tokens-file");
    }
  }

  @Test
  void aNodeThatWouldAdmitStrangersDoesNotStart() {
    String peers = "converge.peers = [" + Loopback.entry(Loopback.peer("node-2")) + "]";
    Map.of(peers, "add converge.link.secret", ON_ALL_ADDRESSES, "add converge.security.tls = off")
        .forEach((settings, line) ->
            assertThatThrownBy(() -> start(self, settings))
                .isInstanceOf(StartupException.class)
                .hasMessageContaining(line));
  }

  @Test
  void aTokenWithoutScopesGetsNoData() throws Exception {
    try (Issuer issuer = new Issuer()) {
      start(
          self,
          "converge.security.jwt { issuer = \"%s\", audience = converge, default-role = write }"
              .formatted(issuer.url()));
      String ann = "Bearer " + issuer.token("ann", Map.of("converge_types", List.of("counter")));
      String bob = "Bearer " + issuer.token("bob", Map.of());

      assertThat(status("POST", "/v1/entities/counter/a", INCREMENT, ann)).isEqualTo(200);
      assertThat(status("GET", "/v1/entities/counter/a", "", bob)).isEqualTo(403);
      assertThat(status("POST", "/v1/entities/counter/a", INCREMENT, bob)).isEqualTo(403);
      assertThat(status("GET", "/v1/data/a", "", bob)).isEqualTo(403);
      assertThat(status("GET", "/v1/data/a", "", ann)).isEqualTo(403);
    }
  }

  private int status(String method, String path, String body, String token) throws Exception {
    return Requests.text(self.http(), method, path, body, "Authorization", token).statusCode();
  }

  @Test
  @EnabledOnOs(value = OS.LINUX, disabledReason = "reads the open ports from /proc")
  void withoutTlsNeitherPortGivesDataToAStranger() throws Exception {
    Set<Integer> before = portsOnTheNetwork();
    ConvergeNode node = start(self, ON_ALL_ADDRESSES + "converge.security.tls = off");

    assertThat(newPorts(before)).containsOnly(self.http().port(), self.remote().port());
    assertRoutesAreClosed(Requests.HTTP, "http");
    assertThatThrownBy(() -> node.introduce("node-2", self.remote()))
        .hasMessageContaining("add converge.link.secret");
    // With this line, the stranger also offers the proof of a node that has no secret.
    String guesses = "converge.link { secret = a-guess-of-the-secret, previous-secret = none }\n";
    try (LogCapture log = new LogCapture()) {
      start(Loopback.peer("node-2"), guesses + "converge.peers = [" + Loopback.entry(self) + "]");
      await("the handshake is refused").until(() -> !log.containing("different secrets").isEmpty());
    }
    assertThat(node.cluster().member("node-2")).isEmpty();
    assertThat(nodes.getLast().isReady()).isFalse();
  }

  @Test
  @EnabledOnOs(value = OS.LINUX, disabledReason = "reads the open ports from /proc")
  void withTlsEveryPortButThatOfHttpNeedsACertificate() throws Exception {
    Path certs = folder.resolve("certs");
    CertificateAuthority.in(certs).issueNode("node-1", List.of("127.0.0.1"));
    String files =
        "converge.security.tls { certificate = %s, key = %s, authorities = %s }"
            .formatted(
                Stream.of("node-1.crt", "node-1.key", "ca.crt")
                    .map(name -> ConfigUtil.quoteString(certs.resolve(name).toString()))
                    .toArray());
    Set<Integer> before = portsOnTheNetwork();
    start(self, ON_ALL_ADDRESSES + files);
    await("the actors' port is open").until(() -> newPorts(before).size() >= 3);
    SSLContext stranger = CaCertificates.trusting(certs.resolve("ca.crt"));

    assertRoutesAreClosed(Requests.client(stranger), "https");
    Set<Integer> others = newPorts(before);
    assertThat(others.remove(self.http().port())).isTrue();
    assertThat(others).hasSize(2).contains(self.remote().port());
    for (int port : others) {
      try (Socket socket = stranger.getSocketFactory().createSocket("127.0.0.1", port)) {
        socket.setSoTimeout(60_000);
        assertThat(socket.getInputStream().read()).as("port %s", port).isEqualTo(-1);
      } catch (SSLException | java.net.SocketException refused) {
        // The node has ended the handshake.
      }
    }
  }

  private void assertRoutesAreClosed(HttpClient client, String scheme) throws Exception {
    JsonNode paths;
    try (var in = ConvergeNode.class.getResourceAsStream("http/openapi.json")) {
      paths = Json.read(in.readAllBytes()).get("paths");
    }
    assertThat(paths.size()).isGreaterThan(50);
    for (Map.Entry<String, JsonNode> path : paths.properties()) {
      if (path.getKey().matches(OPEN)) {
        continue;
      }
      String url = scheme + "://" + self.http() + path.getKey().replace("{type}", "counter");
      for (Map.Entry<String, JsonNode> operation : path.getValue().properties()) {
        if (operation.getKey().equals("parameters")) {
          continue;
        }
        HttpRequest request =
            HttpRequest.newBuilder(URI.create(url.replaceAll("\\{\\w+}", "node-1")))
                .header("Content-Type", "application/json")
                .method(
                    operation.getKey().toUpperCase(Locale.ROOT),
                    BodyPublishers.ofString("{\"name\":\"x\",\"remote\":\"127.0.0.1:1\"}"))
                .build();
        // Features that are off by default have no routes.
        boolean isOff = path.getKey().matches(".*/(faults|public|files|region)(/.*)?");
        int expected = path.getKey().endsWith("/introduce") ? 403 : 401;
        assertThat(client.send(request, BodyHandlers.discarding()).statusCode())
            .as("%s", request)
            .isIn(expected, isOff ? 404 : expected);
      }
    }
  }

  private static Set<Integer> newPorts(Set<Integer> before) throws IOException {
    Set<Integer> ports = portsOnTheNetwork();
    ports.removeAll(before);
    return ports;
  }

  /** Returns the TCP ports on which this process listens, except those on loopback. */
  private static Set<Integer> portsOnTheNetwork() throws IOException {
    Set<String> own = new HashSet<>();
    try (Stream<Path> descriptors = Files.list(Path.of("/proc/self/fd"))) {
      for (Path descriptor : descriptors.toList()) {
        try {
          own.add(Files.readSymbolicLink(descriptor).toString());
        } catch (IOException closed) {
          // It listens on no port any more.
        }
      }
    }
    Set<Integer> ports = new TreeSet<>();
    for (Path table : List.of(Path.of("/proc/net/tcp"), Path.of("/proc/net/tcp6"))) {
      for (String line : Files.exists(table) ? Files.readAllLines(table) : List.<String>of()) {
        String[] columns = line.strip().split("\\s+", -1);
        boolean listens = columns[3].equals("0A") && own.contains("socket:[" + columns[9] + "]");
        if (listens && !columns[1].contains("0100007F:")) {
          ports.add(Integer.parseInt(columns[1].substring(columns[1].indexOf(':') + 1), 16));
        }
      }
    }
    return ports;
  }
}
