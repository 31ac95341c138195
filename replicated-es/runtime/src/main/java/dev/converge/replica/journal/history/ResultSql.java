package dev.converge.replica.journal.history;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.replica.journal.database.Statements;
import dev.converge.replica.journal.row.RowChecksum;
import dev.converge.replica.wire.CborRecords;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;

/**
 * Statements on the stored results of folds. They share the table {@code history_mark}, so that
 * erasure, repair, compaction and imports remove them with the marks, also in older releases.
 */
public final class ResultSql {
  /** The key of an entity's first results. Later ones have lower keys, and marks higher ones. */
  static final long FIRST_KEY = -1_000;

  /** An index beyond the end of every history. */
  public static final long END = Long.MAX_VALUE / 2;

  private static final String RANGE =
      " FROM \"history_mark\" WHERE \"persistence_id\" = ? AND \"events\" BETWEEN ? AND ?";

  private ResultSql() {}

  /** Replaces the rows that begin at an index from {@code from} to before {@code to}. */
  public static void replace(
      Connection connection, String key, long from, long to, List<ResultRow> rows)
      throws SQLException {
    Statements.update(connection, "DELETE" + RANGE, key, FIRST_KEY - to + 1, FIRST_KEY - from);
    try (PreparedStatement insert = connection.prepareStatement(MarkSql.INSERT)) {
      for (ResultRow row : rows) {
        insert.setString(1, key);
        insert.setLong(2, FIRST_KEY - row.first());
        insert.setLong(3, row.position());
        insert.setString(4, text(row.stamp()));
        insert.setBytes(5, row.content());
        insert.setInt(6, RowChecksum.of(key, row.first(), row.content()));
        insert.addBatch();
      }
      insert.executeBatch();
    }
  }

  /** Returns the last row with one of the stamps that begins at or before an index, if intact. */
  public static Optional<byte[]> find(
      Connection connection, String key, long index, List<Long> stamps) throws SQLException {
    try (PreparedStatement query =
        connection.prepareStatement(
            "SELECT \"events\", \"content\", \"crc\""
                + RANGE
                + (" AND \"dots\" IN (?" + ", ?".repeat(stamps.size() - 1))
                + ") ORDER BY \"persistence_id\", \"events\" LIMIT 1")) {
      query.setString(1, key);
      query.setLong(2, FIRST_KEY - index);
      query.setLong(3, FIRST_KEY);
      for (int i = 0; i < stamps.size(); i++) {
        query.setString(4 + i, text(stamps.get(i)));
      }
      try (ResultSet row = query.executeQuery()) {
        byte[] content = row.next() ? row.getBytes(2) : null;
        return content != null
                && row.getInt(3) == RowChecksum.of(key, FIRST_KEY - row.getLong(1), content)
            ? Optional.of(content)
            : Optional.empty();
      }
    }
  }

  /** Older releases parse the column as a version vector, and try the smallest marks last. */
  private static String text(long stamp) {
    return CborRecords.vector(VersionVector.empty().with(new ReplicaId("r", stamp), 1));
  }
}
