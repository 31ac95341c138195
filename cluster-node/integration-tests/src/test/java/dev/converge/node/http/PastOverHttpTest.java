package dev.converge.node.http;

import static dev.converge.node.lifecycle.ClockedCluster.json;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.node.config.DatabaseConfig;
import dev.converge.node.lifecycle.ClockedCluster;
import dev.converge.node.lifecycle.ClockedCluster.Deployment;
import dev.converge.node.lifecycle.TestClock;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The past of a type whose events commute, which nodes apply in the order of their arrival. */
@Tag("integration")
class PastOverHttpTest {
  private static final String COUNTER = "/v1/entities/counter/c";

  private static Instant timeOf(JsonNode event) {
    return Instant.ofEpochMilli(Long.parseLong(event.path("time").asText().split("\\D")[0]));
  }

  @Test
  void eachNodeHasTheSumOfTheEventsUpToATimeUntilThatIsCompacted(@TempDir Path folder) {
    Random random = new Random(Long.getLong("converge.seed", 1));
    try (ClockedCluster cluster =
        new ClockedCluster(folder, 2, TestClock.inThePast(), () -> DatabaseConfig.DEFAULT)) {
      cluster.start(Deployment.BUILT_IN, 0, 1);
      cluster.node(0).faults().cut(Set.of(cluster.name(1)));
      cluster.node(1).faults().cut(Set.of(cluster.name(0)));
      // Each power of two shows whether its event is included.
      for (int i = 0; i < 30; i++) {
        cluster
            .write(random.nextInt(2), "counter/c", json("{'command':'increment','by':%s}", 1 << i))
            .expect(200);
      }
      cluster.running().forEach(node -> cluster.node(node).faults().heal());
      cluster.settle();
      JsonNode events =
          cluster.get(0, COUNTER + "/history?states=true").expect(200).body().path("events");
      assertThat(events).hasSize(30);

      long sum = 0;
      for (JsonNode event : events) {
        sum += event.at("/event/by").asLong();
        assertThat(event.at("/state/value").asLong()).isEqualTo(sum).isPositive();
        String dot = event.at("/dot/replica").asText() + ":" + event.at("/dot/seq").asText();
        long upToItsTime =
            events
                .valueStream()
                .filter(it -> !timeOf(it).isAfter(timeOf(event)))
                .mapToLong(it -> it.at("/event/by").asLong())
                .sum();
        for (int node : cluster.running()) {
          assertThat(value(cluster, node, "after=" + dot)).isEqualTo(sum);
          assertThat(value(cluster, node, "at=" + timeOf(event))).isEqualTo(upToItsTime);
        }
      }

      for (int half = 0; half < 2; half++) {
        cluster.writeAll(0, "counter/c", Collections.nCopies(600, json("{'command':'increment'}")));
      }
      cluster.pass(Duration.ofDays(40));
      cluster.awaitCompaction("counter/c");
      cluster.stop(0);
      cluster.start(Deployment.BUILT_IN, 0);
      JsonNode problem =
          cluster.get(0, COUNTER + "/past?at=" + timeOf(events.get(3))).expect(410).body();
      assertThat(problem.path("type").asText()).isEqualTo("/problems/compacted");
      assertThat(value(cluster, 0, "at=2100-01-01T00:00:00Z")).isEqualTo(sum + 1_200);
    }
  }

  private static long value(ClockedCluster cluster, int node, String query) {
    return cluster
        .get(node, COUNTER + "/past?" + query)
        .expect(200)
        .body()
        .at("/state/value")
        .asLong();
  }
}
