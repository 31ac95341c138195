package dev.converge.multinode.postgres;

import static dev.converge.multinode.postgres.Postgres.until;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import dev.converge.edge.client.EdgeClient;
import dev.converge.edge.client.EdgeConfig;
import dev.converge.multinode.postgres.Deployment.Output;
import dev.converge.multinode.suite.JsonHttp;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Servers that come back with fewer commits, and the commands of docs/postgresql.md. */
@Tag("integration")
class RecoveryRunbookTest {
  private static final String RUNBOOK = "../docs/postgresql.md";
  private static final String LOST = "acknowledged commits, detected at";

  @TempDir Path folder;

  /** Increments a counter in each partition once, and returns the session tokens. */
  private static List<String> increment(Deployment region, String prefix, String level) {
    List<String> tokens = new ArrayList<>();
    for (String counter : region.counters(prefix)) {
      JsonHttp http =
          region
              .http(1)
              .with("Content-Type", "application/json")
              .with("Idempotency-Key", UUID.randomUUID().toString());
      until(
          counter + " is written",
          () -> {
            HttpResponse<String> response =
                http.exchange("POST", counter + "?write=" + level, "{\"command\":\"increment\"}");
            return response.statusCode() == 200
                && tokens.add(response.headers().firstValue("Converge-Context").orElseThrow());
          });
    }
    return tokens;
  }

  private static void awaitValue(Deployment region, String prefix, int value) {
    for (String counter : region.counters(prefix)) {
      until(
          counter + " is " + value,
          () ->
              region.http(1).get(counter).expectSuccess().body().at("/state/value").asInt()
                  == value);
    }
  }

  /** Asserts the first response to each session's read that is not a 503. */
  private static void assertSessions(Deployment region, List<String> tokens, int status) {
    for (int i = 0; i < tokens.size(); i++) {
      JsonHttp session = region.http(1).with("Converge-Context", tokens.get(i));
      String read = region.counters("c").get(i) + "?read=session&timeout=1s";
      List<JsonHttp.Answer> answers = new ArrayList<>();
      until(
          read,
          () -> answers.add(session.get(read)) && answers.get(answers.size() - 1).status() != 503);
      assertThat(answers)
          .last()
          .satisfies(it -> assertThat(it.status()).as("%s", it).isEqualTo(status));
    }
  }

  private static void awaitPhase(Deployment region, String phase) {
    until(
        "all partitions are " + phase,
        () -> {
          var replicas = region.http(1).get("/v1/replicas").expectSuccess().body();
          List<String> phases = replicas.findValuesAsText("phase");
          int partitions = region.counters("c").size();
          return phases.size() >= partitions + (partitions > 1 ? 1 : 0)
              && phases.stream().allMatch(phase::equals);
        });
  }

  private static void assertServesNoEntities(Deployment region) {
    Stream.concat(
            region.counters("c").stream().map(it -> it + "?timeout=300ms"),
            Stream.of("/v1/entities/counter", "/v1/feed"))
        .forEach(path -> assertThat(region.http(1).get(path).status()).as(path).isEqualTo(503));
  }

  private static void assertReported(Deployment region, String how) {
    until("the loss is reported", () -> status(region).contains(how + " " + LOST));
    until("the alarm is raised", () -> status(region).contains(" lost-commits: "));
    until(
        "the metric has the time",
        () ->
            region
                .http(1)
                .exchange("GET", "/metrics", "")
                .body()
                .lines()
                .anyMatch(it -> it.matches("converge_lost_commits_timestamp_seconds [1-9].*")));
  }

  private static String status(Deployment region) throws IOException {
    return operate(region, "status").text();
  }

  /** Runs a command that the runbook must contain. */
  private static Output operate(Deployment region, String command, Object... more)
      throws IOException {
    assertThat(Files.readString(Path.of(RUNBOOK))).contains("./converge " + command);
    return Deployment.converge(
        Stream.of(command.split(" "), more, new Object[] {"--url", region.url(1)})
            .flatMap(Stream::of)
            .toArray());
  }

  /** Leaves only the database's own evidence, as when the directories are restored with it. */
  private void deleteWitnesses(String name) throws IOException {
    try (Stream<Path> files = Files.walk(folder.resolve(name))) {
      assertThat(files.filter(it -> it.endsWith("commits")).toList())
          .isNotEmpty()
          .allSatisfy(Programs::delete);
    }
  }

  private static void print(String what, long since) {
    System.out.printf(
        Locale.ROOT, "Writes resumed %.1f s after %s%n", (System.nanoTime() - since) / 1e9, what);
  }

