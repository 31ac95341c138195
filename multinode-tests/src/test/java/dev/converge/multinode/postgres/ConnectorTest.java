package dev.converge.multinode.postgres;

import static dev.converge.multinode.postgres.Postgres.until;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.converge.crdt.clock.CausalContext;
import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.entity.internal.types.EventRecord;
import dev.converge.node.region.LeaseTable;
import dev.converge.node.region.ServerConnection;
import dev.converge.replica.journal.DatabaseAddress;
import dev.converge.replica.journal.JournalDatabase;
import dev.converge.replica.journal.JournalGroup;
import dev.converge.replica.journal.Servers;
import dev.converge.replica.partition.PartitionLayout;
import dev.converge.replica.postgres.PasswordFile;
import dev.converge.replica.postgres.SessionLimits;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Single connections and journals on a server that misbehaves. */
@Tag("integration")
class ConnectorTest {
  private static final String WAITING = "pg_stat_activity WHERE wait_event = 'SyncRep'";

  private final Postgres server = Postgres.primary();
  private final DatabaseAddress address = at(server.url());

  @AfterEach
  void stop() {
    server.close();
  }

  private static DatabaseAddress at(String url) {
    return DatabaseAddress.postgresql(url, Postgres.USER, Postgres.PASSWORD);
  }

  private static String query(Connection connection, String sql) throws SQLException {
    try (Statement statement = connection.createStatement();
        ResultSet row = statement.executeQuery(sql)) {
      row.next();
      return row.getString(1);
    }
  }

  private static <T> FutureTask<T> inBackground(Callable<T> work) {
    FutureTask<T> task = new FutureTask<>(work);
    new Thread(task).start();
    return task;
  }

  /** Returns when commits wait. The checkpointer publishes that setting, after the reload. */
  private void loseStandby() {
    server.set("synchronous_standby_names", "missing");
    server.sql("CHECKPOINT");
  }

  private int cancelWaits() {
    return server.sql("SELECT pg_cancel_backend(pid) FROM " + WAITING).size();
  }

