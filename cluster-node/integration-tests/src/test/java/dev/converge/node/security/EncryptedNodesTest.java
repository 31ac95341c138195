package dev.converge.node.security;

import static dev.converge.node.testing.Requests.HTTP;
import static dev.converge.node.testing.Requests.client;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.converge.node.ConvergeNode;
import dev.converge.node.RestartingNode;
import dev.converge.node.cli.Main;
import dev.converge.node.config.NodeConfig.Peer;
import dev.converge.node.config.TlsConfig;
import dev.converge.node.json.Json;
import dev.converge.node.metrics.MonitoringFiles;
import dev.converge.node.metrics.PrometheusText;
import dev.converge.node.metrics.SyncMetrics;
import dev.converge.node.testing.FirstStart;
import dev.converge.node.testkit.internal.NodeGroup;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Two nodes that encrypt all that they say, and who gets in. */
@Tag("integration")
class EncryptedNodesTest {
  private static final Duration LIMIT = Duration.ofSeconds(60);
  private static final String TOPOLOGY = "/v1/internal/topology";

  @TempDir static Path folder;
  private static final List<ConvergeNode> NODES = new ArrayList<>();
  private static List<Peer> peers = List.of();

  @BeforeAll
  static void start() throws Exception {
    CertificateAuthority authority = CertificateAuthority.in(folder);
    authority.issueClient("shop");
    NodeGroup group = new NodeGroup(2);
    peers = group.peers();
    for (int i = 0; i < 2; i++) {
      Peer self = peers.get(i);
      authority.issueNode(self.name(), List.of("127.0.0.1"));
      Path data = folder.resolve("data-" + self.name());
      NODES.add(
          ConvergeNode.start(
              group.config(i).dataDir(data).tls(files(folder, self.name())).build(),
              FirstStart.of(self, peers)));
    }
  }

  @AfterAll
  static void stop() {
    NODES.forEach(ConvergeNode::stop);
  }

  private static TlsConfig files(Path certificates, String name) {
    return new TlsConfig(
        certificates.resolve(name + ".crt"),
        certificates.resolve(name + ".key"),
        certificates.resolve("ca.crt"),
        Duration.ofMillis(100),
        Set.of());
  }

