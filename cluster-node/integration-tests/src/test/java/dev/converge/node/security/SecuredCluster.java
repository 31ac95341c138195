package dev.converge.node.security;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.nimbusds.jose.JOSEException;
import dev.converge.edge.client.EdgeConfig;
import dev.converge.node.ConvergeNode;
import dev.converge.node.cli.local.LocalBroker;
import dev.converge.node.config.ConfigLoader;
import dev.converge.node.config.LoadedConfig;
import dev.converge.node.config.NodeConfig.Peer;
import dev.converge.node.json.Json;
import dev.converge.node.lifecycle.StartupException;
import dev.converge.node.security.access.Principal;
import dev.converge.node.security.access.Role;
import dev.converge.node.security.access.Scopes;
import dev.converge.node.security.access.Token;
import dev.converge.node.security.jwt.Issuer;
import dev.converge.node.testing.Loopback;
import dev.converge.node.testing.Requests;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Date;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import javax.net.ssl.SSLContext;

/** Nodes with TLS, a tokens file, an identity provider and an MQTT broker. */
public final class SecuredCluster implements AutoCloseable {
  public static final Duration LIMIT = Duration.ofSeconds(60);

  /** The prefix of each secret; the rest of a token is its name. */
  public static final String SECRET = "token-of-";

  public static final String OPERATOR = SECRET + "ops";

  public final Issuer issuer = new Issuer();
  public final SSLContext trust;
  public final Path authority;
  private final List<Peer> peers = List.of(Loopback.peer("node-0"), Loopback.peer("node-1"));
  private final int brokerPort = Loopback.port();
  private final Path folder;
  private final HttpClient http;
  private final LocalBroker broker;
  private final List<ConvergeNode> nodes;

  /** Starts one or two nodes, each with further settings. */
  public SecuredCluster(Path folder, String... settings) throws Exception {
    this.folder = folder;
    this.authority = folder.resolve("ca.crt");
    CertificateAuthority certificates = CertificateAuthority.in(folder);
    certificates.issueClient("program");
    certificates.issueClient("ops");
    Files.write(
        folder.resolve("tokens"),
        List.of(
            line("ops", Role.OPERATE, Optional.empty()),
            line("fleet", Role.WRITE, Optional.of(Instant.parse("2100-01-01T00:00:00Z"))),
            line("shop", Role.WRITE, Optional.empty()),
            line("ended", Role.WRITE, Optional.of(Instant.EPOCH)),
            "{ name = program, role = read }"));
    trust = CaCertificates.trusting(authority);
    http = Requests.client(trust);
    broker = LocalBroker.start(brokerPort);
    List<CompletableFuture<ConvergeNode>> starting = new ArrayList<>();
    for (int node = 0; node < settings.length; node++) {
      certificates.issueNode("node-" + node, List.of("127.0.0.1"));
      LoadedConfig config = config(node, settings.length, settings[node]);
      starting.add(CompletableFuture.supplyAsync(() -> start(config)));
    }
    nodes = starting.stream().map(CompletableFuture::join).toList();
    for (int node = 0; node < settings.length; node++) {
      int each = node;
      await().atMost(LIMIT).until(() -> ask(each, "", "/health/ready", "").statusCode() == 200);
    }
  }

  private static String line(String name, Role role, Optional<Instant> until) {
    return Token.of(new Principal(name, role, Scopes.ALL, until), SECRET + name).line();
  }

  private LoadedConfig config(int node, int count, String more) throws Exception {
    String text =
        Loopback.closed(peers.get(node), folder.resolve("node-" + node))
            + """
            converge {
              peers = [%s]
              link.secret = %sall-the-nodes
              edge { enrollers = [fleet, revoked, "jwt:factory"], mqtt.url = "%s" }
              security {
                tokens-file = "DIR/tokens"
                jwt { issuer = "%s", audience = converge }
                tls { certificate = "DIR/NAME.crt", key = "DIR/NAME.key", authorities = "DIR/ca.crt" }
              }
            }
            """
                .formatted(
                    count == 1 ? "" : Loopback.entry(peers.get(1 - node)),
                    SECRET,
                    brokerUrl(),
                    issuer.url())
                .replace("NAME", "node-" + node)
                .replace("DIR", folder.toString());
    return ConfigLoader.load(Files.writeString(folder.resolve(node + ".conf"), text + more));
  }

  private static ConvergeNode start(LoadedConfig config) {
    try {
      return ConvergeNode.start(config.node());
    } catch (StartupException e) {
      throw new IllegalStateException(e);
    }
  }

  public ConvergeNode node(int node) {
    return nodes.get(node);
  }

  URI url(int node) {
    return URI.create("https://" + peers.get(node).http());
  }

  private String brokerUrl() {
    return "mqtt://user:" + SECRET + "broker@127.0.0.1:" + brokerPort;
  }

  /** Returns a validly signed token that has expired. */
  public String expired() throws JOSEException {
    Date past = Date.from(Instant.now().minusSeconds(600));
    return issuer.sign(issuer.claims().expirationTime(past).build());
  }

  /** Returns a new device that syncs by {@code websocket}, {@code http} or {@code mqtt}. */
  public EdgeConfig device(String name, String transport) throws IOException {
    EdgeConfig device =
        EdgeConfig.in(Files.createTempDirectory(folder, name).toFile())
            .device(name)
            .trust(authority.toFile())
            .gateway(transport.equals("mqtt") ? brokerUrl() : url(0).toString());
    return transport.equals("http") ? device.httpOnly() : device;
  }

  /** Returns a GET, or with a body a POST; JSON has single quotes. */
  public HttpRequest request(int node, String token, String path, String body, String... headers) {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(url(node).resolve(path))
            .timeout(LIMIT)
            .header("Content-Type", "application/json");
    if (!token.isEmpty()) {
      request.header("Authorization", "Bearer " + token);
    }
    if (headers.length > 0) {
      request.headers(headers);
    }
    if (!body.isEmpty()) {
      request.POST(BodyPublishers.ofString(body.replace('\'', '"')));
    }
    return request.build();
  }

  public HttpResponse<String> ask(
      int node, String token, String path, String body, String... headers) throws Exception {
    return http.send(request(node, token, path, body, headers), BodyHandlers.ofString());
  }

  public HttpResponse<String> delete(int node, String token, String path) throws Exception {
    HttpRequest.Builder copy =
        HttpRequest.newBuilder(request(node, token, path, ""), (name, value) -> true);
    return http.send(copy.DELETE().build(), BodyHandlers.ofString());
  }

  public static JsonNode json(HttpResponse<String> response) {
    return Json.read(response.body().getBytes(UTF_8));
  }

  @Override
  public void close() {
    nodes.parallelStream().forEach(ConvergeNode::stop);
    broker.close();
    issuer.close();
  }
}
