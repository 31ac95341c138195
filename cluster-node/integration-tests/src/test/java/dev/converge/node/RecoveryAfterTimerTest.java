package dev.converge.node;

import static dev.converge.node.lifecycle.ClockedCluster.json;
import static dev.converge.node.testing.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.node.config.DatabaseConfig;
import dev.converge.node.lifecycle.ClockedCluster;
import dev.converge.node.lifecycle.TestClock;
import dev.converge.node.testing.Alarms;
import dev.converge.node.testing.Alarms.Arm;
import dev.converge.node.testing.Alarms.Mode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A write that cancels a timer in time, at a node that is suspended until the timer has fired. */
@Tag("integration")
class RecoveryAfterTimerTest {
  private static final Duration HOUR = Duration.ofHours(1);

  @Test
  void everyNodeReportsTheConflictUntilItIsDismissed(@TempDir Path folder) {
    TestClock clock = TestClock.inThePast();
    try (var cluster = new ClockedCluster(folder, 3, clock, () -> DatabaseConfig.DEFAULT)) {
      cluster.restartEndedNodes();
      cluster.settings("converge.replicas.suspend-after = 10s");
      cluster.start(Alarms.DEPLOYMENT, 0, 1, 2);
      Suspensions.awaitConsent(cluster);
      long due = clock.wallMillis() + HOUR.toMillis();
      Alarms.run(cluster.node(2), "missed", new Arm(due, Mode.RINGS));
      Alarms.run(cluster.node(2), "in-time", new Arm(due + 100 * HOUR.toMillis(), Mode.RINGS));
      await("the timers").until(() -> Alarms.state(cluster.node(0), "in-time").at() != 0);
      cluster.node(2).faults().cut(Set.of("node-1", "node-2"));
      List.of("missed", "in-time")
          .forEach(id -> Alarms.run(cluster.node(2), id, new Arm(0, Mode.RINGS)));
      await("the suspension")
          .until(() ->
              cluster.node(0).partitions().open().stream()
                  .allMatch(it -> it.replicas().suspended().size() == 1));
      clock.advance(HOUR);
      await("the firing").until(() -> Alarms.state(cluster.node(0), "missed").rings() == 1);
      cluster.node(2).faults().heal();

      await("the other write").until(() -> Alarms.state(cluster.node(0), "in-time").at() == 0);
      awaitConflicts(cluster, 1);
      JsonNode conflict = conflicts(cluster, 1).get(0);
      assertThat(conflict.path("entity").asText()).isEqualTo("missed");
      assertThat(conflict.path("timerFired").asBoolean()).isTrue();
      assertThat(conflict.path("reason").asText()).startsWith("timer-fired").contains("timer/ring");
      String path = "/v1/conflicts/" + conflict.path("id").asText();
      String context = conflict.path("context").asText();
      String side = conflict.at("/sides/0/side").asText();
      cluster.post(1, path, json("{'choose':'%s'}", side), context).expect(422);
      cluster.post(1, path, json("{'choose':'as-it-is'}"), context).expect(200);

      awaitConflicts(cluster, 0);
      assertThat(Alarms.state(cluster.node(2), "missed").rings()).isEqualTo(1);
    }
  }

  private static JsonNode conflicts(ClockedCluster cluster, int node) {
    return cluster.get(node, "/v1/conflicts").expect(200).body().path("conflicts");
  }

  private static void awaitConflicts(ClockedCluster cluster, int count) {
    for (int node : List.of(0, 1, 2)) {
      await(count + " conflicts and alarms at node " + node)
          .ignoreExceptions()
          .untilAsserted(() -> {
            assertThat(conflicts(cluster, node)).hasSize(count);
            assertThat(Alarms.raised(cluster.get(node, "/v1/status").body(), "set-aside"))
                .hasSize(count);
          });
    }
  }
}
