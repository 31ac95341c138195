package dev.converge.examples.replicatedcounter;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.examples.Run;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs three nodes in this JVM. */
@Tag("integration")
class ReplicatedCounterTest {
  @Test
  void aResetOnOneSideOfACutKeepsTheAdditionsThatItHadNotSeen() {
    Run run = Run.of(new ReplicatedCounter());

    assertThat(run.lines())
        .containsSubsequence(
            "   Values on the three nodes: [10, 10, 10]",
            "   node-3 resets the counter; local value: 0",
            "   Values on the three nodes: [7, 7, 7]",
            "   node-3:1  Reset[to=0]  preserves 5 added concurrently",
            "   The history is identical on all three nodes.");
    assertThat(run.exit()).isZero();
  }

  @Test
  void onPekkoTheSameHandlersLeaveTheReplicasDifferent() {
    Run run = Run.of(new ReplicatedCounter(), "--stock");

    assertThat(run.lines())
        .containsSubsequence(
            "   Values on the three nodes: [10, 10, 10]",
            "   Values on the three nodes: [15, 15, 2]",
            "   Values on the three nodes: [2, 2, 7]",
            "   node-1  Added[by=10], Added[by=5], Reset[to=0], Added[by=2]",
            "   node-2  Added[by=10], Added[by=5], Reset[to=0], Added[by=2]",
            "   node-3  Added[by=10], Reset[to=0], Added[by=2], Added[by=5]");
    assertThat(run.exit()).isZero();
  }

  @Test
  void bothActorsHaveTheSameHandlers() throws IOException {
    Path sources = Path.of("src/main/java/dev/converge/examples/replicatedcounter");
    String stock = Files.readString(sources.resolve("StockTally.java"));

    assertThat(Files.readString(sources.resolve("Tally.java")))
        .contains(stock.substring(stock.indexOf("public Long emptyState"), stock.lastIndexOf('}')));
    assertThat(stock).doesNotContain("dev.converge.pekko");
  }
}
