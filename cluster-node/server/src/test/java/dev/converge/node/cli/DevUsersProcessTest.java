package dev.converge.node.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.node.cli.local.FreePorts;
import dev.converge.node.cli.local.LocalLayout;
import dev.converge.node.testing.Manual;
import dev.converge.node.testing.Requests;
import dev.converge.node.testing.Waits;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** {@code converge local --dev-users} with real nodes. */
@Tag("integration")
@EnabledOnOs(value = OS.LINUX, disabledReason = "needs setsid")
class DevUsersProcessTest {
  private static final String NOTE = "/v1/entities/note/n1";
  private static final String SETTINGS_FOR_PRODUCTION =
      """
      converge.security.jwt { issuer = "https://id.example", audience = x, audience-claim = client_id }
      converge.access.note {
        readers = "['user:ann', 'email:bob@example.com']"
        create = "user.id == 'ann'"
      }
      """;

  @TempDir Path data;
  private final int port = FreePorts.row(5, new Random());

  @Test
  void usersShareByAddressUnderTheRulesOnAllNodes() throws Exception {
    Path settings = Files.writeString(data.resolve("app.conf"), SETTINGS_FOR_PRODUCTION);
    try (Launched local =
        Launched.runReal(
            "local",
            "--nodes=2",
            "--data=" + data,
            "--config=" + settings,
            "--dev-users=" + port,
            "--http-port=" + (port + 1),
            "--remote-port=" + (port + 3))) {
      local.awaitLine("Console: ");
      String operator = Files.readString(data.resolve("token")).strip();
      assertThat(String.join("\n", local.lines()))
          .contains(LocalLayout.httpUrl(port + 1) + "/#token=" + operator, port + "/token/ann");
      Requests.send(request(1, "/v1/status", operator)).expect(200);
      Requests.send(request(1, "/v1/status", signIn("ann"))).expect(403);
      Requests.send(request(1, NOTE)).expect(401);

      Waits.await("the rules").untilAsserted(() -> createAs("bob").expect(403));
      Waits.await("the creation").untilAsserted(() -> createAs("ann").expect(200));
      Waits.await("the replication")
          .untilAsserted(() -> assertThat(readAs("bob")).contains("Plans"));
      assertThat(readAs("cleo")).doesNotContain("Plans");
      assertThat(runTheManualsCommands()).contains("email:ann@example.com");

      local.signal("TERM");
      assertThat(local.awaitExit()).isEqualTo(143);
    }
  }

  @Test
  void aNodeHasNoSuchMode() {
    assertThat(TestCli.run(2, "node", "--config=node.conf", "--dev-users"))
        .contains("Unknown option: '--dev-users'");
  }

  private String runTheManualsCommands() throws Exception {
    String script =
        Manual.blocks("identity-providers", "sh by hand")
            .get(1)
            .replace(":8550", ":" + port)
            .replace(":8551", ":" + (port + 1));
    Process shell = new ProcessBuilder("sh", "-ec", script).redirectErrorStream(true).start();
    return new String(shell.getInputStream().readAllBytes(), UTF_8);
  }

  private Requests.Response createAs(String user) throws Exception {
    String patch = "{\"command\": \"patch\", \"fields\": {\"title\": \"Plans\"}}";
    return Requests.send(
        request(1, NOTE, signIn(user))
            .header("Content-Type", "application/json")
            .POST(BodyPublishers.ofString(patch)));
  }

  private String readAs(String user) throws Exception {
    return Requests.send(request(2, NOTE, signIn(user))).body().toString();
  }

  private String signIn(String user) throws Exception {
    HttpRequest request = request(0, "/token/" + user).POST(BodyPublishers.noBody()).build();
    return Requests.HTTP.send(request, BodyHandlers.ofString()).body();
  }

  private HttpRequest.Builder request(int node, String path, String token) {
    return request(node, path).header("Authorization", "Bearer " + token);
  }

  private HttpRequest.Builder request(int offset, String path) {
    return HttpRequest.newBuilder(LocalLayout.httpUrl(port + offset).resolve(path));
  }
}
