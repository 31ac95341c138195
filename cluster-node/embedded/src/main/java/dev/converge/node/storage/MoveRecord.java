package dev.converge.node.storage;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;

/**
 * An unfinished move, in a partition's row of the {@link Placement}.
 *
 * @param target as in {@link Placement#urls}
 * @param aside the schema on the source that has the tables once they are fenced
 */
record MoveRecord(String target, String aside) {
  static Optional<MoveRecord> read(Connection connection, int partition) throws SQLException {
    List<String> values =
        Sql.strings(
            connection,
            "SELECT unnest(ARRAY[moving_to, fenced_schema]) FROM "
                + Placement.TABLE
                + " WHERE partition = ? AND moving_to IS NOT NULL",
            partition);
    return values.isEmpty()
        ? Optional.empty()
        : Optional.of(new MoveRecord(values.get(0), values.get(1)));
  }

  int begin(Connection connection, int partition) throws SQLException {
    return Sql.update(
        connection, set("moving_to = ?, fenced_schema = ?"), target, aside, partition);
  }

  int complete(Connection connection, int partition) throws SQLException {
    return Sql.update(
        connection, set("server = ?, moving_to = NULL, fenced_schema = NULL"), target, partition);
  }

  static int cancel(Connection connection, int partition) throws SQLException {
    return Sql.update(connection, set("moving_to = NULL, fenced_schema = NULL"), partition);
  }

  private static String set(String columns) {
    return "UPDATE " + Placement.TABLE + " SET " + columns + " WHERE partition = ?";
  }
}
