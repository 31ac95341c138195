package dev.converge.node.sync;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.typesafe.config.ConfigFactory;
import dev.converge.node.ConvergeNode;
import dev.converge.node.config.NodeConfig;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs a hub of the JavaScript client and its terminals against a node. */
@Tag("integration")
@Timeout(value = 20, unit = TimeUnit.MINUTES)
class SiteHubTest {
  private static final int KILLS =
      Integer.getInteger("converge.kills", Boolean.getBoolean("tests.full") ? 20 : 8);

  @Test
  void aSiteLosesNoAcknowledgedWriteThroughOutagesAndKills(@TempDir Path folder) throws Exception {
    assumeTrue(
        Files.isDirectory(Path.of("../../node_modules/ws")),
        "needs Node.js, and 'npm ci' in the root of the repository");
    NodeConfig config = BrowserClientTest.withUsers(folder);
    Path log = folder.resolve("node.js.log");
    ProcessBuilder builder =
        new ProcessBuilder("node", "--test-reporter=spec", "../../edge/js/test/hub-acceptance.js");
    builder.environment().put("CONVERGE_URL", "http://" + config.http());
    builder.environment().put("KILLS", String.valueOf(KILLS));
    builder.environment().put("SEED", System.getProperty("converge.seed", "1"));
    ConvergeNode node = ConvergeNode.start(config, ConfigFactory.empty());
    try {
      Process process = builder.redirectErrorStream(true).redirectOutput(log.toFile()).start();
      try {
        boolean passed = process.waitFor(15, TimeUnit.MINUTES) && process.exitValue() == 0;
        assertThat(passed).as("%s", Files.readString(log)).isTrue();
      } finally {
        process.descendants().forEach(ProcessHandle::destroyForcibly);
        process.destroyForcibly();
      }
    } finally {
      node.stop();
    }
  }
}