  private static HttpResponse<String> ask(HttpClient client, int node, String path, String body)
      throws IOException, InterruptedException {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create("https://" + peers.get(node).http() + path))
            .timeout(LIMIT);
    if (!body.isEmpty()) {
      request.POST(BodyPublishers.ofString(body)).header("Content-Type", "application/json");
    }
    return client.send(request.build(), BodyHandlers.ofString());
  }

  private static void replicates(HttpClient client, String key) throws Exception {
    String increment = "{\"type\": \"gcounter\", \"op\": \"increment\"}";
    assertThat(ask(client, 0, "/v1/data/" + key, increment).statusCode()).isEqualTo(200);
    String command = "{\"command\": \"increment\", \"by\": 1}";
    assertThat(ask(client, 0, "/v1/entities/counter/" + key, command).statusCode()).isEqualTo(200);
    await()
        .atMost(LIMIT)
        .until(() ->
            ask(client, 1, "/v1/data/" + key, "").body().contains("\"value\":1")
                && ask(client, 1, "/v1/entities/counter/" + key, "")
                    .body()
                    .contains("\"value\":1"));
  }

  @Test
  void programsAskByHttpsAndNodesReplicate() throws Exception {
    replicates(client(CaCertificates.trusting(folder.resolve("ca.crt"))), "first");
    HttpRequest plain = HttpRequest.newBuilder(URI.create("http://" + peers.get(0).http())).build();
    assertThatThrownBy(() -> HTTP.send(plain, BodyHandlers.ofString()))
        .isInstanceOf(IOException.class);
  }

  @Test
  void onlyNodesAskWhatNodesAskOfEachOther() throws Exception {
    HttpClient nobody = client(CaCertificates.trusting(folder.resolve("ca.crt")));
    HttpClient shop = client(NodeTls.of(files(folder, "shop")).clientContext());
    HttpClient node = client(NodeTls.of(files(folder, "node-2")).clientContext());
    for (HttpClient stranger : List.of(nobody, shop)) {
      HttpResponse<String> answer = ask(stranger, 0, TOPOLOGY, "");
      assertThat(answer.statusCode()).isEqualTo(403);
      assertThat(answer.body()).contains("/problems/nodes-only");
    }
    assertThat(ask(node, 0, TOPOLOGY, "").statusCode()).isEqualTo(200);
    assertThat(ask(shop, 0, "/v1/cluster", "").statusCode()).isEqualTo(200);
  }

  /** One of another authority, and one of ours that is no node's. */
  @Test
  void strangersStayOutOfEachPortOfTheNodes() throws Exception {
    Path others = Files.createDirectories(folder.resolve("others"));
    CertificateAuthority.in(others).issueNode("node-1", List.of("127.0.0.1"));
    Files.copy(
        folder.resolve("ca.crt"), others.resolve("ours.crt"), StandardCopyOption.REPLACE_EXISTING);
    TlsConfig theirs =
        new TlsConfig(
            others.resolve("node-1.crt"),
            others.resolve("node-1.key"),
            others.resolve("ours.crt"),
            Duration.ofMinutes(1),
            Set.of());
    for (int port : List.of(peers.get(0).remote().port(), peers.get(1).remote().port())) {
      assertThat(isLetIn(files(folder, "node-2"), port)).as("a node at %s", port).isTrue();
      assertThat(isLetIn(files(folder, "shop"), port)).as("a program at %s", port).isFalse();
      assertThat(isLetIn(theirs, port)).as("a stranger at %s", port).isFalse();
    }
    assertThat(isLetIn(theirs, peers.get(0).http().port())).as("a stranger at HTTP").isFalse();
  }

  /** A server that refuses a certificate of TLS 1.3 says so after the handshake. */
  private static boolean isLetIn(TlsConfig who, int port) throws Exception {
    SSLContext context = NodeTls.of(who).clientContext();
    try (SSLSocket socket =
        (SSLSocket) context.getSocketFactory().createSocket("127.0.0.1", port)) {
      // A timeout counts as admission, so a slow handshake must not run into the short one.
      socket.setSoTimeout((int) LIMIT.toMillis());
      socket.startHandshake();
      socket.setSoTimeout(700);
      return socket.getInputStream().read() >= 0;
    } catch (java.net.SocketTimeoutException e) {
      return true; // it waits for what we say
    } catch (IOException e) {
      return false;
    }
  }

  @Test
  void certificatesAreExchangedWhileTheNodesRun() throws Exception {
    HttpClient before = client(CaCertificates.trusting(folder.resolve("ca.crt")));
    replicates(before, "before");
    String old = serial();
    CertificateAuthority authority = CertificateAuthority.in(folder);
    for (Peer peer : peers) {
      authority.issueNode(peer.name(), List.of("127.0.0.1"));
    }
    await().atMost(LIMIT).until(() -> !serial().equals(old));
    replicates(client(CaCertificates.trusting(folder.resolve("ca.crt"))), "after");
    replicates(before, "on-a-connection-that-stood");
  }

  /** Both are trusted while each node gets its new certificate. */
  @Test
  void aNewAuthorityTakesThePlaceOfTheOldOneAndNoRequestFails() throws Exception {
    Path old = copyOfFiles(folder, Files.createDirectories(folder.resolve("old")));
    Path next = Files.createDirectories(folder.resolve("next"));
    CertificateAuthority authority = CertificateAuthority.in(next);
    authority.issueClient("shop");
    for (Peer peer : peers) {
      authority.issueNode(peer.name(), List.of("127.0.0.1"));
    }
    Path both = folder.resolve("both.crt");
    Files.writeString(
        both, Files.readString(old.resolve("ca.crt")) + Files.readString(next.resolve("ca.crt")));
    AtomicBoolean ends = new AtomicBoolean();
    CompletableFuture<Integer> load =
        CompletableFuture.supplyAsync(() -> incrementsUntil(ends, both));

    Files.copy(both, folder.resolve("ca.crt"), StandardCopyOption.REPLACE_EXISTING);
    awaitLetIn(true, next, both);
    copyOfFiles(next, folder);
    Files.copy(both, folder.resolve("ca.crt"), StandardCopyOption.REPLACE_EXISTING);
    String issued = Files.readString(next.resolve("node-1.crt"));
    await().atMost(LIMIT).until(() -> issued.contains(presentCertificate()));
    // The caller keeps these sessions, and must not get in by resuming them.
    awaitLetIn(true, old, both);
    Files.copy(
        next.resolve("ca.crt"), folder.resolve("ca.crt"), StandardCopyOption.REPLACE_EXISTING);
    awaitLetIn(false, old, both);
    ends.set(true);

    assertThat(load.join()).isPositive();
    HttpClient client = client(CaCertificates.trusting(folder.resolve("ca.crt")));
    for (int i = 0; i < 2; i++) {
      int node = i;
      await()
          .atMost(LIMIT)
          .until(() ->
              ask(client, node, "/v1/data/exchange", "")
                  .body()
                  .contains("\"value\":" + load.join()));
    }
  }

  private static Path copyOfFiles(Path from, Path to) throws IOException {
    for (String name : List.of("ca", "shop", "node-1", "node-2")) {
      for (String kind : List.of(".crt", ".key")) {
        Files.copy(
            from.resolve(name + kind),
            to.resolve(name + kind),
            StandardCopyOption.REPLACE_EXISTING);
      }
    }
    return to;
  }

  /** Whether both nodes take a node's certificate of that folder for one. */
  private static void awaitLetIn(boolean isLetIn, Path certificates, Path authorities) {
    TlsConfig node =
        new TlsConfig(
            certificates.resolve("node-1.crt"),
            certificates.resolve("node-1.key"),
            authorities,
            Duration.ofMinutes(1),
            Set.of());
    List<Integer> ports =
        List.of(
            peers.get(0).http().port(), peers.get(0).remote().port(), peers.get(1).remote().port());
    await()
        .atMost(LIMIT)
        .until(() -> ports.stream().allMatch(port -> isLetInNow(node, port) == isLetIn));
  }

  private static boolean isLetInNow(TlsConfig who, int port) {
    try {
      return isLetIn(who, port);
    } catch (Exception e) {
      throw new IllegalStateException(e);
    }
  }

  /** At both nodes in turn, on connections that are made anew now and then. */
  private static int incrementsUntil(AtomicBoolean ends, Path authorities) {
    int count = 0;
    try {
      while (!ends.get()) {
        HttpClient client = client(CaCertificates.trusting(authorities));
        for (int i = 0; i < 40; i++) {
          String increment = "{\"type\": \"gcounter\", \"op\": \"increment\"}";
          assertThat(ask(client, i % 2, "/v1/data/exchange", increment).statusCode())
              .isEqualTo(200);
          count++;
        }
      }
    } catch (Exception e) {
      throw new IllegalStateException("after " + count + " requests", e);
    }
    return count;
  }

  @Test
  void allThatTheAlertsAndTheDashboardAskForIsTold() throws Exception {
    replicates(client(CaCertificates.trusting(folder.resolve("ca.crt"))), "measured");
    PrometheusRegistry devices = new PrometheusRegistry();
    SyncMetrics sync = new SyncMetrics(devices);
    sync.verdict("applied");
    sync.problem("protocol");
    Set<String> told = new TreeSet<>();
    devices
        .scrape()
        .forEach(family ->
            told.add(
                family.getMetadata().getPrometheusName()
                    + (family instanceof CounterSnapshot ? "_total" : "")));
    HttpClient client = client(CaCertificates.trusting(folder.resolve("ca.crt")));
    await()
        .atMost(LIMIT)
        .untilAsserted(() -> {
          PrometheusText.of(ask(client, 0, "/metrics", "").body())
              .samples()
              .keySet()
              .forEach(series -> told.add(series.replaceFirst("\\{.*", "")));
          assertThat(told).containsAll(MonitoringFiles.metrics());
        });
  }

  @Test
  void aSyntheticDeviceSyncsOverTlsWithItsOwnToken() throws Exception {
    Path authority = folder.resolve("ca.crt");
    HttpClient client = client(CaCertificates.trusting(authority));
    replicates(client, "probed");
    String enrolled =
        ask(
                client,
                0,
                "/v1/devices",
                "{\"device\":\"converge-probe\",\"types\":[\"counter:converge-probe\"]}")
            .body();
    Path token =
        Files.writeString(
            folder.resolve("probe.token"),
            Json.read(enrolled.getBytes(UTF_8)).get("token").asText());
    assertThat(
            Main.run(
                Main.class,
                RestartingNode::start,
                "probe",
                "--device",
                "--limit=60s",
                "--url=https://" + peers.get(0).http(),
                "--ca=" + authority,
                "--token-file=" + token))
        .isZero();
  }

  private static String serial() throws Exception {
    return presented().getSerialNumber().toString();
  }

  /** As it stands in the node's file, but for line ends. */
  private static String presentCertificate() throws Exception {
    return Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(presented().getEncoded());
  }

  private static X509Certificate presented() throws Exception {
    SSLContext context = CaCertificates.trusting(folder.resolve("ca.crt"));
    try (SSLSocket socket =
        (SSLSocket)
            context.getSocketFactory().createSocket("127.0.0.1", peers.get(0).http().port())) {
      socket.startHandshake();
      return (X509Certificate) socket.getSession().getPeerCertificates()[0];
    }
  }
}
