package dev.converge.node.security.jwt;

import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigUtil;
import dev.converge.node.config.TlsConfig;
import dev.converge.node.lifecycle.StartupException;
import dev.converge.node.security.CertificateAuthority;
import dev.converge.node.security.NodeTls;
import dev.converge.node.testing.NodeFixture;
import dev.converge.node.testing.Requests;
import dev.converge.node.testing.Requests.Response;
import java.net.http.HttpRequest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** An issuer whose certificate is from a company's CA, and the errors on the way to using it. */
@Tag("integration")
class CompanyIssuerTest {
  @RegisterExtension static final NodeFixture NODE = new NodeFixture();

  @TempDir static Path folder;
  private static Issuer issuer;

  @BeforeAll
  static void startIssuer() throws Exception {
    CertificateAuthority.in(folder).issueNode("issuer", List.of("127.0.0.1"));
    TlsConfig files =
        new TlsConfig(
            folder.resolve("issuer.crt"),
            folder.resolve("issuer.key"),
            folder.resolve("ca.crt"),
            Duration.ofMinutes(1),
            Set.of());
    issuer = new Issuer(NodeTls.of(files).clientContext());
    NODE.settings(
        """
        converge.security.jwt { issuer = "%s", audience = converge, user-types = ["counter:{sub}/"] }
        """
            .formatted(issuer.url()));
  }

  @AfterAll
  static void stopIssuer() {
    issuer.close();
  }

  private static void startTrusting(Path authorities) throws Exception {
    NODE.settings(
        "converge.security.jwt.authorities = " + ConfigUtil.quoteString(authorities.toString()));
    NODE.start(folder.resolve("data"));
  }

  private static Response get(String path, String token) {
    HttpRequest.Builder request = NODE.request(path).header("Authorization", "Bearer " + token);
    return Requests.send(request);
  }

  @Test
  void anUntrustedCertificateNamesTheSetting() throws Exception {
    NODE.settings("converge.security.jwt.authorities = null").start(folder.resolve("data"));

    Response refused = get("/v1/session", issuer.token("ada", "write")).expect(503);

    assertThat(refused.body().path("detail").asText())
        .contains("certificate is not trusted", "converge.security.jwt.authorities");
    assertThat(NODE.log()).anyMatch(line -> line.contains("converge.security.jwt.authorities"));
  }

  @Test
  void theCaIsTrustedAlsoFromAFileThatWindowsHasSaved() throws Exception {
    String pem = Files.readString(folder.resolve("ca.crt"));
    String windows = pem.replace("\n", "\r\n");
    for (byte[] bytes : List.of(pem.getBytes(UTF_8), ("\uFEFF" + windows).getBytes(UTF_8))) {
      startTrusting(Files.write(folder.resolve("saved.crt"), bytes));
      get("/v1/session", issuer.token("ada", "write")).expect(200);
    }
  }

  @Test
  void aFileInUtf16StopsTheStart() throws Exception {
    Path file =
        Files.writeString(
            folder.resolve("wide.crt"), Files.readString(folder.resolve("ca.crt")), UTF_16);
    assertThatThrownBy(() -> startTrusting(file))
        .isInstanceOf(StartupException.class)
        .hasMessageContaining("wide.crt:1 is not UTF-8");
  }

  @Test
  void aMissingFileStopsTheStart() {
    assertThatThrownBy(() -> startTrusting(folder.resolve("missing.crt")))
        .isInstanceOf(StartupException.class)
        .hasMessageContainingAll("converge.security.jwt.authorities", "missing.crt does not exist");
  }

  @Test
  void aTokenWithoutASubjectIsToldWhichClaimItLacks() throws Exception {
    startTrusting(folder.resolve("ca.crt"));
    String client = issuer.sign(issuer.claims().subject(null).claim("azp", "no-basic").build());

    assertThat(get("/v1/entities/counter/c", client).expect(403).body().path("detail").asText())
        .contains("'no-basic' may write no entities", "lacks the claim sub");
    assertThat(get("/v1/data/k", issuer.token("ada", "write")).expect(403).body().toString())
        .doesNotContain("claim");
  }
}
