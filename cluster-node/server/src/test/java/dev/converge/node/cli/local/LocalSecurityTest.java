package dev.converge.node.cli.local;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.node.ConvergeNode;
import dev.converge.node.cluster.internal.PlainHttp;
import dev.converge.node.config.ConfigLoader;
import dev.converge.node.config.LoadedConfig;
import dev.converge.node.testing.Loopback;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What {@code converge local --secure} makes, with one of its nodes. */
class LocalSecurityTest {
  @TempDir Path folder;

  @Test
  void aNodeAnswersWhoeverHasTheTokenAndNobodyElse() throws Exception {
    LocalLayout layout =
        new LocalLayout(
            1, folder.resolve("my data"), Loopback.port(), Loopback.port(), Optional.empty(), true);
    LocalSecurity security = LocalSecurity.of(layout);
    Files.createDirectories(layout.folder(1));
    Files.writeString(layout.configFile(1), layout.configText(1));
    LoadedConfig config = ConfigLoader.load(layout.configFile(1));

    ConvergeNode node = ConvergeNode.start(config.node());
    try {
      HttpClient client = PlainHttp.client(Duration.ofSeconds(10), security.trust());
      HttpRequest.Builder request =
          HttpRequest.newBuilder(layout.url(1).resolve("/v1/cluster"))
              .timeout(Duration.ofSeconds(30));
      assertThat(client.send(request.build(), BodyHandlers.ofString()).statusCode()).isEqualTo(401);
      request.header("Authorization", "Bearer " + security.token());
      HttpResponse<String> answer = client.send(request.build(), BodyHandlers.ofString());
      assertThat(answer.body()).contains("\"self\":\"node-1\"");
    } finally {
      node.stop();
    }
    List<String> lines = security.lines(layout);
    assertThat(lines.get(0)).startsWith("curl --cacert '").contains("/my data/certs/ca.crt'");
    assertThat(lines.get(1)).isEqualTo(layout.url(1) + "/#token=" + security.token());
  }

  @Test
  void theTokenAndTheAuthorityStayAndALostTokenIsReplaced() throws Exception {
    LocalLayout layout = new LocalLayout(1, folder, 8551, 25551, Optional.empty(), true);
    String first = LocalSecurity.of(layout).token();
    byte[] authority = Files.readAllBytes(LocalSecurity.authority(folder));
    assertThat(LocalSecurity.of(layout).token()).isEqualTo(first);
    Files.delete(LocalSecurity.tokenFile(folder));
    assertThat(LocalSecurity.of(layout).token()).isNotEqualTo(first);
    assertThat(Files.readAllBytes(LocalSecurity.authority(folder))).isEqualTo(authority);
    assertThat(Files.readString(LocalSecurity.tokensFile(folder)).lines()).hasSize(1);
  }
}
