package dev.converge.multinode.suite;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.multinode.MultiNode;
import dev.converge.multinode.MultiNodeTest;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryType;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The readiness of a process whose heap is full of live data. */
@Tag("integration")
@MultiNodeTest(nodes = "node-1", node = ConvergeTestNode.class, jvmFlags = "-Xmx256m")
class FullHeapTest extends Scenario {
  /** Filled in the node's process. */
  private static final List<byte[]> BALLAST = new ArrayList<>();

  FullHeapTest(MultiNode group) {
    super(group);
  }

  private static void fillOldGeneration() {
    MemoryPoolMXBean old =
        ManagementFactory.getMemoryPoolMXBeans().stream()
            .filter(pool -> pool.getType() == MemoryType.HEAP && pool.isUsageThresholdSupported())
            .findFirst()
            .orElseThrow();
    System.gc();
    long missing = old.getUsage().getMax() * 90 / 100 - old.getUsage().getUsed();
    for (long bytes = 0; bytes < missing; bytes += 16_384) {
      BALLAST.add(new byte[16_384]);
    }
    System.gc();
  }

  @Test
  void itIsNotReadyWhileTheStoreCannotGrow() {
    JsonHttp http = cluster.node(1).http();
    Map<String, String> newKey = Map.of("type", "gcounter", "op", "increment");
    nodes.await("ready", () -> http.get("/health/ready").status() == 200);

    group.runOn("node-1", node -> fillOldGeneration());
    nodes.await(
        "not ready",
        () -> http.get("/health/ready").body().path("cause").asText().equals("memory-exhausted"));
    assertThat(http.post("/v1/data/k", newKey).status()).isEqualTo(507);
    assertThat(http.get("/v1/status").body().findValuesAsText("kind")).contains("memory-exhausted");

    group.runOn("node-1", node -> BALLAST.clear());
    nodes.await("ready again", () -> http.get("/health/ready").status() == 200);
    http.post("/v1/data/k", newKey).expectSuccess();
    assertThat(nodes.count(1, "c", 1)).isEqualTo(1);
  }
}
