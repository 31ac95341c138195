package dev.converge.multinode.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.converge.multinode.postgres.Deployment.Output;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The stored against the configured servers, and the runbook "Servers have new addresses". */
@Tag("integration")
class NewAddressesTest {
  private static final String EVENTS = "public_p1.event_log";

  /** A fixture of the stored format; do not change it. */
  private static final String UNLISTED_OF_RELEASE_4 =
      """
      SET ROLE converge;
      CREATE TABLE converge_unlisted (partition integer, server text, first_server text,
        PRIMARY KEY (partition, server, first_server));
      INSERT INTO converge_unlisted VALUES (1, '%s', '%s')\
      """;

  @TempDir Path directory;

  private static String run(int code, Deployment region, Object... arguments) {
    List<Object> all = new ArrayList<>(List.of(arguments));
    all.add(arguments[0].equals("config") ? "--check" : "--config");
    all.add(region.configFile(3));
    Output output = Deployment.converge(all.toArray());
    assertThat(output.code()).as(output.text()).isEqualTo(code);
    return output.text();
  }

  private static String readdress(int code, Deployment region, String from, String to) {
    return run(code, region, "partition", "readdress", "--from", from, "--to", to);
  }

  /** Increments a counter in each partition, and expects this value. */
  private static void count(Deployment region, int value) {
    for (String path : region.counters("c")) {
      Postgres.until(
          path + " is written",
          () ->
              region.http(1).postOnce(path, Map.of("command", "increment"), "n" + value).status()
                  == 200);
      assertThat(region.http(1).get(path).body().at("/state/value").asInt()).isEqualTo(value);
    }
  }

  @Test
  void copiesOfTheServersAreRefusedUntilTheyAreReaddressed() {
    try (Postgres a = Postgres.primary();
        Postgres b = Postgres.primary();
        Deployment region = Deployment.region(directory, "eu", 2, a.url(), b.url())) {
      count(region.start(1), 1);
      region.stop(1);
      int events = b.count(EVENTS);
      try (Postgres a2 = a.copy().start();
          Postgres b2 = b.copy().start()) {
        String remedy = "readdress --from '%s' --to '%s'".formatted(b.url(), b2.url());
        region.databases(a2.url(), b2.url());

        assertThatThrownBy(() -> region.launch(1)).hasMessageContaining(remedy);
        assertThat(run(1, region, "config")).contains(remedy);
        assertThat(run(0, region, "partition", "list")).contains("1          " + b.url(), remedy);
        assertThat(run(1, region, "partition", "move", 1, "--to", a2.url())).contains(remedy);
        assertThat(run(1, region, "partition", "move", 1, "--cancel")).contains(remedy);
        assertThat(run(1, region, "migrate", "--type", "counter", "--from", "jdbc:h2:mem:old"))
            .contains(remedy);
        assertThat(run(1, region.databases(a2.url()), "config")).contains("append that URL");

        b.stop();
        assertThat(readdress(1, region, b.url(), b2.url())).contains("is not in converge.region");
        region.databases(a2.url(), b2.url());
        assertThat(readdress(1, region, b.url(), a2.url())).contains("does not have partition 1");
        assertThat(readdress(1, region, a.url(), a2.url())).contains("stored as [" + b.url());
        assertThat(readdress(1, region, "pg-b", b2.url())).contains("must be JDBC URLs");
        b2.sql("UPDATE public_p1.converge_replica SET name = 'us.1' WHERE own");
        assertThat(readdress(1, region, b.url(), b2.url())).contains("of the region eu");
        b2.sql("UPDATE public_p1.converge_replica SET name = 'eu.1' WHERE own");

        assertThat(readdress(0, region, b.url(), b2.url())).contains("[1] are now at " + b2.url());
        assertThat(readdress(0, region, b.url(), b2.url())).contains("nothing was changed");
        assertThat(run(0, region, "config")).doesNotContain("are stored at");
        b.start();
        count(region.start(1), 2);
        assertThat(b.count(EVENTS)).isEqualTo(events);
        assertThat(b2.count(EVENTS)).isGreaterThan(events);

        assertThat(readdress(1, region.databases(a2.url(), b.url()), b2.url(), b.url()))
            .contains("workers are running");
        assertThat(readdress(1, region.databases(a.url(), b2.url()), b.url(), b2.url()))
            .contains("workers with another first database are using");
        region.stop(1);

        otherFormsOfTheSameUrlOnlyWarn(region, a2, b2, b);
      }
    }
  }

  private void otherFormsOfTheSameUrlOnlyWarn(
      Deployment region, Postgres first, Postgres second, Postgres other) {
    String withOption = second.url() + "?sslmode=disable";
    other.stop();
    for (String url :
        List.of(withOption, second.url(other), second.url().replace("127.0.0.1", "localhost"))) {
      assertThat(run(0, region.databases(first.url(), url), "config"))
          .contains("with other hosts or options");
    }
    second.stop();
    assertThat(run(0, region.databases(first.url(), second.url(other)), "config"))
        .contains("with other hosts or options");
    second.start();

    readdress(0, region.databases(first.url(), withOption), second.url(), second.url());
    assertThat(first.sql("SELECT server FROM converge_placement")).contains(withOption);
    assertThat(run(1, Deployment.node(directory, "plain", first.url()), "config"))
        .contains("belongs to a region");
  }

  @Test
  void aMoveToAnUnlistedServerSurvivesARestartButNotACopyOfTheFirstServer() {
    try (Postgres a = Postgres.primary();
        Deployment region = Deployment.region(directory, "eu", 2, a.url())) {
      String target = a.url() + "?currentSchema=other";
      count(region.start(1), 1);
      region.stop(1);
      // No worker has a lease for which the move would have to wait.
      Deployment operator =
          Deployment.region(directory.resolve("operator"), "eu", 2, a.url())
              .settings("converge-test.time-factor = 8");
      assertThat(run(0, operator, "partition", "move", 1, "--to", target))
          .contains("Append the new URL");
      String row = "SELECT concat_ws(' ', partition, server, first_server) FROM converge_unlisted";
      assertThat(a.sql(row)).containsExactly("1 " + target + " " + a.url());
      try (Postgres copy = a.copy().start()) {
        assertThatThrownBy(() -> operator.databases(copy.url()).launch(1))
            .hasMessageContaining("which is not in converge.region.databases");
      }

      // Release 3 records nothing, so its stopped region cannot be told from a copy.
      a.sql("DROP TABLE converge_unlisted");
      assertThatThrownBy(() -> region.launch(1)).hasMessageContaining("append that URL");
      assertThat(run(0, operator.databases(a.url(), target), "config"))
          .doesNotContain("are stored at");
      a.sql(UNLISTED_OF_RELEASE_4.formatted(target, a.url()));

      count(region.start(1), 2);

      // A rolling upgrade of that region starts, and records the move.
      a.sql("DROP TABLE converge_unlisted");
      assertThat(run(0, region, "config")).contains("append it");
      assertThat(a.count("pg_tables WHERE tablename = 'converge_unlisted'")).isZero();
      region.start(2);
      assertThat(a.sql(row)).hasSize(1);
    }
  }
}
