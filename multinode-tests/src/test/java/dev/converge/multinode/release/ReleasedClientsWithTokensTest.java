package dev.converge.multinode.release;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.typesafe.config.ConfigFactory;
import dev.converge.edge.client.EdgeClient;
import dev.converge.node.ConvergeNode;
import dev.converge.node.cli.local.FreePorts;
import dev.converge.node.config.ConfigLoader;
import dev.converge.node.security.access.Principal;
import dev.converge.node.security.access.Role;
import dev.converge.node.security.access.Scopes;
import dev.converge.node.security.access.Token;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The released device clients at a current node, while their tokens are rotated and widened. */
@Tag("integration")
class ReleasedClientsWithTokensTest {
  private static final int PORT = FreePorts.row(2, new Random());
  private static final String URL = "http://127.0.0.1:" + PORT;

  @TempDir static Path home;
  private static ConvergeNode node;

  @TempDir Path folder;

  @BeforeAll
  static void start() throws Exception {
    Files.write(
        home.resolve("tokens"),
        List.of(
            token("van", "profile:b/"), token("van-2", "profile:b/"), token("wide", "profile")));
    String settings =
        """
        converge {
          node { name = node-1, data-dir = "%s/node" }
          http { port = %s, origins = ["%s"] }
          remote.port = %s
          documents.profile.resolver = field-merge
          security.tokens-file = "%1$s/tokens"
        }
        """
            .formatted(home, PORT, BrowserRelease.ORIGIN, PORT + 1);
    Path file = Files.writeString(home.resolve("node.conf"), settings);
    node =
        ConvergeNode.builder(ConfigLoader.load(file))
            .settings(ConfigFactory.parseString("pekko.fail-mixed-versions = off"))
            .start();
    try (EdgeClient desk =
        EdgeClient.open(DeviceTour.config(URL, home, "desk").credential("token-of-wide"))) {
      desk.document("profile", "c/1").patch(Map.of("n", 1)).verdict().join();
    }
  }

  private static String token(String name, String scope) {
    Scopes scopes = new Scopes(List.of(), List.of(scope));
    return Token.of(new Principal(name, Role.WRITE, scopes, Optional.empty()), "token-of-" + name)
        .line();
  }

  @AfterAll
  static void stop() {
    node.stop();
  }

  @Test
  void theJavaClientKeepsSyncing() throws Exception {
    assertThat(Release.LATEST.run(folder, TokenTour.class, URL, folder.toString()))
        .contains("/" + Release.LATEST + "/lib/converge-edge-client");
  }

  @Test
  void theJavaScriptClientKeepsSyncing() throws Exception {
    assumeTrue(BrowserRelease.isAvailable(), "needs Chromium, Node.js and 'npm ci'");
    run("tar", "-xzf", Release.LATEST.client().toString(), "-C", folder.toString());
    run("node", "../edge/js/test/released-tokens.js", URL, folder.toString(), "rotate widen");
  }

  private void run(String... command) throws Exception {
    Path log = folder.resolve("process.log");
    Process process =
        new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile()).start();
    try {
      boolean passed = process.waitFor(3, TimeUnit.MINUTES) && process.exitValue() == 0;
      assertThat(passed).as("%s", Files.readString(log)).isTrue();
    } finally {
      process.descendants().forEach(ProcessHandle::destroyForcibly);
      process.destroyForcibly();
    }
  }
}
