package dev.converge.node.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.converge.replica.journal.ActorBackup;
import dev.converge.replica.journal.BackupPart;
import dev.converge.replica.journal.DatabaseAddress;
import dev.converge.replica.journal.Servers;
import dev.converge.replica.postgres.SessionLimits;
import java.io.IOException;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/**
 * The tables of {@code pekko-persistence-jdbc} in the schema {@code NAME_actors}, as of one moment.
 * A page is text: the name of a table, a space, and a JSON array of its rows. An empty page is the
 * last.
 *
 * @param server the address of the schema {@code NAME}
 */
public record JdbcActorBackup(DatabaseAddress server) implements BackupPart {
  /** In the order that their foreign key needs. */
  private static final List<String> TABLES =
      List.of("event_journal", "event_tag", "snapshot", "durable_state");

  private static final int FETCHED_ROWS = 100;

  /** Begins a transaction that may last as long as the backup takes. */
  private Connection begin() throws SQLException {
    Connection connection = Servers.connect(server, SessionLimits.NONE);
    try {
      connection.setAutoCommit(false);
      execute(connection, "SET TRANSACTION ISOLATION LEVEL REPEATABLE READ");
      execute(
          connection,
          "SELECT set_config('search_path', quote_ident(left(current_schema(), 56) || '_actors'), true)");
      return connection;
    } catch (SQLException e) {
      connection.close();
      throw e;
    }
  }

  private static void execute(Connection connection, String sql) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      statement.execute(sql);
    }
  }

  @Override
  public boolean isEmpty() {
    try (Connection connection = begin()) {
      return isEmpty(connection);
    } catch (SQLException e) {
      throw ActorBackup.failure("read", e);
    }
  }

  private static boolean isEmpty(Connection connection) throws SQLException {
    for (String table : TABLES) {
      try (Statement query = connection.createStatement();
          ResultSet row = query.executeQuery("SELECT 1 FROM " + table + " LIMIT 1")) {
        if (row.next()) {
          return false;
        }
      }
    }
    return true;
  }

  @Override
  public void export(Pages out) throws IOException {
    try (Connection connection = begin()) {
      if (!isEmpty(connection)) {
        for (String table : TABLES) {
          export(connection, table, out);
        }
        out.add(new byte[0]);
      }
    } catch (SQLException e) {
      throw ActorBackup.failure("read", e);
    }
  }

  private static void export(Connection connection, String table, Pages out)
      throws SQLException, IOException {
    try (Statement query = connection.createStatement()) {
      query.setFetchSize(FETCHED_ROWS);
      try (ResultSet rows = query.executeQuery("SELECT row_to_json(t) FROM " + table + " t")) {
        boolean hasRow = rows.next();
        while (hasRow) {
          StringJoiner page = new StringJoiner(",", table + " [", "]");
          for (; hasRow && page.length() < PAGE_BYTES; hasRow = rows.next()) {
            page.add(rows.getString(1));
          }
          out.add(page.toString().getBytes(UTF_8));
        }
      }
    }
  }

  /** A restore into empty tables, in one transaction, which the last page commits. */
  public final class Restore implements Pages, AutoCloseable {
    private @Nullable Connection connection;

    @Override
    public void add(byte[] page) throws IOException {
      try {
        Connection open = connection == null ? begin() : connection;
        connection = open;
        if (page.length == 0) {
          finish(open);
          return;
        }
        String[] parts = new String(page, UTF_8).split(" ", 2);
        if (parts.length < 2 || !TABLES.contains(parts[0])) {
          throw new IOException("the backup has rows of an unknown table of persistent actors");
        }
        String insert =
            "INSERT INTO %1$s SELECT * FROM json_populate_recordset(NULL::%1$s, ?::json)"
                .formatted(parts[0]);
        try (PreparedStatement statement = open.prepareStatement(insert)) {
          statement.setString(1, parts[1]);
          statement.executeUpdate();
        }
      } catch (SQLException e) {
        throw ActorBackup.failure("restore", e);
      }
    }

    /** Lets new rows continue the offsets of the restored ones. */
    private static void finish(Connection connection) throws SQLException {
      String sql = "SELECT setval(pg_get_serial_sequence('%1$s', '%2$s'), max(%2$s)) FROM %1$s";
      execute(connection, sql.formatted("event_journal", "ordering"));
      execute(connection, sql.formatted("durable_state", "global_offset"));
      connection.commit();
    }

    @Override
    public void close() {
      try {
        if (connection != null) {
          connection.close();
        }
      } catch (SQLException e) {
        // The server ends the transaction when it loses the connection.
      }
    }
  }
}
