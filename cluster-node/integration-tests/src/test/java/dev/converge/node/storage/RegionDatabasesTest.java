package dev.converge.node.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.converge.node.config.ConfigLoader;
import dev.converge.node.config.InvalidConfigException;
import dev.converge.node.config.LoadedConfig;
import dev.converge.node.config.NodeConfig;
import dev.converge.node.config.internal.RegionSettings;
import dev.converge.node.lifecycle.StartupException;
import dev.converge.node.region.TestPostgres;
import dev.converge.node.region.TestRegion;
import dev.converge.node.store.internal.StoreDatabase;
import dev.converge.node.store.internal.StoreRow;
import dev.converge.replica.journal.DatabaseAddress;
import dev.converge.replica.partition.PartitionLayout;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("integration")
class RegionDatabasesTest {
  private static final PartitionLayout FOUR = new PartitionLayout(4, 1);

  @TempDir Path directory;

  private static NodeConfig require(TestRegion region, PartitionLayout layout)
      throws InvalidConfigException, StartupException {
    return require(ConfigLoader.load(region.configFile(1)), layout);
  }

  private static NodeConfig require(LoadedConfig loaded, PartitionLayout layout)
      throws StartupException {
    RegionSettings settings = loaded.node().region().orElseThrow();
    RegionDatabases.require(loaded.node(), settings, layout);
    return loaded.node();
  }

  static List<String> query(String url, String sql) {
    return Sql.transaction(
        DatabaseAddress.postgresql(url, "postgres", ""), (c, schema) -> Sql.strings(c, sql));
  }

  @Test
  void workersThatStartTogetherDivideThePartitionsEvenlyAndStoreNoPassword() throws Exception {
    TestRegion region = new TestRegion(directory, "eu", 4);
    String first = region.databases().get(0);
    String second = TestPostgres.newDatabase();
    region.databases().set(0, first + "?password=secret");
    region.databases().add(second + "?password=secret&currentSchema=other");
    LoadedConfig loaded = ConfigLoader.load(region.configFile(1));
    Callable<NodeConfig> start = () -> require(loaded, FOUR);

    ExecutorService threads = Executors.newCachedThreadPool();
    try {
      for (Future<NodeConfig> started : threads.invokeAll(Collections.nCopies(4, start))) {
        started.get();
      }
    } finally {
      threads.shutdown();
    }
    OfflineJournals.open(loaded.node(), FOUR, NodeStorage::open).close();

    String journals = "SELECT schemaname FROM pg_tables WHERE tablename = 'event_log' ORDER BY 1";
    assertThat(query(first, journals)).containsExactly("public", "public_p0", "public_p2");
    assertThat(query(second, journals)).containsExactly("other_p1", "other_p3");
    assertThat(query(second, "SELECT count(*) FROM other.converge_leases")).containsExactly("0");
    assertThat(query(first, "SELECT server FROM converge_placement"))
        .noneMatch(it -> it.contains("secret"));
    assertThat(RegionDatabases.serverOf(loaded.node(), FOUR.id(1)).url())
        .contains("password=secret");
    assertThatThrownBy(() -> require(loaded, PartitionLayout.SINGLE))
        .hasMessageContaining("converge.partitions.count is 1, but");
    assertThatThrownBy(() -> StoredLayout.require(loaded.node(), FOUR))
        .hasMessageContaining("belongs to a region");
    region.databases().set(0, second + "?currentSchema=other");
    region.databases().set(1, first);
    assertThatThrownBy(() -> require(region, FOUR)).hasMessageContaining("must not change");
  }

  @Test
  void aNodeBecomesARegionInPlaceAndItsStoreIsDivided() throws Exception {
    TestRegion region = new TestRegion(directory, "eu", 4);
    String first = region.databases().get(0);
    region.databases().add(TestPostgres.newDatabase());
    NodeConfig node = ConfigLoader.load(region.configFile(1)).node();
    StoredLayout.require(node, FOUR);
    OfflineJournals.open(node, FOUR, NodeStorage::open).close();
    addBuckets(node, 0, 1_023, 1_024, 4_095);
    TestRegion misnamed = new TestRegion(directory, "us", 4);
    misnamed.databases().set(0, first);

    assertThatThrownBy(() -> require(misnamed, FOUR))
        .hasMessageContaining("set converge.region.name = eu");
    // CBOR: format version 1, the boot id "x", not closed.
    TestPostgres.execute(
        first, "INSERT INTO public_p0.converge_state VALUES ('boot', '\\x9f016178f4ff')");
    assertThatThrownBy(() -> require(region, FOUR)).hasMessageContaining("Stop it gracefully");
    TestPostgres.execute(first, "DELETE FROM public_p0.converge_state WHERE name = 'boot'");
    require(region, FOUR);

    assertThat(RegionDatabases.placement(node))
        .hasSize(4)
        .containsOnly(RegionDatabases.first(node));
    String buckets = "SELECT bucket FROM public_p%s.store_part ORDER BY 1";
    assertThat(query(first, buckets.formatted(0))).containsExactly("0", "1023");
    assertThat(query(first, buckets.formatted(1))).containsExactly("1024");
    assertThat(query(first, buckets.formatted(2))).isEmpty();
    assertThat(query(first, buckets.formatted(3))).containsExactly("4095");
  }

  private static void addBuckets(NodeConfig node, int... buckets) throws SQLException {
    try (StoreDatabase store = StoreDatabase.at(RegionDatabases.first(node))) {
      for (int bucket : buckets) {
        store.add(List.of(new StoreRow(bucket, 1, new byte[] {1})));
      }
    }
  }

  @Test
  void aSecondDatabaseWithItsOwnPasswordIsRefused() {
    TestRegion region = new TestRegion(directory, "eu", 4);
    region.databases().add(region.databases().get(0) + "?currentSchema=b&password=secret");

    assertThatThrownBy(() -> require(region, FOUR))
        .hasMessageContaining("use those of the first")
        .hasMessageNotContaining("secret");
  }
}