  private static String insert(DataSource source) throws SQLException {
    try (Connection connection = source.getConnection()) {
      return query(connection, "INSERT INTO numbers VALUES (1) RETURNING 1");
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void anAbandonedCommitCountsTowardItsPoolUntilItEnds(boolean isPooled) throws Exception {
    server.sql("CREATE TABLE numbers (n int); ALTER TABLE numbers OWNER TO converge");
    try (PgBouncer pooler = new PgBouncer(server, "transaction", 4)) {
      DataSource source =
          Servers.single(
              isPooled ? at(pooler.url()) : address,
              new SessionLimits(Map.of(), Duration.ofSeconds(2)));
      loseStandby();
      until(
          "further connections are refused",
          () -> {
            try {
              insert(source);
              return false;
            } catch (SQLException e) {
              int waiting = server.count(WAITING);
              return waiting > 1 || (waiting == 1 && e.getMessage().contains("standbys"));
            }
          });
      assertThat(server.count(WAITING)).isOne();

      server.setSynchronous(false);
      until("the pool has room", () -> insert(source).equals("1"));
    }
  }

  @Test
  void aConnectionThroughAPoolerEndsWhenItsServerChanges() throws Exception {
    try (PgBouncer pooler = new PgBouncer(server, "transaction", 1);
        Connection connection = Servers.connect(at(pooler.url()))) {
      assertThat(query(connection, "SHOW lock_timeout")).isEqualTo("10s");
      server.stop();
      server.start();

      assertThatThrownBy(() -> query(connection, "SELECT 1")).isInstanceOf(SQLException.class);
      assertThat(connection.isClosed()).isTrue();
    }
  }

  @Test
  void aLeaseIsNotGrantedByACancelledWaitForTheStandby() throws Exception {
    server.sql("ALTER ROLE converge SET client_min_messages = error");
    try (ServerConnection connection = new ServerConnection(address);
        Connection setup = Servers.connect(address)) {
      LeaseTable.create(setup);
      loseStandby();
      FutureTask<Boolean> granted =
          inBackground(
              () -> connection.use(it -> LeaseTable.acquire(it, "a", "b", Duration.ofHours(1))));
      until("the wait has ended", () -> cancelWaits() == 0 && granted.isDone());

      assertThatThrownBy(granted::get).hasCauseInstanceOf(SQLException.class);
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void aWriteStaysUnknownAndUnreadableWhileItsWaitsForTheStandbyAreCancelled(int partitions) {
    PartitionLayout layout = new PartitionLayout(partitions, 1);
    try (JournalGroup group = new JournalGroup(layout);
        JournalDatabase journal =
            JournalDatabase.open(address.ofPartition(layout.id(0)), "it", "a", () -> 1, group)) {
      loseStandby();
      CompletableFuture<Void> write = write(journal);
      int[] cancelled = {0};
      // The commit, the attempt to learn its outcome, and two later transactions.
      until(
          "the waits are cancelled", () -> (cancelled[0] += cancelWaits()) >= 4 && write.isDone());

      assertThatThrownBy(write::join).hasMessageContaining("it is unknown whether");
      assertThat(journal.entityRows("key", 0, 10)).isEmpty();
      server.setSynchronous(false);
      until("the write appears", () -> journal.held().get(journal.self()) == 1);
      assertThat(journal.entityRows("key", 0, 10)).hasSize(1);
    }
  }

  private static CompletableFuture<Void> write(JournalDatabase journal) {
    EventRecord event =
        new EventRecord(
            new Dot(journal.self(), 1),
            new HybridTimestamp(1_000, 0),
            CausalContext.empty(),
            1,
            null,
            new byte[32],
            new byte[] {1});
    return journal.write("key", List.of(event)).toCompletableFuture();
  }

  @Test
  void anAcknowledgedWriteSurvivesACrashOfAServerWithoutSynchronousCommits() {
    server.set("wal_writer_delay", "10s");
    server.set("synchronous_commit", "off");
    try (JournalDatabase journal = JournalDatabase.open(address, "it", "a", () -> 1)) {
      server.sql("CHECKPOINT");
      write(journal).join();
      server.crash();

      assertThat(server.start().count("event_log")).isOne();
    }
  }

  @Test
  void aTransactionOutlastsTheServersLimitForThem() throws SQLException {
    boolean hasLimit =
        Integer.parseInt(server.sql("SHOW server_version_num").getFirst()) >= 170_000;
    if (hasLimit) {
      server.set("transaction_timeout", "1s");
    }
    try (Connection connection = Servers.connect(address)) {
      connection.setAutoCommit(false);
      assertThat(query(connection, "SELECT 'held' FROM pg_sleep(1.5)")).isEqualTo("held");
    }
  }

  @Test
  void otherSettingsOfSynchronousCommitAreKeptAndAReloadCannotTurnItOff() throws SQLException {
    for (String value : List.of("remote_apply", "local", "on")) {
      server.set("synchronous_commit", value);
      try (Connection connection = Servers.connect(address)) {
        assertThat(query(connection, "SHOW synchronous_commit")).isEqualTo(value);
      }
    }
    try (Connection connection = Servers.connect(address)) {
      server.set("synchronous_commit", "off");
      assertThat(query(connection, "SHOW synchronous_commit")).isEqualTo("on");
    }
  }

  @Test
  void aLoginFailsOnAFrozenServerAndNamesAMissingPasswordFile(@TempDir Path directory) {
    String missing = PasswordFile.reference(directory.resolve("missing"));
    assertThatThrownBy(DatabaseAddress.postgresql(server.url(), Postgres.USER, missing)::connect)
        .hasMessageContainingAll(directory.toString(), "password-file");
    server.freeze();
    assertLost(inBackground(at(server.url() + "?loginTimeout=1")::connect));
  }

  @Test
  void aLoginSkipsAFrozenHost() throws Exception {
    try (Postgres other = Postgres.primary()) {
      server.freeze();
      DatabaseAddress both = at(server.url(other) + "?loginTimeout=1");
      until(
          "the second host responds",
          () -> {
            try (Connection connection = inBackground(both::connect).get(1, TimeUnit.MINUTES)) {
              return query(connection, "SHOW port").equals(Integer.toString(other.port()));
            }
          });
    }
  }

  private static void assertLost(FutureTask<?> call) {
    assertThatThrownBy(() -> call.get(2, TimeUnit.MINUTES)).hasCauseInstanceOf(SQLException.class);
  }

  @Test
  @Tag("full")
  void longWorkContinuesOnALiveServerAndEndsOnAFrozenOneEvenInABlockedTlsWrite() throws Exception {
    server.enableTls();
    SessionLimits limits = SessionLimits.ofLongWork(Duration.ofSeconds(1));
    DatabaseAddress encrypted = at(server.url() + "?sslmode=require");
    try (Connection reading = Servers.connect(encrypted, limits);
        Connection writing = Servers.connect(encrypted, limits);
        PreparedStatement large = writing.prepareStatement("SELECT length(?)")) {
      assertThat(query(reading, "SELECT 1 FROM pg_sleep(20)")).isEqualTo("1");
      large.setBytes(1, new byte[32 << 20]);
      server.freeze();
      List<FutureTask<?>> calls =
          List.of(inBackground(() -> query(reading, "SELECT 1")), inBackground(large::execute));

      try {
        calls.forEach(ConnectorTest::assertLost);
      } finally {
        server.thaw();
      }
    }
  }
}
