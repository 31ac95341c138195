package dev.converge.multinode.postgres;

import static dev.converge.multinode.postgres.Postgres.until;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What docs/postgresql.md does with the old primary after a failover. */
@Tag("integration")
class OldPrimaryTest {
  private static final String LOANS = "converge.documents.loan {}";

  @TempDir Path folder;

  /** Returns the runbook's lines that start with a string. */
  private static List<String> runbook(String start) throws IOException {
    List<String> lines =
        Files.readAllLines(Path.of("../docs/postgresql.md")).stream()
            .map(String::strip)
            .filter(line -> line.startsWith(start))
            .toList();
    assertThat(lines).as(start).isNotEmpty();
    return lines;
  }

  private static void lend(Deployment region, String id) {
    Map<String, ?> patch = Map.of("command", "patch", "fields", Map.of("book", id));
    until(
        id + " is written",
        () -> region.http(1).post("/v1/entities/loan/" + id, patch).status() == 200);
  }

  private void converge(String line) {
    String arguments = line.replace("./converge ", "").replaceAll("\\w+\\.jsonl", folder + "/$0");
    Deployment.Output output = Deployment.converge((Object[]) arguments.split(" "));
    assertThat(output.code()).as(output.text()).isZero();
  }

  @Test
  void theWritesThatOnlyTheOldPrimaryHasAreFoundAndImported() throws IOException {
    try (Postgres primary = Postgres.primary();
        Postgres standby = primary.standby();
        Deployment eu =
            Deployment.region(folder, "eu", 2, primary.url(standby)).settings(LOANS).start(1)) {
      lend(eu, "kept");
      standby.detachFrom(primary);
      lend(eu, "lost");
      primary.crash();
      standby.promote();
      for (String counter : eu.counters("c")) {
        until(
            "writes resume",
            () -> eu.http(1).post(counter, Map.of("command", "increment")).status() == 200);
      }
      lend(eu, "later");

      try (Postgres copy = primary.copy().start();
          Deployment old =
              Deployment.region(folder.resolve("old"), "eu", 2, copy.url()).settings(LOANS)) {
        // However slow this machine is, the copy still lists the region's worker as alive.
        copy.sql("UPDATE converge_workers SET expires = now() + interval '8 seconds'");
        old.start(2);
        for (String line : runbook("./converge export")) {
          converge(
              line.replace("http://127.0.0.1:8559", old.url(2))
                  .replace("http://eu-1:8551", eu.url(1)));
        }
      }
      Programs.run(
          new ProcessBuilder("bash", "-c", runbook("comm ").get(0)).directory(folder.toFile()));
      assertThat(Files.readAllLines(folder.resolve("missing.jsonl")))
          .singleElement()
          .asString()
          .contains("lost");
      converge("import loan missing.jsonl --url " + eu.url(1));

      assertThat(eu.http(1).get("/v1/entities/loan/lost").body().at("/state/fields/book").asText())
          .isEqualTo("lost");
    }
  }

  @Test
  void theNewPrimaryCommitsAloneUntilTheOldOneIsItsStandby() throws IOException {
    try (Postgres primary = Postgres.primary()) {
      primary.sql("ALTER SYSTEM SET wal_log_hints = on");
      primary.stop();
      try (Postgres standby = primary.start().standby()) {
        primary.sql("CREATE TABLE loan (id TEXT)");
        standby.set("synchronous_standby_names", "*");
        standby.detachFrom(primary);
        primary.sql("INSERT INTO loan VALUES ('lost')");
        primary.crash();
        standby.promote();
        runbook("ALTER SYSTEM").forEach(standby::sql);
        runbook("SELECT pg_reload_conf").forEach(standby::sql);
        standby.sql("INSERT INTO loan VALUES ('later')");

        for (String program : List.of("psql ", "pg_rewind ")) {
          primary.shell(
              runbook(program)
                  .get(0)
                  .replace("host=pg-b", "host=127.0.0.1 port=" + standby.port()));
        }
        primary.start();

        until(
            "the old primary follows",
            () -> primary.sql("SELECT id FROM loan").equals(List.of("later")));
      }
    }
  }
}
