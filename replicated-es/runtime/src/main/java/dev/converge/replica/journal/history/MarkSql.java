package dev.converge.replica.journal.history;

import dev.converge.replica.journal.database.Statements;
import dev.converge.replica.journal.row.RowChecksum;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Statements on the table {@code history_mark}: a cache, of which any row may go at any time. */
public final class MarkSql {
  static final String INSERT =
      "INSERT INTO \"history_mark\" (\"persistence_id\", \"events\", \"position\", \"dots\","
          + " \"content\", \"crc\") VALUES (?, ?, ?, ?, ?, ?)";

  private MarkSql() {}

  /** Stores a mark, replacing one with the same number of events. */
  public static void save(
      Connection connection, String persistenceId, HistoryMark mark, byte[] content)
      throws SQLException {
    Statements.update(
        connection,
        "DELETE FROM \"history_mark\" WHERE \"persistence_id\" = ? AND \"events\" = ?",
        persistenceId,
        mark.events());
    Statements.update(
        connection,
        INSERT,
        persistenceId,
        mark.events(),
        mark.position(),
        mark.dots(),
        content,
        RowChecksum.of(content));
  }

  /** Returns an entity's marks, ordered by the number of events before them. */
  public static List<HistoryMark> marks(Connection connection, String persistenceId)
      throws SQLException {
    try (PreparedStatement query =
        connection.prepareStatement(
            "SELECT \"events\", \"position\", \"dots\" FROM \"history_mark\""
                + " WHERE \"persistence_id\" = ? AND \"events\" > ? ORDER BY \"events\"")) {
      query.setString(1, persistenceId);
      query.setLong(2, HistoryMark.SETTLED_STATE);
      try (ResultSet rows = query.executeQuery()) {
        List<HistoryMark> marks = new ArrayList<>();
        while (rows.next()) {
          marks.add(new HistoryMark(rows.getLong(1), rows.getLong(2), rows.getString(3)));
        }
        return marks;
      }
    }
  }

  /** Returns the content stored with a mark; null if it is missing or damaged. */
  public static byte @Nullable [] content(Connection connection, String persistenceId, long events)
      throws SQLException {
    try (PreparedStatement query =
        connection.prepareStatement(
            "SELECT \"content\", \"crc\" FROM \"history_mark\" WHERE \"persistence_id\" = ?"
                + " AND \"events\" = ?")) {
      query.setString(1, persistenceId);
      query.setLong(2, events);
      try (ResultSet row = query.executeQuery()) {
        byte[] content = row.next() ? row.getBytes(1) : null;
        return content == null || row.getInt(2) != RowChecksum.of(content) ? null : content;
      }
    }
  }

  /** Deletes those that need rows at or before {@code base}, which leave the journal. */
  public static void prune(Connection connection, String persistenceId, long base)
      throws SQLException {
    Statements.update(
        connection,
        "DELETE FROM \"history_mark\" WHERE \"persistence_id\" = ? AND \"position\" < ?",
        persistenceId,
        base);
  }

  public static void erase(Connection connection, String persistenceId) throws SQLException {
    prune(connection, persistenceId, Long.MAX_VALUE);
  }

  /** Deletes those of entities that were erased by a version which does not know this table. */
  public static void eraseLeft(Connection connection) throws SQLException {
    Statements.update(
        connection,
        "DELETE FROM \"history_mark\" WHERE \"persistence_id\" IN"
            + " (SELECT \"persistence_id\" FROM \"erased_entity\")");
  }
}
