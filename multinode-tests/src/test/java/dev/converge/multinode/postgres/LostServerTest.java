package dev.converge.multinode.postgres;

import static dev.converge.multinode.postgres.Postgres.until;
import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigUtil;
import dev.converge.node.RestartingNode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/**
 * Two workers and a plain node, whose server first loses its synchronous standby and then freezes.
 */
@Tag("integration")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class LostServerTest {
  /** The length of the stall in failed lease renewals, about one for each second. */
  private static final int STALL = Integer.getInteger("converge.stall", 5);

  /** The pools, the connections for leases and the registration, and the one that inspects. */
  private static final int CONNECTIONS = 8 + 3 + 2 + 1;

  @TempDir static Path directory;

  private static Postgres primary;
  private static Postgres standby;
  private static Deployment eu;
  private static Deployment node;
  private static RestartingNode plain;
  private static Path password;

  @BeforeAll
  static void start() throws Exception {
    primary = Postgres.primary();
    primary.sql("CREATE SCHEMA plain AUTHORIZATION converge");
    standby = primary.standby();
    primary.setSynchronous(true);
    password = Files.writeString(directory.resolve("password"), Postgres.PASSWORD + "\n");
    String file =
        "converge.database { password = null, password-file = %s }"
            .formatted(ConfigUtil.quoteString(password.toString()));
    eu = Deployment.region(directory, "eu", 4, primary.url(standby)).settings(file).start(1, 2);
    node = Deployment.node(directory, "plain", primary.url(standby) + "?currentSchema=plain");
    plain = node.settings(file).settings("converge.actors.journal = jdbc").launch(1);
    until(
        "each worker hosts two partitions",
        () ->
            primary
                .sql("SELECT count(*) FROM converge_leases GROUP BY owner")
                .equals(List.of("2", "2")));
    writeEverywhere("first");
    StoredNotes.store(plain.node(), primary, "plain");
  }

  @AfterAll
  static void stop() throws Exception {
    for (AutoCloseable part : new AutoCloseable[] {eu, node, standby, primary}) {
      if (part != null) {
        part.close();
      }
    }
  }

  private static void write(Deployment to, String key) {
    for (String counter : to.counters("c")) {
      Map<String, String> command = Map.of("command", "increment");
      until(
          counter,
          () -> to.http(1).postOnce(counter + "?timeout=1s", command, key).expectSuccess() != null);
    }
  }

  private static void writeEverywhere(String key) {
    write(eu, key);
    write(node, key);
  }

  private static double metric(String name) throws Exception {
    return eu.http(1)
        .exchange("GET", "/metrics", "")
        .body()
        .lines()
        .filter(line -> line.startsWith(name + "{") && line.contains(primary.url(standby)))
        .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' '))))
        .sum();
  }

  @Test
  @Order(1)
  void stalledCommitsStayWithinThePoolsAndShowInMetricsAndStatus() throws Exception {
    assertThat(metric("converge_pool_limit")).isEqualTo(11);
    assertThat(metric("converge_pool_connections")).isPositive();
    assertThat(eu.http(1).exchange("GET", "/metrics", "").body())
        .contains("converge_pool_waiting{", "converge_pool_busy{");
    double failures = metric("converge_lease_failures_total");
    standby.stop();
    int[] most = {0};
    until(
        "renewals have failed",
        () -> {
          for (String worker : List.of("eu-1", "eu-2")) {
            String own = "pg_stat_activity WHERE application_name = 'converge " + worker + "'";
            most[0] = Math.max(most[0], primary.count(own));
          }
          return metric("converge_lease_failures_total") >= failures + STALL
              && metric("converge_lease_age_seconds") > 8;
        });
    System.out.println("The most connections of a worker during the stall: " + most[0]);
    assertThat(most[0]).isBetween(4, CONNECTIONS);
    // One renewal of each worker waits for the standby, and none has queued up behind it.
    assertThat(primary.count("pg_stat_activity WHERE query LIKE 'UPDATE converge_leases%'"))
        .isLessThanOrEqualTo(2);
    until(
        "the status names the server",
        () ->
            Deployment.converge("status", "--url", eu.url(1))
                .text()
                .contains(primary.url(standby)));

    standby.start();
    writeEverywhere("second");
    until("the leases are renewed", () -> metric("converge_lease_age_seconds") < 8);
  }

  @Test
  @Order(2)
  void writesResumeOnThePromotedStandbyOfAFrozenPrimaryWithAChangedPassword() throws Exception {
    primary.sql("ALTER ROLE converge PASSWORD 'second-password'");
    Files.writeString(password, "second-password\n");
    writeEverywhere("second");
    primary.freeze();
    standby.promote();

    long promoted = System.nanoTime();
    List.of(timed("region", eu, promoted), timed("node", node, promoted))
        .forEach(CompletableFuture::join);

    StoredNotes.store(plain.node(), standby, "plain");
    for (Deployment one : List.of(eu, node)) {
      for (String counter : one.counters("c")) {
        until(counter, () -> one.http(1).get(counter).body().at("/state/value").asInt() == 3);
      }
    }
  }

  private static CompletableFuture<Void> timed(String name, Deployment to, long promoted) {
    return CompletableFuture.runAsync(
        () -> {
          write(to, "third");
          double seconds = (System.nanoTime() - promoted) / 1e9;
          System.out.printf(
              Locale.ROOT, "The %s accepts writes %.1f s after the promotion%n", name, seconds);
        },
        task -> new Thread(task).start());
  }
}
