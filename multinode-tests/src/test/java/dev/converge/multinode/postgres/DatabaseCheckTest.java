package dev.converge.multinode.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.converge.multinode.postgres.Deployment.Output;
import dev.converge.node.cli.local.FreePorts;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** The check of the database at startup and in {@code config --check}. */
@Tag("integration")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SuppressWarnings("NullAway.Init")
class DatabaseCheckTest {
  @TempDir Path directory;
  private Postgres server;

  @BeforeAll
  void startServer() {
    server = Postgres.primary();
  }

  @AfterAll
  void stopServer() {
    if (server != null) {
      server.close();
    }
  }

  /** Creates a database that belongs to the superuser, like its schema {@code public}. */
  private String foreignDatabase(String name) {
    server.sql("CREATE DATABASE " + name);
    return server.url().replaceFirst("converge$", name);
  }

  private String ownSchema(String name) {
    server.sql("CREATE SCHEMA " + name + " AUTHORIZATION converge");
    return server.url() + "?currentSchema=" + name;
  }

  private static String check(int code, Deployment deployment) {
    Output output = Deployment.converge("config", "--check", deployment.configFile(1));
    assertThat(output.code()).as(output.text()).isEqualTo(code);
    assertThat(output.text()).doesNotContain(Postgres.PASSWORD);
    return output.text();
  }

  @Test
  void aSuitableServerHasNoFindingsAndIsNotChanged() {
    Deployment region = Deployment.region(directory, "eu", 4, ownSchema("suitable"));
    String state = "SELECT txid_snapshot_xmax(txid_current_snapshot())";
    server.set("autovacuum", "off");
    server.set("fsync", "on");
    try {
      List<String> before = server.sql(state);

      assertThat(check(0, region))
          .contains(" is valid: ", "The database was checked.")
          .doesNotContain("Warning");

      assertThat(server.sql(state)).as("the next transaction id").isEqualTo(before);
    } finally {
      server.set("fsync", "off");
    }
  }

  @Test
  void missingPrivilegesOnAnyServerStopTheFirstStartAndNameTheGrants() {
    String second = foreignDatabase("second");
    Deployment region = Deployment.region(directory, "eu", 4, ownSchema("first"), second);
    String[] remedies = {
      second + ": the user converge cannot create tables",
      "GRANT CREATE ON SCHEMA \"public\" TO converge",
      "GRANT CREATE ON DATABASE second TO converge"
    };

    assertThat(check(1, region)).contains(remedies);
    assertThatThrownBy(() -> region.launch(1)).hasMessageContainingAll(remedies);

    assertThat(server.count("pg_tables WHERE schemaname = 'first'")).isZero();
    assertThat(check(1, Deployment.node(directory, "a", server.url() + "?currentSchema=absent")))
        .contains("CREATE SCHEMA \"absent\" AUTHORIZATION converge");
  }

  @Test
  void aNodeThatWorksWithFewPrivilegesStillStarts() {
    String url = ownSchema("modest");
    server.sql("REVOKE CREATE ON DATABASE converge FROM converge");
    try (Deployment node = Deployment.node(directory, "a", url)) {
      assertThat(check(0, node)).containsPattern("Warning: .*GRANT CREATE ON DATABASE converge TO");
      assertThat(check(1, Deployment.region(directory, "eu", 1, url))).contains("the first start");

      node.start(1).stop(1);

      server.sql("ALTER TABLE modest.event_log OWNER TO postgres");
      assertThat(check(0, node)).contains("cannot write the tables in modest");
    } finally {
      server.sql("GRANT CREATE ON DATABASE converge TO converge");
    }
  }

  @Test
  void riskySettingsAreWarningsWithRemedies() {
    Deployment node = Deployment.node(directory, "a", ownSchema("risky"));
    String functions =
        "FUNCTION pg_control_system(), pg_current_wal_lsn(), pg_walfile_name(pg_lsn)";
    server.sql("REVOKE EXECUTE ON " + functions + ", pg_control_checkpoint() FROM PUBLIC");
    server.sql("ALTER ROLE converge CONNECTION LIMIT 10");
    server.sql("ALTER ROLE converge SET synchronous_commit = local");
    server.set("full_page_writes", "off");
    server.set("synchronous_standby_names", "absent");
    try {
      assertThat(check(0, node))
          .contains(
              "is valid, with warnings",
              "set fsync = on",
              "set full_page_writes = on",
              "ALTER ROLE converge SET synchronous_commit = on",
              "the CONNECTION LIMIT of the user is 10",
              "GRANT EXECUTE ON " + functions + " TO converge");
    } finally {
      server.set("synchronous_standby_names", "");
      server.set("full_page_writes", "on");
      server.sql("ALTER ROLE converge RESET synchronous_commit");
      server.sql("ALTER ROLE converge CONNECTION LIMIT -1");
      server.sql("GRANT EXECUTE ON " + functions + " TO converge");
    }
    assertThat(check(0, node)).doesNotContain("timeline", "CONNECTION LIMIT");
  }

  @Test
  void aStandbyIsRefused() {
    try (Postgres standby = server.standby()) {
      Deployment node = Deployment.node(directory, "a", standby.url());

      assertThat(check(1, node)).contains("read-only, probably a standby; promote it");
      assertThatThrownBy(() -> node.launch(1)).hasMessageContaining("promote it");
      assertThat(Deployment.converge("config", "--check", node.configFile(1), "--offline"))
          .satisfies(it -> assertThat(it.code()).isZero())
          .satisfies(it -> assertThat(it.text()).contains("The database was not checked."));
      assertThat(check(0, node.databases(standby.url(server)))).doesNotContain("read-only");
    }
  }

  @Test
  void aServerThatCannotBeUsedIsReportedAsNotCheckedAndKeepsTheExitCode() {
    String closed = "jdbc:postgresql://127.0.0.1:" + FreePorts.row(1, new Random()) + "/converge";

    assertThat(check(0, Deployment.region(directory, "eu", 4, closed)))
        .contains(closed + " was not checked: ", " is valid: ", "The database was not checked.");
    assertThat(check(0, Deployment.region(directory, "eu", 4, ownSchema("partly"), closed)))
        .contains("fsync is off", closed + " was not checked: ", "or only in part");
    assertThat(
            check(
                0,
                Deployment.node(directory, "a", server.url())
                    .settings("converge.database.password = wrong")))
        .contains("check converge.database.user and password", "The database was not checked.");
  }

  @Test
  void aMistypedOrEmptyDatabaseAndAMissingDirectoryAreFound() {
    String first = ownSchema("one");
    String second = ownSchema("two");
    try (Deployment region = Deployment.region(directory, "eu", 2, first, second).start(1)) {
      region.stop(1);
      assertThat(check(0, region)).doesNotContain("is empty", "shared-dir");

      assertThat(check(1, region.databases(server.url() + "x")))
          .contains("the database does not exist");
      assertThat(check(1, region.databases(ownSchema("empty"), second)))
          .contains("has no record of the region");
      server.sql("DROP SCHEMA two_p1 CASCADE");
      region.databases(first, second).settings("converge.region.shared-dir = /missing");
      assertThat(check(0, region))
          .contains("is empty, but should have the partitions [1]", "/missing, is not a directory");
    }
  }
}
