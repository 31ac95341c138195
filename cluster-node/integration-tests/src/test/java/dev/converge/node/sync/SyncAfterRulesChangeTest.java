package dev.converge.node.sync;

import static dev.converge.node.security.SecuredCluster.LIMIT;
import static dev.converge.node.testing.Requests.HTTP;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.converge.node.ConvergeNode;
import dev.converge.node.access.RuledDevice;
import dev.converge.node.config.ConfigLoader;
import dev.converge.node.config.LoadedConfig;
import dev.converge.node.config.NodeConfig.Peer;
import dev.converge.node.security.jwt.Issuer;
import dev.converge.node.testing.Loopback;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A deployment adds or changes rules while a device is offline. */
@Tag("integration")
@Tag("any-partitions")
class SyncAfterRulesChangeTest {
  private final Peer self = Loopback.peer("ruled");

  private ConvergeNode start(Path folder, Issuer issuer, String rules) throws Exception {
    String settings =
        Loopback.closed(self, folder.resolve("data"))
            + """
            converge {
              security.jwt { issuer = "%s", audience = converge, user-types = [job] }
              documents.job.resolver = field-merge
            }
            """
                .formatted(issuer.url());
    LoadedConfig config =
        ConfigLoader.load(Files.writeString(folder.resolve("node.conf"), settings + rules));
    return ConvergeNode.start(config.node());
  }

  private HttpResponse<String> post(String token, String body, String... headers) throws Exception {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create("http://" + self.http() + "/v1/sync"))
            .timeout(LIMIT)
            .header("Authorization", "Bearer " + token)
            .header("Content-Type", "application/json")
            .POST(BodyPublishers.ofString(body));
    if (headers.length > 0) {
      request.headers(headers);
    }
    return HTTP.send(request.build(), BodyHandlers.ofString());
  }

  private void connect(RuledDevice device, String token) throws Exception {
    await().atMost(LIMIT).ignoreExceptions().until(() -> post(token, "[]").statusCode() == 200);
    device.hello();
  }

  private static String readBy(String field) {
    return "converge.access.job.readers = \"['user:' + doc." + field + "]\"\n";
  }

  @Test
  void theIndexIsRebuiltAndTheDeviceEndsWithWhatTheNewRulesAllow(@TempDir Path folder)
      throws Exception {
    try (Issuer issuer = new Issuer()) {
      String token = issuer.token("ann", "write");
      RuledDevice ann =
          new RuledDevice("phone", (body, headers) -> post(token, body, headers), "job");
      ConvergeNode node = start(folder, issuer, "");
      try {
        connect(ann, token);
        ann.write(
            ann.patch("job", "owned", "'owner':'ann','worker':'bob'"),
            ann.patch("job", "assigned", "'owner':'bob','worker':'ann'"),
            ann.patch("job", "foreign", "'owner':'bob','worker':'bob'"));
        assertThat(ann.sync()).hasSize(3);
        assertThat(ann.groups).isEmpty();

        node.stop();
        node = start(folder, issuer, readBy("owner"));
        connect(ann, token);
        assertThat(ann.sync()).containsExactly("job|owned");
        assertThat(ann.checked).isEmpty();

        node.stop();
        node = start(folder, issuer, readBy("worker"));
        connect(ann, token);
        assertThat(ann.sync()).containsExactly("job|assigned");
        assertThat(ann.checked).contains("job|owned");
      } finally {
        node.stop();
      }
    }
  }
}
