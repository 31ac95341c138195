package dev.converge.node.sync;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.typesafe.config.ConfigFactory;
import dev.converge.node.ConvergeNode;
import dev.converge.node.config.NodeConfig;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs the JavaScript client's tests of attachments against a node. */
@Tag("integration")
@Timeout(value = 10, unit = TimeUnit.MINUTES)
class AttachmentsOnDevicesTest {
  static List<String> runtimes() {
    return Boolean.getBoolean("tests.full") ? List.of("memory", "sqlite") : List.of("memory");
  }

  @ParameterizedTest
  @MethodSource("runtimes")
  void theClientPassesTheAcceptanceSuiteForFiles(String runtime, @TempDir Path folder)
      throws Exception {
    assumeTrue(
        Files.isDirectory(Path.of("../../node_modules")),
        "needs Node.js, and 'npm ci' in the root of the repository");
    NodeConfig config = BrowserClientTest.withUsers(folder);
    ConvergeNode node =
        ConvergeNode.start(
            config,
            ConfigFactory.parseString(
                "converge.files { enabled = on, entity-quota = 1 MiB, max-size = 2 MiB }"));
    try {
      Path log = folder.resolve("node.js.log");
      ProcessBuilder builder =
          new ProcessBuilder(
              "node",
              "--experimental-websocket",
              "--test-reporter=spec",
              "../../edge/js/test/files-acceptance.js");
      builder.environment().put("CONVERGE_URL", "http://" + config.http());
      builder.environment().put("CONVERGE_RUNTIME", runtime);
      Process process = builder.redirectErrorStream(true).redirectOutput(log.toFile()).start();
      try {
        boolean passed = process.waitFor(8, TimeUnit.MINUTES) && process.exitValue() == 0;
        assertThat(passed).as("%s", Files.readString(log)).isTrue();
      } finally {
        process.destroyForcibly();
      }
    } finally {
      node.stop();
    }
  }
}
