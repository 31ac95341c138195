package dev.converge.node.region;

import static dev.converge.node.testing.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.node.json.Json;
import dev.converge.node.testing.Alarms;
import dev.converge.node.testing.Alarms.Arm;
import dev.converge.node.testing.Alarms.Mode;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A region of two workers on two database servers, of which worker 2 can lose the second. */
@Tag("integration")
class RegionAlarmsAndServersTest {
  private static final String ROLE = "second_worker";

  @SuppressWarnings("NullAway.Init")
  private static TestRegion region;

  @BeforeAll
  static void start(@TempDir Path folder) throws Exception {
    region = new TestRegion(folder, "eu", 4).building(node -> node.host(Alarms.TYPE));
    region.databases().add(TestPostgres.newDatabase());
    // Unlike a superuser, this role is subject to a database's connection limit.
    TestPostgres.execute(first(), "CREATE ROLE " + ROLE + " LOGIN IN ROLE postgres");
    region.start(1).settings("converge.database.user = " + ROLE).start(2);
  }

  @AfterAll
  static void stop() {
    region.close();
  }

  private static String first() {
    return region.databases().get(0);
  }

  private static JsonNode status(int worker) throws IOException {
    try (InputStream body = region.http(worker).resolve("/v1/status").toURL().openStream()) {
      return Json.read(body.readAllBytes());
    }
  }

  @Test
  void eachWorkerShowsTheStuckTimersOfTheOthers() {
    String id = region.idAt(2, "stuck-");
    Alarms.run(region.node(1), id, new Arm(System.currentTimeMillis(), Mode.THROWS));
    await("the alarm")
        .untilAsserted(() ->
            assertThat(Alarms.raised(status(1), "timer"))
                .extracting(it -> it.path("id").asText() + " on " + it.path("worker").asText())
                .containsExactly(id + " on eu-2"));

    Alarms.run(region.node(1), id, new Arm(0, Mode.RINGS));
    await("its end").until(() -> Alarms.raised(status(1), "timer").isEmpty());
  }

  @Test
  void aWorkerThatLosesAServerHandsItsPartitionsOverUntilItIsBack() throws Exception {
    String url = region.databases().get(1);
    String name = url.substring(url.lastIndexOf('/') + 1);
    assertThat(region.partitions(2).open()).anyMatch(it -> it.id().number() % 2 == 1);

    TestPostgres.execute(first(), "ALTER DATABASE " + name + " CONNECTION LIMIT 0");
    try {
      TestPostgres.execute(
          first(),
          "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE datname = '%s' AND usename = '%s'"
              .formatted(name, ROLE));
      await("the handover").until(() -> region.partitions(1).open().size() == 4);
      await("the worker stays out").until(() -> !region.node(2).isReady());
    } finally {
      TestPostgres.execute(first(), "ALTER DATABASE " + name + " CONNECTION LIMIT -1");
    }
    region.awaitBalanced();
  }
}
