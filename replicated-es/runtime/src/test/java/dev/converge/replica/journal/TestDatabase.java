package dev.converge.replica.journal;

import static org.junit.jupiter.api.Assumptions.abort;

import io.zonky.test.db.postgres.embedded.EmbeddedPostgres;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** An empty database of either kind, for one test. */
public final class TestDatabase {
  /** The databases that are supported. */
  public enum Kind {
    SQLITE,
    POSTGRESQL
  }

  private static final AtomicInteger NUMBERS = new AtomicInteger();
  private static @Nullable EmbeddedPostgres server;
  private static @Nullable String whyNone;

  private final DatabaseAddress address;

  private TestDatabase(DatabaseAddress address) {
    this.address = address;
  }

  /** Makes one; aborts the test where PostgreSQL cannot run. */
  public static TestDatabase create(Kind kind, Path folder) {
    if (kind == Kind.SQLITE) {
      return new TestDatabase(new DatabaseFile(folder, "journal").address(false));
    }
    String name = "t" + NUMBERS.incrementAndGet();
    EmbeddedPostgres postgres = server();
    try (Connection connection = postgres.getPostgresDatabase().getConnection();
        Statement statement = connection.createStatement()) {
      statement.execute("CREATE SCHEMA " + name); // a database would be 8 MB to write and sync
    } catch (SQLException e) {
      throw new IllegalStateException(e);
    }
    return new TestDatabase(
        DatabaseAddress.postgresql(
            "jdbc:postgresql://localhost:" + postgres.getPort() + "/postgres?currentSchema=" + name,
            "postgres",
            ""));
  }

  /** Returns one server for all tests of this process, with the durability that is claimed. */
  private static synchronized EmbeddedPostgres server() {
    if (server == null && whyNone == null) {
      try {
        server = durable().start();
      } catch (IOException | RuntimeException e) {
        whyNone = "PostgreSQL cannot run here (it needs a user who is not root, or unshare): " + e;
      }
    }
    return server != null ? server : abort(whyNone);
  }

  static EmbeddedPostgres.Builder durable() {
    return EmbeddedPostgres.builder()
        .setServerConfig("fsync", "on")
        .setServerConfig("synchronous_commit", "on")
        .setServerConfig("full_page_writes", "on")
        .setServerConfig("max_connections", "200");
  }

  DatabaseAddress address() {
    return address;
  }

  public JournalDatabase open() {
    return open("node-1");
  }

  public JournalDatabase open(String name) {
    return JournalDatabase.open(address, "the test's database", name, () -> 1L);
  }

  Connection connect() throws SQLException {
    return DriverManager.getConnection(address.url(), address.user(), address.password());
  }

  /** Runs a statement behind the journal's back. */
  public void run(String sql) throws SQLException {
    try (Connection connection = connect();
        Statement statement = connection.createStatement()) {
      statement.execute(sql);
    }
  }

  /** Takes the last commits away, each of one own row, as a failover to a standby does. */
  void loseCommits(int count) throws SQLException {
    run(
        "UPDATE \"log_head\" SET \"commits\" = \"commits\" - %1$s, \"next_position\" ="
                .formatted(count)
            + " \"next_position\" - %1$s, \"next_lsn\" = \"next_lsn\" - %1$s;".formatted(count)
            + " DELETE FROM \"event_log\" WHERE \"position\" >= (SELECT \"next_position\" FROM"
            + " \"log_head\")");
  }

  /** Has sessions that begin from now on refuse to write, as a standby does, or no more. */
  void setReadOnly(boolean isReadOnly) throws SQLException {
    try (Connection connection =
            DriverManager.getConnection(address.url(), "postgres", address.password());
        Statement statement = connection.createStatement()) {
      statement.execute("SET default_transaction_read_only = off");
      statement.execute(
          "ALTER ROLE " + address.user() + " SET default_transaction_read_only = " + isReadOnly);
    }
  }

  /** Ends the sessions of this database's user, but for the one that does it. */
  void endConnections() throws SQLException {
    run(
        "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE usename = current_user AND"
            + " pid <> pg_backend_pid()");
  }

  public long number(String sql) throws SQLException {
    try (Connection connection = connect();
        Statement statement = connection.createStatement();
        ResultSet rows = statement.executeQuery(sql)) {
      rows.next();
      return rows.getLong(1);
    }
  }
}
