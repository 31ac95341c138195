package dev.converge.node.cli;

import static dev.converge.node.cli.TestCli.run;
import static dev.converge.node.testing.Waits.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.node.ConvergeNode;
import dev.converge.node.config.NodeConfig;
import dev.converge.node.region.TestPostgres;
import dev.converge.node.region.TestRegion;
import dev.converge.node.testing.Loopback;
import io.zonky.test.db.postgres.embedded.EmbeddedPostgres;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node's data on its way into a region with two databases, and out of it again. */
@Tag("integration")
class RegionDataTest {
  private static final List<String> IDS = IntStream.range(0, 24).mapToObj(i -> "c" + i).toList();

  @TempDir Path directory;

  @Test
  void aBackupIsSplitIntoARegionWhosePartitionMovesAndWhichIsBackedUp() throws Exception {
    assertThat(run(0, "backup", "--check", splitMoveAndBackUp())).contains("Backup is intact");
  }

  @Test
  @Tag("full")
  void theBackupOfARegionIsRestoredIntoAnother() throws Exception {
    Path backup = splitMoveAndBackUp();
    try (TestRegion restored = withTwoDatabases("us", 4)) {
      run(0, "restore-from", backup, "--config", restored.configFile(1));
      restored.start(1);
      assertData(new TestApi(restored.http(1)), 2);
    }
  }

  @Test
  void theDatabaseOfTheFirstFormatOpens() throws Exception {
    try (TestRegion region = new TestRegion(directory, "eu", 2);
        InputStream dump = TestRegion.class.getResourceAsStream("region-1.sql")) {
      String url = region.databases().get(0);
      TestPostgres.execute(url, new String(dump.readAllBytes(), UTF_8));
      region.databases().set(0, url + "?currentSchema=converge_region_eu");

      region.start(2);

      TestApi api = new TestApi(region.http(2));
      for (String id : IDS.subList(0, 6)) {
        api.increment(id, "first").expect(200);
        assertThat(api.value(id)).isEqualTo(1);
        assertThat(api.get("/v1/data/" + id).json().path("value").asText()).isEqualTo(id);
      }
    }
  }

  private Path splitMoveAndBackUp() throws Exception {
    TestRegion first = withTwoDatabases("eu", 4); // skips the test where PostgreSQL cannot run
    Path ofNode = backUpANode();
    Path ofRegion = directory.resolve("region.backup");
    try (EmbeddedPostgres otherServer = EmbeddedPostgres.start();
        TestRegion region = first) {
      Path config = region.configFile(1);
      run(0, "restore-from", ofNode, "--config", config, "--partitions", 4);
      assertStoreIsDivided(region);
      region.start(1, 2);
      TestApi api = new TestApi(region.http(1));
      assertData(api, 1);
      assertThat(run(1, "restore-from", ofNode, "--config", config, "--partitions", 4))
          .contains("already exists");
      assertThat(
              run(
                  1,
                  "migrate",
                  "--config",
                  region.configFile(3),
                  "--type",
                  "counter",
                  "--from",
                  "jdbc:h2:mem:old"))
          .contains("The region is in use");

      ReplicaId replica = replicaOf(region, 1);
      String third = "jdbc:postgresql://127.0.0.1:" + otherServer.getPort() + "/postgres";
      assertThat(run(0, "partition", "move", 1, "--to", third, "--config", config))
          .contains("The copy is verified", "You can drop the schema public_p1_moved_");
      assertThat(run(0, "partition", "list", "--config", config))
          .containsPattern("\\n1 +" + third + "\\n")
          .containsPattern("\\n3 +" + region.databases().get(1) + "\\n");
      region.awaitBalanced();
      for (String id : IDS) {
        await("a write").untilAsserted(() -> api.increment(id, "second").expect(200));
      }
      assertData(api, 2);
      assertThat(replicaOf(region, 1)).isEqualTo(replica);

      assertThat(run(0, "backup", "--url", region.http(2), "--out", ofRegion))
          .contains("48 events of 24 entities in 4 partitions", "and 24 keys", "taken from eu");
      region.stop(2);
    }
    return ofRegion;
  }

  private static ReplicaId replicaOf(TestRegion region, int partition) {
    return region.partitions(region.hostOf(partition)).get(partition).database().self();
  }

  private static void assertStoreIsDivided(TestRegion region) throws SQLException {
    List<Integer> found = new ArrayList<>();
    for (int number = 0; number < 4; number++) {
      String sql = "SELECT DISTINCT bucket FROM public_p" + number + ".store_part";
      try (Connection connection =
              DriverManager.getConnection(region.databases().get(number % 2), "postgres", "");
          Statement statement = connection.createStatement();
          ResultSet rows = statement.executeQuery(sql)) {
        while (rows.next()) {
          assertThat(rows.getInt(1) / 1_024).isEqualTo(number);
          found.add(rows.getInt(1));
        }
      }
    }
    assertThat(found).hasSize(IDS.size());
  }

  private TestRegion withTwoDatabases(String name, int partitions) {
    TestRegion region = new TestRegion(directory, name, partitions);
    region.databases().add(TestPostgres.newDatabase());
    return region;
  }

  private Path backUpANode() throws Exception {
    NodeConfig config =
        Loopback.config(Loopback.peer("node-1"), directory.resolve("node-1")).build();
    Path backup = directory.resolve("node.backup");
    ConvergeNode node = ConvergeNode.start(config, ConfigFactory.empty());
    try (node) {
      TestApi api = new TestApi(URI.create("http://" + config.http()));
      for (String id : IDS) {
        api.increment(id, "first").expect(200);
        api.post("/v1/data/" + id, "{'type':'lwwregister','op':'set','value':'" + id + "'}")
            .expect(200);
      }
      run(0, "backup", "--url", api.base(), "--out", backup);
    }
    return backup;
  }

  private static void assertData(TestApi api, int value) throws Exception {
    for (String id : IDS) {
      api.increment(id, "first").expect(200);
      assertThat(api.value(id)).isEqualTo(value);
      assertThat(api.get("/v1/data/" + id).json().path("value").asText()).isEqualTo(id);
    }
  }
}
