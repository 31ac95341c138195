package dev.converge.node.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import dev.converge.node.ConvergeNode;
import dev.converge.node.config.ConfigLoader;
import dev.converge.node.config.LoadedConfig;
import dev.converge.node.config.NodeConfig.Peer;
import dev.converge.node.testing.Requests;
import dev.converge.node.testkit.internal.NodeGroup;
import java.math.BigInteger;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Date;
import java.util.List;
import java.util.Map;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.openssl.jcajce.JcaPEMWriter;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** Two nodes with certificates as public CAs issue them: for servers only. */
@Tag("integration")
class PublicCertificateTest {
  private static final Duration LIMIT = Duration.ofSeconds(60);
  private static final List<Peer> PEERS = new NodeGroup(3).peers();

  @TempDir static Path folder;
  private static final List<ConvergeNode> NODES = new ArrayList<>();

  @BeforeAll
  static void start() throws Exception {
    CertificateAuthority authority = CertificateAuthority.in(folder);
    issuePublic("public", 30);
    for (int i = 0; i < 2; i++) {
      authority.issueNode("node-" + i, List.of("127.0.0.1"));
      LoadedConfig config = config(i, "node-" + i);
      NODES.add(ConvergeNode.start(config.node()));
    }
  }

  @AfterAll
  static void stop() {
    NODES.forEach(ConvergeNode::stop);
  }

  /** The peers know each other's HTTP API by the very name that the public certificate has. */
  private static LoadedConfig config(int node, String certificate) throws Exception {
    int other = node == 0 ? 1 : 0;
    String settings =
        """
        converge {
          node { name = node-%s, data-dir = "DIR/data-%1$s" }
          security.without-token = operate
          http.port = %s
          remote.port = %s
          peers = [{ name = node-%s, http { host = localhost, port = %s }, remote { host = 127.0.0.1, port = %s } }]
          security.tls {
            certificate = "DIR/%s.crt", key = "DIR/%7$s.key", authorities = "DIR/ca.crt", reload = 100ms
            http-certificate = "DIR/public.crt", http-key = "DIR/public.key"
          }
        }
        """
            .formatted(
                node,
                PEERS.get(node).http().port(),
                PEERS.get(node).remote().port(),
                other,
                PEERS.get(other).http().port(),
                PEERS.get(other).remote().port(),
                certificate);
    return ConfigLoader.load(
        Files.writeString(folder.resolve("node.conf"), settings.replace("DIR", folder.toString())));
  }

  /** Writes a self-signed certificate for localhost that has only the usage serverAuth. */
  private static void issuePublic(String name, int days) throws Exception {
    KeyPair pair = KeyPairGenerator.getInstance("RSA").generateKeyPair();
    X500Name subject = new X500Name("CN=" + name);
    Instant now = Instant.now();
    Object certificate =
        new JcaX509v3CertificateBuilder(
                subject,
                BigInteger.valueOf(days),
                Date.from(now.minusSeconds(60)),
                Date.from(now.plus(Duration.ofDays(days))),
                subject,
                pair.getPublic())
            .addExtension(
                Extension.extendedKeyUsage,
                false,
                new ExtendedKeyUsage(KeyPurposeId.id_kp_serverAuth))
            .addExtension(
                Extension.subjectAlternativeName,
                false,
                new GeneralNames(new GeneralName(GeneralName.dNSName, "localhost")))
            .build(new JcaContentSignerBuilder("SHA256withRSA").build(pair.getPrivate()));
    for (var part : Map.of(".crt", certificate, ".key", pair.getPrivate()).entrySet()) {
      try (JcaPEMWriter pem =
          new JcaPEMWriter(Files.newBufferedWriter(folder.resolve(name + part.getKey())))) {
        pem.writeObject(part.getValue());
      }
    }
  }

  private static HttpResponse<String> get(String trusted, String host, String path)
      throws Exception {
    URI url = URI.create("https://" + host + ":" + PEERS.get(0).http().port() + path);
    return Requests.client(CaCertificates.trusting(folder.resolve(trusted)))
        .send(
            HttpRequest.newBuilder(url).timeout(LIMIT).build(),
            HttpResponse.BodyHandlers.ofString());
  }

  @Test
  void clientsGetTheCertificateForTheNameThatTheyAskForAlsoAfterARotation() throws Exception {
    assertThat(get("public.crt", "localhost", "/v1/status").statusCode()).isEqualTo(200);
    assertThat(get("ca.crt", "127.0.0.1", "/v1/status").statusCode()).isEqualTo(200);

    issuePublic("public", 60);

    await()
        .atMost(LIMIT)
        .ignoreExceptions()
        .untilAsserted(() ->
            assertThat(get("public.crt", "localhost", "/v1/status").statusCode()).isEqualTo(200));
    assertThat(NodeTls.of(config(0, "node-0").node().tls().orElseThrow()).state().certificate())
        .as("the one that expires first")
        .hasFileName("public.crt");
  }

  @Test
  void peersStillCallEachOtherOverHttp() {
    await()
        .atMost(LIMIT)
        .untilAsserted(() ->
            assertThat(get("ca.crt", "127.0.0.1", "/v1/nodes/node-1/status").statusCode())
                .isEqualTo(200));
  }

  @Test
  void aNodeWithPeersStartsWithItAsItsOwnAndWarns() throws Exception {
    issuePublic("own", 30);
    LoadedConfig config = config(2, "own");
    Logger logger = (Logger) LoggerFactory.getLogger(NodeTls.class);
    ListAppender<ILoggingEvent> log = new ListAppender<>();
    log.start();
    logger.addAppender(log);
    try {
      ConvergeNode.start(config.node()).stop();
    } finally {
      logger.detachAppender(log);
    }

    assertThat(List.copyOf(log.list))
        .extracting(ILoggingEvent::getFormattedMessage)
        .anySatisfy(line ->
            assertThat(line)
                .contains("own.crt lacks the extended key usage clientAuth", "http-certificate"));
  }

  @Test
  void aRunningNodeKeepsItsOwnCertificateWhenThatIsReplacedByOne() throws Exception {
    NodeTls tls = NodeTls.of(config(1, "node-1").node().tls().orElseThrow());
    Instant expires = tls.expires();
    issuePublic("next", 30);
    long failures = tls.state().reloadFailures();

    for (String ending : List.of(".key", ".crt")) {
      Files.copy(
          folder.resolve("next" + ending),
          folder.resolve("node-1" + ending),
          StandardCopyOption.REPLACE_EXISTING);
    }

    // Two more, as one may have met the files between the two copies.
    await().atMost(LIMIT).until(() -> tls.state().reloadFailures() > failures + 2);
    assertThat(tls.expires()).isEqualTo(expires);
  }
}