  @Test
  void aLoneRegionReportsEachLossAndRefusesTheSessionsThatDependedOnIt() throws IOException {
    try (Postgres primary = Postgres.primary();
        Postgres standby = primary.standby();
        Deployment eu = Deployment.region(folder, "eu", 2, primary.url(standby)).start(1)) {
      List<String> kept = increment(eu, "c", "local");
      assertThat(status(eu)).doesNotContain(LOST);
      standby.detachFrom(primary);
      List<String> lost = increment(eu, "c", "local");

      primary.crash();
      standby.promote();
      long promoted = System.nanoTime();
      increment(eu, "other", "local");
      print("the promotion of a lagging standby, with one region", promoted);
      increment(eu, "other", "local");

      assertSessions(eu, lost, 410);
      assertSessions(eu, kept, 200);
      awaitValue(eu, "c", 1);
      assertReported(eu, "has lost");

      // A disk snapshot keeps the timeline, and no running worker remembers the commits.
      eu.stop(1);
      try (Postgres snapshot = standby.copy()) {
        List<String> afterSnapshot = increment(eu.start(1), "c", "local");
        assertSessions(eu, lost, 410);
        assertReported(eu, "has lost");
        eu.stop(1);
        standby.stop();
        snapshot.takeAddressOf(standby);
        increment(eu.start(1), "other", "local");

        assertSessions(eu, afterSnapshot, 410);
        awaitValue(eu, "c", 1);
        eu.stop(1);
      }
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aSnapshotThatLacksOnlyWritesToTheStoreIsReported(boolean isRegion) throws Exception {
    Map<String, String> increment = Map.of("type", "pncounter", "op", "increment");
    try (Postgres primary = Postgres.primary();
        Deployment eu =
            isRegion
                ? Deployment.region(folder, "eu", 1, primary.url())
                : Deployment.node(folder, "eu", primary.url())) {
      eu.start(1).http(1).post("/v1/data/stock", increment).expectSuccess();
      eu.stop(1);
      eu.start(1).http(1).post("/v1/data/stock", increment).expectSuccess();
      try (Postgres snapshot = primary.copy()) {
        eu.http(1).post("/v1/data/stock", increment).expectSuccess();
        assertThat(status(eu)).doesNotContain(LOST);
        eu.stop(1);
        primary.stop();
        snapshot.takeAddressOf(primary);
        eu.launch(1);

        assertReported(eu, "has lost");
        eu.stop(1);
      }
    }
  }

  @Test
  void aDeviceSendsTheWritesAgainThatItsNodeHasLost() throws Exception {
    try (Postgres primary = Postgres.primary();
        Postgres standby = primary.standby();
        Deployment node = Deployment.node(folder, "eu", primary.url(standby)).start(1);
        EdgeClient van =
            EdgeClient.open(
                EdgeConfig.in(folder.resolve("van").toFile()).device("van").gateway(node.url(1)))) {
      JsonNode increment = JsonNodeFactory.instance.objectNode().put("command", "increment");
      van.entity("counter", "c0").write(increment);
      awaitValue(node, "c", 1);
      standby.detachFrom(primary);
      van.entity("counter", "c0").write(increment);
      awaitValue(node, "c", 2);
      until("the writes are safe", () -> van.queue().unsent().isEmpty());

      primary.crash();
      standby.promote();
      assertReported(node, "has lost");
      van.entity("counter", "c0").write(increment);

      awaitValue(node, "c", 3);
    }
  }

  @Test
  void ofTwoRegionsTheOtherRestoresTheMajorityWrites() throws IOException {
    try (Postgres primary = Postgres.primary();
        Postgres standby = primary.standby();
        Postgres other = Postgres.primary();
        Deployment eu = Deployment.region(folder, "eu", 2, primary.url(standby));
        Deployment us = Deployment.region(folder, "us", 2, other.url())) {
      Deployment.found(eu, us);
      increment(eu, "c", "majority");
      standby.detachFrom(primary);
      List<String> replicated = increment(eu, "c", "majority");

      primary.crash();
      standby.promote();
      long promoted = System.nanoTime();
      increment(eu, "other", "majority");
      print("the promotion of a lagging standby, with two regions", promoted);

      assertSessions(eu, replicated, 200);
      awaitValue(eu, "c", 2);
      assertReported(eu, "has lost");
      until("us knows", () -> status(us).contains("the database of eu has lost"));
    }
  }

  @Test
  void aRegionThatFailsOverWhileTheOtherIsDownResumesWhenTheOperatorAcceptsTheLoss()
      throws Exception {
    try (Postgres primary = Postgres.primary();
        Postgres standby = primary.standby();
        Postgres other = Postgres.primary();
        Deployment eu = Deployment.region(folder, "eu", 2, primary.url(standby));
        Deployment us = Deployment.region(folder, "us", 2, other.url())) {
      Deployment.found(eu, us);
      increment(us, "c", "majority");
      increment(eu, "c", "majority");
      us.stop(1);
      standby.detachFrom(primary);
      List<String> lost = increment(eu, "c", "local");

      primary.crash();
      standby.promote();
      awaitPhase(eu, "checking");
      assertThat(eu.http(1).get("/v1/data/any").status()).isEqualTo(503);
      assertServesNoEntities(eu);
      assertThat(operate(eu, "rejoin").text()).contains("no other member is reachable", "--force");
      assertThat(
              operate(eu, "backup --possibly-incomplete --out", folder.resolve("eu.backup")).code())
          .isZero();
      Output retired = operate(eu, "retire us --force");

      assertThat(retired.code()).as(retired.text()).isZero();
      increment(eu, "other", "local");
      awaitValue(eu, "c", 2);
      assertSessions(eu, lost, 410);
      assertReported(eu, "has lost");

      us.launch(1);
      awaitValue(us, "other", 1);
      increment(us, "c", "majority");
      awaitValue(eu, "c", 3);
      assertSessions(us, lost, 410);
    }
  }

  @Test
  void aRegionThatMustJoinAgainServesNothingUntilItHasItsData() throws Exception {
    try (Postgres primary = Postgres.primary();
        Postgres other = Postgres.primary();
        Deployment eu = Deployment.region(folder, "eu", 2, primary.url());
        Deployment us = Deployment.region(folder, "us", 2, other.url())) {
      Deployment.found(eu, us);
      increment(eu, "c", "majority");
      try (Postgres snapshot = primary.copy()) {
        increment(eu, "c", "majority");
        us.stop(1);
        eu.stop(1);
        primary.stop();
        snapshot.takeAddressOf(primary);
        deleteWitnesses("eu");
        increment(eu.start(1), "c", "local");

        us.start(1);
        awaitPhase(eu, "checking");
        assertServesNoEntities(eu);
        assertThat(operate(eu, "retire us").text()).contains("its journal is outdated");
        Output retired = operate(us, "retire eu --force");

        assertThat(retired.code()).as(retired.text()).isZero();
        awaitValue(eu, "c", 3);
        assertReported(eu, "has lost");
        eu.stop(1);
      }
    }
  }

  @Test
  void aPromotedCopyOfAStoppedNodeIsCheckedAlsoWithoutAccessToTheLogPosition() throws Exception {
    try (Postgres primary = Postgres.primary();
        Postgres standby = primary.standby();
        Postgres other = Postgres.primary();
        Deployment eu = Deployment.node(folder, "eu", primary.url(standby));
        Deployment us = Deployment.node(folder, "us", other.url())) {
      primary.sql("REVOKE EXECUTE ON FUNCTION pg_current_wal_lsn() FROM PUBLIC");
      Deployment.found(eu, us);
      increment(eu, "c", "majority");
      eu.stop(1);
      standby.detachFrom(primary);
      increment(eu.start(1), "c", "majority");
      us.stop(1);
      eu.stop(1);

      primary.stop();
      standby.promote();
      deleteWitnesses("eu");
      eu.launch(1);

      awaitPhase(eu, "checking");
      assertServesNoEntities(eu);
      us.start(1);
      increment(eu, "c", "majority");
      awaitValue(eu, "c", 3);
      assertReported(eu, "has lost");
    }
  }

  @Test
  void aNodeThatCrashesWithItsPrimaryResumesOnTheSynchronousStandbyWithoutLoss() throws Exception {
    try (Postgres primary = Postgres.primary();
        Postgres standby = primary.standby();
        Postgres other = Postgres.primary();
        Deployment eu = Deployment.node(folder, "eu", primary.url(standby));
        Deployment us = Deployment.node(folder, "us", other.url())) {
      primary.setSynchronous(true);
      Deployment.found(eu, us);
      increment(us, "c", "majority");
      us.stop(1);
      List<String> tokens = increment(eu, "c", "local");

      primary.crash();
      eu.stop(1); // it cannot record a clean shutdown
      standby.promote();
      eu.launch(1);
      awaitPhase(eu, "checking");
      Output retired = operate(eu, "retire us --force");

      assertThat(retired.code()).as(retired.text()).isZero();
      increment(eu, "c", "local");
      assertSessions(eu, tokens, 200);
      awaitValue(eu, "c", 3);
      assertReported(eu, "may have lost");
    }
  }
}
