package dev.converge.node.sync;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.typesafe.config.ConfigFactory;
import dev.converge.edge.client.EdgeClient;
import dev.converge.edge.client.EdgeConfig;
import dev.converge.edge.client.EdgeDocument;
import dev.converge.edge.client.crypto.AesGcm;
import dev.converge.edge.client.crypto.Keyring;
import dev.converge.node.ConvergeNode;
import dev.converge.node.config.NodeConfig;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs the JavaScript client as on a phone: on SQLite, without the globals of a browser. */
@Tag("integration")
@Timeout(value = 30, unit = TimeUnit.MINUTES)
class NativeClientTest {
  private static final Duration LIMIT = Duration.ofMinutes(2);
  private static final int KILLS =
      Integer.getInteger("converge.kills", Boolean.getBoolean("tests.full") ? 200 : 8);

  @TempDir private Path folder;

  @BeforeEach
  void assumeNpmPackages() {
    assumeTrue(
        Files.isDirectory(Path.of("../../node_modules/ws")),
        "needs Node.js, and 'npm ci' in the root of the repository");
  }

  @Test
  void aPhoneSurvivesKillsAndRestoresAndSharesSealedDataWithAJavaDevice() throws Exception {
    NodeConfig config = BrowserClientTest.withUsers(folder);
    String gateway = "http://" + config.http();
    ConvergeNode node =
        ConvergeNode.start(config, ConfigFactory.parseString("converge.files.enabled = on"));
    try (EdgeClient java = sealingDevice(gateway)) {
      EdgeDocument patient = java.document("profile", "patient");
      patient.patch(Map.of("chart", "from Java: größer 😀"));
      patient.attach("scans", "a scan from Java".getBytes(UTF_8), "text/plain");
      assertThat(java.sync().join().error()).isNull();
      await().atMost(LIMIT).until(() -> java.uploads().isEmpty());

      run(
          Map.of(
              "CONVERGE_URL",
              gateway,
              "CONVERGE_RUNTIME",
              "phone",
              "SEALED_ID",
              "patient",
              "KILLS",
              String.valueOf(KILLS),
              "SEED",
              System.getProperty("converge.seed", "1")),
          "edge/js/test/native-acceptance.js");

      assertThat(java.sync().join().error()).isNull();
      JsonNode fields = patient.view().value().path("fields");
      assertThat(fields.path("chart").asText()).isEqualTo("from the phone: größer 😀");
      assertThat(patient.file(fields.at("/scans/1")).join())
          .asString(UTF_8)
          .isEqualTo("a scan from the phone");
    } finally {
      node.stop();
    }
  }

  @Test
  @Tag("full")
  void theExpoExampleBundlesAndTheClientPassesItsVectorsAndSimulationInHermes() throws Exception {
    run(Map.of(), "examples/expo/check.js");
  }

  private EdgeClient sealingDevice(String gateway) {
    byte[] key = new byte[32];
    Arrays.fill(key, (byte) 7);
    return EdgeClient.open(
        EdgeConfig.in(folder.resolve("java").toFile())
            .device("java")
            .gateway(gateway)
            .documents("profile")
            .sealed("profile", Keyring.of("one", AesGcm.key(key)), "chart", "scans"));
  }

  private void run(Map<String, String> environment, String script) throws Exception {
    Path log = folder.resolve("node.js.log");
    ProcessBuilder builder =
        new ProcessBuilder(
            "node", "--experimental-websocket", "--test-reporter=spec", "../../" + script);
    builder.environment().putAll(environment);
    Process process = builder.redirectErrorStream(true).redirectOutput(log.toFile()).start();
    try {
      boolean passed = process.waitFor(25, TimeUnit.MINUTES) && process.exitValue() == 0;
      assertThat(passed).as("%s", Files.readString(log)).isTrue();
    } finally {
      process.descendants().forEach(ProcessHandle::destroyForcibly);
      process.destroyForcibly();
    }
  }
}
