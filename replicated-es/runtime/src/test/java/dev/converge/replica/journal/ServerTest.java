package dev.converge.replica.journal;

import static dev.converge.replica.journal.Samples.await;
import static dev.converge.replica.journal.Samples.own;
import static dev.converge.replica.journal.Samples.submit;
import static dev.converge.replica.journal.Samples.write;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zonky.test.db.postgres.embedded.EmbeddedPostgres;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a PostgreSQL server, and what is in it, may be like. */
@Tag("integration")
class ServerTest {
  @TempDir Path folder;

  @Test
  void ofSeveralHostsTheOneIsUsedThatTakesWrites() throws IOException {
    TestDatabase writable = TestDatabase.create(TestDatabase.Kind.POSTGRESQL, folder);
    String rest = writable.address().url().substring("jdbc:postgresql://".length());
    try (EmbeddedPostgres standby =
        EmbeddedPostgres.builder().setServerConfig("default_transaction_read_only", "on").start()) {
      String url = "jdbc:postgresql://localhost:" + standby.getPort() + "," + rest;
      DatabaseAddress address = DatabaseAddress.postgresql(url, "postgres", "");
      try (JournalDatabase database =
          JournalDatabase.open(address, "the test's database", "node-1", () -> 1L)) {
        await(submit(database, write("a", own(1, 10))));
      }
    }
  }

  @Test
  void whatTheUrlSaysOfTheKindOfServerCounts() {
    String url = "jdbc:postgresql://a,b/name";
    assertThat(DatabaseAddress.postgresql(url, "u", "").url()).contains("targetServerType=primary");
    assertThat(DatabaseAddress.postgresql(url + "?targetServerType=any", "u", "").url())
        .doesNotContain("primary");
  }

  @Test
  void aSchemaIsMadeHoweverLongTheServerIsSilentMeanwhile() throws Exception {
    TestDatabase place = TestDatabase.create(TestDatabase.Kind.POSTGRESQL, folder);
    place.run(
        "CREATE FUNCTION slowly() RETURNS event_trigger LANGUAGE plpgsql AS"
            + " 'BEGIN PERFORM pg_sleep(4.5); END'");
    place.run(
        "CREATE EVENT TRIGGER slow ON ddl_command_start WHEN TAG IN ('CREATE INDEX') EXECUTE"
            + " FUNCTION slowly()");
    // The driver would give up after 4 s. The server ends a transaction that is idle for 2 s.
    DatabaseAddress impatient = place.address().withPatience(Duration.ofMillis(2_600));
    try (JournalDatabase database =
        JournalDatabase.open(impatient, "the test's database", "node-1", () -> 1L)) {
      assertThat(database.held().entries()).isEmpty();
    } finally {
      place.run("DROP EVENT TRIGGER slow");
    }
  }

  @Test
  void tablesOfAnotherProgramAreLeftAlone() throws Exception {
    TestDatabase place = TestDatabase.create(TestDatabase.Kind.POSTGRESQL, folder);
    place.run("CREATE TABLE snapshot (persistence_id VARCHAR(255) PRIMARY KEY)");
    assertThatThrownBy(place::open)
        .isInstanceOf(JournalException.class)
        .hasMessageContaining("a table 'snapshot' of another program")
        .hasMessageContaining("currentSchema");
    place.run("SELECT persistence_id FROM snapshot");
  }
}
