package dev.converge.node;

import static dev.converge.node.lifecycle.ClockedCluster.json;
import static dev.converge.node.testing.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import dev.converge.node.config.DatabaseConfig;
import dev.converge.node.lifecycle.ClockedCluster;
import dev.converge.node.lifecycle.ClockedCluster.Deployment;
import dev.converge.node.lifecycle.TestClock;
import dev.converge.node.testing.NodeFixture;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

/** When a running node reports that it is ready. */
@Tag("integration")
class WhenReadyTest {
  @TempDir Path folder;

  @ParameterizedTest
  @ValueSource(ints = {1, 4})
  void aSuspendedNodeIsReadyOnlyWhileItIsIsolated(int partitions) {
    try (ClockedCluster cluster =
        new ClockedCluster(folder, 3, TestClock.inThePast(), () -> DatabaseConfig.DEFAULT)) {
      // A node that is suspended soon after its join waits a tenth of this time before it returns.
      cluster.settings("converge.replicas.suspend-after = 1h");
      cluster.settings("converge.partitions.count = " + partitions);
      cluster.start(Deployment.BUILT_IN, 0, 1, 2);
      cluster.stop(2);
      cluster.wipe(2);
      cluster.start(Deployment.BUILT_IN, 2);
      Suspensions.awaitConsent(cluster);
      cluster.stop(2);
      cluster.launch(2, Deployment.BUILT_IN);
      ConvergeNode suspended = cluster.node(2);

      awaitSuspended(cluster);
      assertThat(suspended.unavailablePartitions()).isEmpty();

      suspended.faults().cut(Set.of(cluster.name(0), cluster.name(1)));
      await("the isolated node is ready").until(suspended::isReady);
      cluster.write(2, "counter/c", json("{'command':'increment'}")).expect(200);

      suspended.faults().heal();
      awaitSuspended(cluster);
    }
  }

  private static void awaitSuspended(ClockedCluster cluster) {
    await("the cause")
        .untilAsserted(() ->
            assertThat(cluster.get(2, "/health/ready").expect(503).body().path("cause").asText())
                .isEqualTo("suspended"));
  }

  @Test
  void theLogSaysThatANodeIsReadyOnceItIs() throws Exception {
    List<String> log = new CopyOnWriteArrayList<>();
    AppenderBase<ILoggingEvent> appender =
        new AppenderBase<>() {
          @Override
          protected void append(ILoggingEvent event) {
            log.add(event.getFormattedMessage());
          }
        };
    Logger logger = (Logger) LoggerFactory.getLogger(ConvergeNode.class);
    Level level = logger.getLevel();
    logger.setLevel(Level.INFO);
    appender.start();
    logger.addAppender(appender);
    NodeBuilder builder = ConvergeNode.builder(new NodeFixture().config(folder.resolve("data")));
    String ready = "node-1 is ready: HTTP on 127.0.0.1:";
    try {
      ConvergeNode plain = builder.start();
      List<String> atStart = List.copyOf(log);
      plain.stop();
      assertThat(atStart).anyMatch(line -> line.startsWith(ready));
      log.clear();

      CompletableFuture<Void> warmUp = new CompletableFuture<>();
      try (RestartingNode node = builder.readyAfter(warmUp).startRestarting()) {
        assertThat(log).noneMatch(line -> line.contains("is ready"));
        assertThat(log).anyMatch(line -> line.startsWith("node-1 has started"));
        warmUp.complete(null);
        await("the line").until(() -> log.stream().anyMatch(line -> line.startsWith(ready)));
        assertThat(node.node().isReady()).isTrue();
      }
    } finally {
      logger.detachAppender(appender);
      logger.setLevel(level);
    }
  }
}
