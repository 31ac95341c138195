package dev.converge.node;

import static dev.converge.node.region.RegionCounters.addEverywhere;
import static dev.converge.node.testing.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.node.region.TestRegion;
import dev.converge.node.testing.Requests;
import dev.converge.replica.membership.suspension.Handover;
import java.net.http.HttpRequest;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code converge.replicas.suspend-after} among three regions on PostgreSQL. */
@Tag("integration")
class RegionSuspensionTest {
  private static final int PARTITIONS = 2;
  private static final String SETTINGS =
      "converge { faults.enabled = on, replicas.suspend-after = 10s }";

  @Test
  void two_regions_finalize_without_the_third_which_returns_with_and_without_a_tail(
      @TempDir Path directory) throws Exception {
    try (TestRegion eu = new TestRegion(directory, "eu", PARTITIONS).settings(SETTINGS);
        TestRegion us = new TestRegion(directory, "us", PARTITIONS).settings(SETTINGS);
        TestRegion ap = new TestRegion(directory, "ap", PARTITIONS).settings(SETTINGS)) {
      TestRegion.connect(eu, us, ap);
      TestRegion.found(eu, us, ap);
      addEverywhere(eu, us, ap);
      awaitFinal(3, eu, us, ap);

      ap.stop(1);
      addEverywhere(eu, us);
      awaitFinal(5, eu, us);
      awaitSuspended(eu, "ap");
      // Another worker has only the database to return from.
      ap.launch(2);
      awaitFinal(5, ap);
      awaitSuspended(eu);
      ap.awaitBalanced();
      addEverywhere(ap);
      awaitFinal(6, eu, us, ap);

      us.node(1).faults().cut(Set.of("eu", "ap"));
      addEverywhere(eu, us, ap);
      awaitFinal(8, eu, ap);
      awaitSuspended(eu, "us");
      addEverywhere(us);
      String session = counter(us, 0, "").expect(200).context();
      counter(eu, 0, session).expect(503);
      List<String> before = awaitFeed(eu, 8);

      us.node(1).faults().heal();
      Requests.Response resumed =
          await("the session of the suspended region")
              .until(() -> counter(eu, 0, session), it -> it.status() != 503);
      assertThat(resumed.expect(200).body().at("/state/value").asInt()).isEqualTo(10);
      awaitFinal(10, eu, us, ap);
      awaitSuspended(eu);
      assertThat(us.node(1).partitions().open())
          .as("the partitions have returned in place")
          .hasSize(PARTITIONS)
          .allMatch(it -> !Handover.removedTailsOf(it.database()).isEmpty());

      // A partition that moves must not recover the tail again.
      us.start(2);
      addEverywhere(us);
      awaitFinal(11, eu, us, ap);
      assertThat(awaitFeed(us, 11))
          .startsWith(before.toArray(String[]::new))
          .isEqualTo(awaitFeed(eu, 11))
          .isEqualTo(awaitFeed(ap, 11));
    }
  }

  private static void awaitFinal(int value, TestRegion... regions) {
    for (TestRegion region : regions) {
      await("the final value " + value + " in " + region.name())
          .untilAsserted(() -> {
            for (int partition = 0; partition < PARTITIONS; partition++) {
              JsonNode counter = counter(region, partition, "").expect(200).body();
              assertThat(counter.at("/state/value").asInt()).isEqualTo(value);
              assertThat(counter.path("final").asBoolean()).as("final: %s", counter).isTrue();
            }
          });
    }
  }

  private static void awaitSuspended(TestRegion at, String... names) {
    await("the suspended regions")
        .untilAsserted(() ->
            assertThat(get(at, "/v1/replicas").path("members"))
                .hasSize(3)
                .filteredOn(it -> it.path("suspended").asBoolean())
                .extracting(it -> it.path("replica").asText())
                .containsExactly(names));
  }

  private static List<String> awaitFeed(TestRegion region, int eventsPerPartition) {
    return await("the feed of " + region.name())
        .until(
            () ->
                get(region, "/v1/feed")
                    .path("events")
                    .valueStream()
                    .filter(it -> it.path("hasEffect").asBoolean())
                    .map(it -> it.path("id") + " " + it.path("time"))
                    .toList(),
            events -> events.size() == PARTITIONS * eventsPerPartition);
  }

  private static Requests.Response counter(TestRegion region, int partition, String session) {
    String path = "/v1/entities/counter/" + region.idIn(partition, "c");
    return Requests.send(
        session.isEmpty()
            ? request(region, path)
            : request(region, path + "?read=session&timeout=1s")
                .header("Converge-Context", session));
  }

  private static JsonNode get(TestRegion region, String path) {
    return Requests.send(request(region, path)).body();
  }

  private static HttpRequest.Builder request(TestRegion region, String path) {
    return HttpRequest.newBuilder(region.http().resolve(path));
  }
}
