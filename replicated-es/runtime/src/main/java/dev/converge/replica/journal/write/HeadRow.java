package dev.converge.replica.journal.write;

import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.replica.journal.row.ReplicaTable;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;

/** The one row of the table {@code log_head}. */
public record HeadRow(
    long owner, long commits, long nextPosition, long nextLsn, long watermark, long indexedTo) {
  public static final String SET_INDEXED =
      "UPDATE \"log_head\" SET \"indexed_to\" = ? WHERE \"id\" = 1";

  public static final String SELECT =
      "SELECT \"owner\", \"commits\", \"next_position\", \"next_lsn\", \"promise\","
          + " \"indexed_to\" FROM \"log_head\" WHERE \"id\" = 1";

  /** The number of columns of {@link #SELECT}. */
  public static final int COLUMNS = 6;

  public static final String UPDATE =
      "UPDATE \"log_head\" SET \"commits\" = ?, \"next_position\" = ?, \"next_lsn\" = ?,"
          + " \"promise\" = ? WHERE \"id\" = 1";

  /** Runs a form of {@link #SELECT}. */
  public static HeadRow read(Connection connection, String sql) throws SQLException {
    try (PreparedStatement query = connection.prepareStatement(sql);
        ResultSet row = query.executeQuery()) {
      if (!row.next()) {
        throw missing();
      }
      return of(row);
    }
  }

  public static HeadRow of(ResultSet row) throws SQLException {
    return new HeadRow(
        row.getLong(1),
        row.getLong(2),
        row.getLong(3),
        row.getLong(4),
        row.getLong(5),
        row.getLong(6));
  }

  public static SQLException missing() {
    return new SQLException("the row of table log_head is missing; restore the database");
  }

  /** Returns the parameters of {@link #UPDATE}. */
  public static Object[] values(long commits, LogHead head) {
    return new Object[] {commits, head.nextPosition(), head.nextLsn(), head.watermark().packed()};
  }

  /** Returns whether this row lacks the claim of an owner, or one of its commits. */
  public boolean isBefore(long knownOwner, long knownCommits) {
    return owner < knownOwner || (owner == knownOwner && commits < knownCommits);
  }

  /** Reads the ends of the other logs, and returns the complete head. */
  public LogHead complete(Connection connection, ReplicaId self, ReplicaTable replicas)
      throws SQLException {
    LogHead head =
        new LogHead(
            self,
            nextPosition,
            nextLsn,
            LogHead.start(self).others(),
            HybridTimestamp.ofPacked(watermark));
    try (PreparedStatement query =
            connection.prepareStatement("SELECT \"origin\", \"next_lsn\" FROM \"log_held\"");
        ResultSet rows = query.executeQuery()) {
      while (rows.next()) {
        ReplicaId origin = replicas.replicaOf(rows.getInt(1));
        if (origin == null) {
          throw new SQLException("log_held refers to the unknown replica number " + rows.getInt(1));
        }
        head = head.holding(origin, rows.getLong(2) - 1);
      }
    }
    return head;
  }
}
