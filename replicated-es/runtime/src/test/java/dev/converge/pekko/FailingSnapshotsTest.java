package dev.converge.pekko;

import static dev.converge.pekko.TestCluster.join;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.converge.pekko.Deploys.Balance;
import dev.converge.pekko.Deploys.Paid;
import dev.converge.pekko.TestCluster.Node;
import dev.converge.replica.journal.history.HistoryMark;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A snapshot is optional until compaction makes it the only copy of its events. */
@Tag("integration")
class FailingSnapshotsTest {
  private static final EntityType<Paid, Paid, Balance> LEDGER = Deploys.balance("ledger", 1);

  @TempDir Path folder;

  private TestCluster cluster;

  @BeforeEach
  void start() {
    cluster = new TestCluster(folder);
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  private Node withSnapshot(EntityType<Paid, Paid, Balance> type) {
    Node node = cluster.start("n1", type);
    Deploys.pay(node, type, 20);
    Deploys.checkpoint(cluster, node, type, 20);
    return node;
  }

  private void sql(String statement) throws SQLException {
    try (Connection database =
            DriverManager.getConnection("jdbc:sqlite:" + folder.resolve("n1/journal.db"));
        Statement sql = database.createStatement()) {
      sql.execute("PRAGMA busy_timeout = 60000");
      sql.execute(statement);
    }
  }

  @Test
  void a_snapshot_that_its_codec_cannot_read_replaces_no_events() {
    EntityType<Paid, Paid, Balance> type =
        LEDGER.withStates(
            new StateCodec<>() {
              @Override
              public byte[] encode(Balance state) {
                return new byte[] {1};
              }

              @Override
              public Balance decode(byte[] bytes) {
                throw new ArithmeticException("/ by zero");
              }
            });
    Node node = withSnapshot(type);

    assertThat(Deploys.compact(node)).isZero();
    assertThat(node.entities.warnings()).singleElement().asString().contains("/ by zero");
    assertThat(Deploys.state(Deploys.deploy(cluster, node, type), type).cents()).isEqualTo(20);
  }

  @Test
  void a_snapshot_of_an_earlier_revision_is_no_failure() {
    EntityType<Paid, Paid, Balance> next = Deploys.balance("ledger", 2).revision(2);
    Node node = Deploys.deploy(cluster, withSnapshot(LEDGER), next);

    assertThat(Deploys.state(node, next).cents()).isEqualTo(40);
    assertThat(node.entities.warnings()).isEmpty();
  }

  @Test
  void an_entity_with_all_its_events_loads_without_its_snapshots() throws SQLException {
    Node node = Deploys.deploy(cluster, withSnapshot(LEDGER), LEDGER);
    sql("ALTER TABLE snapshot RENAME TO hidden");

    assertThat(Deploys.state(node, LEDGER).cents()).isEqualTo(20);
    assertThat(node.entities.warnings()).singleElement().asString().contains("no such table");
  }

  @Test
  void a_compacted_entity_is_unavailable_without_its_snapshots() throws SQLException {
    Node before = withSnapshot(LEDGER);
    assertThat(Deploys.compact(before)).isEqualTo(20);
    Node node = Deploys.deploy(cluster, before, LEDGER);
    sql("ALTER TABLE snapshot RENAME TO hidden");

    assertThatThrownBy(() -> Deploys.state(node, LEDGER))
        .hasCauseInstanceOf(EntityUnavailableException.class);
    sql("ALTER TABLE hidden RENAME TO snapshot");
    TestCluster.eventually(() -> assertThat(Deploys.state(node, LEDGER).cents()).isEqualTo(20));
  }

  @Test
  void a_rejected_mark_does_not_fail_the_events_in_its_transaction() throws SQLException {
    Node node = cluster.start("n1", LEDGER);
    sql("ALTER TABLE history_mark RENAME TO hidden");

    List<CompletionStage<?>> commands = new ArrayList<>();
    for (int i = 0; i < 200; i++) {
      commands.add(node.get(LEDGER, "e" + i).run(new Paid(1)));
      node.database.saveMark(LEDGER.key("other"), new HistoryMark(i, 1, ""), new byte[1]);
    }

    commands.forEach(TestCluster::join);
    assertThatThrownBy(
            () -> join(node.database.saveMark("k", new HistoryMark(1, 1, ""), new byte[1])))
        .hasMessageContaining("no such table");
    assertThat(node.database.failure()).isNull();
  }
}
