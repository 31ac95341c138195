package dev.converge.node.cli;

import static dev.converge.node.testing.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.converge.node.json.Json;
import dev.converge.node.metrics.Promtool;
import dev.converge.node.region.TestRegion;
import dev.converge.node.testing.NodeFixture;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The alarms whose cause needs a node in a process of its own. */
@Tag("integration")
class AlarmsProcessTest {
  @TempDir private Path folder;

  private Process launch(String heap, Path config) throws IOException {
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    ProcessBuilder builder =
        new ProcessBuilder(
            java,
            "-XX:TieredStopAtLevel=1",
            "-XX:+UseG1GC",
            heap,
            Main.class.getName(),
            "node",
            "--config",
            config.toString());
    builder.environment().put("CLASSPATH", System.getProperty("java.class.path"));
    return builder.redirectErrorStream(true).redirectOutput(folder.resolve("log").toFile()).start();
  }

  @Test
  void aWorkerIsKilled() throws Exception {
    try (TestRegion region = new TestRegion(folder, "eu", 2)) {
      region.settings("pekko.cluster.failure-detector.acceptable-heartbeat-pause = 5s").start(1);
      Process second = launch("-Xmx256m", region.configFile(2));
      try {
        await("the second worker has a partition")
            .until(() -> region.node(1).hostedPartitions().size() == 1);
      } finally {
        second.destroyForcibly().waitFor();
      }
      await("the alarm with the worker's name")
          .until(() -> workersInAlarms(region.http(1)), List.of("eu-2")::equals);
      Promtool.awaitAlerts(folder, region.http(1), "worker-unreachable");
    }
  }

  private static List<String> workersInAlarms(URI worker) throws IOException {
    try (InputStream status = worker.resolve("/v1/status").toURL().openStream()) {
      return new ObjectMapper().readTree(status).path("alarms").findValuesAsText("worker");
    }
  }

  @Test
  void theStoreFillsTheHeap() throws Exception {
    NodeFixture client = new NodeFixture();
    client.config(folder.resolve("data"));
    Process node = launch("-Xmx96m", folder.resolve("data.conf"));
    try {
      await("the node")
          .ignoreExceptions()
          .untilAsserted(() -> client.get("/health/ready").expect(200));
      JsonNode value =
          Json.object()
              .put("type", "lwwregister")
              .put("op", "set")
              .put("value", "x".repeat(50_000));
      int key = 0;
      while (client.post("/v1/data/k" + key++, value).status() != 507) {
        assertThat(key).isLessThan(10_000);
      }
      Promtool.awaitAlerts(folder, URI.create(client.url()), "store-large", "memory-exhausted");
    } finally {
      node.destroyForcibly().waitFor();
    }
  }
}
