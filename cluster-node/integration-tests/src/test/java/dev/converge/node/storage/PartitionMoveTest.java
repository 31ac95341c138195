package dev.converge.node.storage;

import static dev.converge.node.storage.RegionDatabasesTest.query;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.converge.node.config.ConfigLoader;
import dev.converge.node.config.LoadedConfig;
import dev.converge.node.config.NodeConfig;
import dev.converge.node.region.LeaseTable;
import dev.converge.node.region.TestPostgres;
import dev.converge.node.region.TestRegion;
import dev.converge.node.storage.PartitionMove.Step;
import dev.converge.node.store.internal.StoreDatabase;
import dev.converge.node.store.internal.StoreRow;
import dev.converge.replica.journal.DatabaseAddress;
import dev.converge.replica.journal.JournalDatabase;
import dev.converge.replica.partition.PartitionLayout;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Moves of partition 0 of a region without workers. */
@Tag("integration")
@SuppressWarnings("NullAway.Init") // each test calls create first
class PartitionMoveTest {
  private static final String INDEXES =
      "SELECT indexdef FROM pg_indexes WHERE schemaname = '%s' AND tablename !~ 'converge_(leases|placement)' ORDER BY 1";
  private static final String COLUMNS =
      """
      SELECT concat_ws(' ', table_name, column_name, data_type, character_maximum_length,
        collation_name, column_default, is_nullable) FROM information_schema.columns
      WHERE table_schema = '%s' AND table_name !~ 'converge_(leases|placement)' ORDER BY 1\
      """;

  @TempDir Path directory;

  private final String target = TestPostgres.newDatabase();
  private String source = "";
  private NodeConfig node;
  private PartitionLayout layout;
  private PartitionMove move;

  private void create(int partitions) throws Exception {
    TestRegion region = new TestRegion(directory, "eu", partitions);
    LoadedConfig loaded = ConfigLoader.load(region.configFile(1));
    source = region.databases().get(0);
    node = loaded.node();
    layout = region.layout();
    move = new PartitionMove(node, region.databases(), 0, Duration.ZERO);
    RegionDatabases.require(node, node.region().orElseThrow(), layout);
    try (OfflineJournals journals = open();
        StoreDatabase store = StoreDatabase.at(server().ofPartition(layout.id(0)))) {
      put(journals.databases().get(0), "before");
      store.add(List.of(new StoreRow(7, 1, new byte[3 << 20])));
    }
  }

  private OfflineJournals open() {
    return OfflineJournals.open(node, layout, NodeStorage::open);
  }

  private DatabaseAddress server() {
    return RegionDatabases.serverOf(node, layout.id(0));
  }

  private static void put(JournalDatabase journal, String value) {
    journal.putState("note", value.getBytes(UTF_8)).toCompletableFuture().join();
  }

  private void assertNoteIs(String value) {
    try (OfflineJournals journals = open()) {
      assertThat(journals.databases().get(0).state("note")).contains(value.getBytes(UTF_8));
    }
  }

  private void interruptAfter(Step last) {
    assertThatThrownBy(() ->
            move.to(
                target,
                step -> {
                  if (step == last) {
                    throw new CancellationException();
                  }
                }))
        .isInstanceOf(CancellationException.class);
  }

  private static boolean canLease(String url) {
    return Sql.transaction(
        DatabaseAddress.postgresql(url, "postgres", ""),
        (connection, schema) -> LeaseTable.holder(connection, LeaseTable.ofPartition(0)).isEmpty());
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void aMoveThatIsInterruptedAfterEachStepLosesNothingAndCanBeReversed(int partitions)
      throws Exception {
    create(partitions);
    String schema = partitions == 1 ? "public" : "public_p0";
    List<String> indexes = query(source, INDEXES.formatted(schema));
    List<String> columns = query(source, COLUMNS.formatted(schema));

    try (OfflineJournals stale = open()) {
      interruptAfter(Step.RECORDED);
      interruptAfter(Step.SEIZED);
      put(stale.databases().get(0), "last");
      interruptAfter(Step.FENCED);
      interruptAfter(Step.COPIED);
      assertThat(server()).hasToString(source);
      assertThatThrownBy(() -> OfflineAccess.begin(node, Optional.empty()))
          .hasMessageContaining("cancel that move");
      interruptAfter(Step.SWITCHED);
      assertThatThrownBy(() -> put(stale.databases().get(0), "late"))
          .hasStackTraceContaining("does not exist");
    }

    assertThat(move.to(target, step -> {})).isEmpty();
    assertThat(server()).hasToString(target);
    assertNoteIs("last");
    assertThat(query(target, INDEXES.formatted(schema))).isNotEmpty().isEqualTo(indexes);
    assertThat(query(target, COLUMNS.formatted(schema))).isNotEmpty().isEqualTo(columns);
    assertThat(query(target, "SELECT length(body) FROM " + schema + ".store_part"))
        .containsExactly(Integer.toString(3 << 20));
    assertThat(List.of(canLease(source), canLease(target))).containsExactly(false, true);

    assertThat(move.to(source, step -> {})).isPresent();
    assertThat(server()).isEqualTo(RegionDatabases.first(node));
    assertNoteIs("last");
    assertThat(List.of(canLease(source), canLease(target))).containsExactly(true, false);
  }

  @Test
  void aDamagedCopyIsNotUsedAndTheMoveCanBeCancelled() throws Exception {
    create(2);
    interruptAfter(Step.COPIED);
    TestPostgres.execute(target, "UPDATE public_p0.converge_state SET content = 'damaged'");

    assertThatThrownBy(() -> move.to(target, step -> {}))
        .hasMessageContaining("the table converge_state has 2 rows with the checksum");
    assertThatThrownBy(() -> move.to(source, step -> {})).hasMessageContaining("is unfinished");
    assertThat(move.cancel()).isTrue();

    assertThat(move.unfinished()).isEqualTo(Optional.empty());
    assertNoteIs("before");
    assertThat(query(source, "SELECT isfinite(expires) FROM converge_leases")).containsExactly("t");
    assertThatThrownBy(() -> move.to(target, step -> {}))
        .hasMessageContaining("the target already has its tables");
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void aMoveWhoseSourceWasDroppedCannotBeCancelledButCanBeFinished(int partitions)
      throws Exception {
    create(partitions);
    interruptAfter(Step.COPIED);
    String aside = "SELECT fenced_schema FROM converge_placement WHERE partition = 0";
    TestPostgres.execute(source, "DROP SCHEMA " + query(source, aside).get(0) + " CASCADE");

    assertThatThrownBy(move::cancel).hasMessageContaining("may have the only copy");

    move.to(target, step -> {});
    assertThat(server()).hasToString(target);
    assertNoteIs("before");
  }

  @Test
  void aBadTargetIsRefusedBeforeThePartitionStops() throws Exception {
    create(2);

    assertThatThrownBy(() -> move.to(source + "?ApplicationName=alias", step -> {}))
        .hasMessageContaining("the target is the database that stores it now");
    assertThatThrownBy(() -> move.to(target + "_missing", step -> {}))
        .hasMessageContaining("cannot open the database");
    assertThatThrownBy(() -> move.to("pg-b", step -> {})).hasMessageContaining("a JDBC URL");
    assertThatThrownBy(() -> new PartitionMove(node, 2).to(target, step -> {}))
        .hasMessageContaining("the partitions are 0 to 1");
    assertThat(canLease(source)).isTrue();
    assertThat(move.cancel()).isFalse();
  }
}
