package dev.converge.node.index.internal;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The table of the indexes in an {@link IndexFile}, with the progress of their builds. */
public final class IndexCatalog {
  private IndexCatalog() {}

  /**
   * An index in one file.
   *
   * @param number starts its keys; never reused, as entities may still list keys of a dropped index
   * @param buildAfter the id after which its build continues; null once it is built
   * @param scanned the number of entities that its build has read
   * @param unreadable the number of entities that it omits
   */
  public record Stored(int number, @Nullable String buildAfter, long scanned, long unreadable) {
    public boolean isBuilt() {
      return buildAfter == null;
    }
  }

  /** Returns the indexes by {@link IndexDefinition#id}. */
  static Map<String, Stored> read(Connection connection) throws SQLException {
    Map<String, Stored> all = new HashMap<>();
    try (PreparedStatement query =
            connection.prepareStatement("SELECT id, number, build_after, scanned FROM definition");
        ResultSet rows = query.executeQuery()) {
      while (rows.next()) {
        int number = rows.getInt(2);
        long unreadable =
            IndexReads.count(
                connection, number, EntityEntries.UNREADABLE_MARKERS, IndexReads.ALL_IDS);
        all.put(
            rows.getString(1), new Stored(number, rows.getString(3), rows.getLong(4), unreadable));
      }
    }
    return Map.copyOf(all);
  }

  /** Adds and drops indexes so that the file has exactly these; returns whether it dropped any. */
  static boolean define(Connection connection, List<IndexDefinition> wanted) throws SQLException {
    Map<String, Stored> present = read(connection);
    for (IndexDefinition index : wanted) {
      if (!present.containsKey(index.id())) {
        String type = index.type().name();
        run(connection, "INSERT INTO definition VALUES (NULL, ?, ?, '', 0)", index.id(), type);
        if (index.isText()) {
          new TextTables(
                  connection, Objects.requireNonNull(read(connection).get(index.id())).number())
              .create();
        }
        // The unfinished indexes of a type share one pass over its entities.
        run(
            connection,
            "UPDATE definition SET build_after = '', scanned = 0"
                + " WHERE type = ? AND build_after IS NOT NULL",
            type);
      }
    }
    Set<String> ids = wanted.stream().map(IndexDefinition::id).collect(Collectors.toSet());
    boolean hasDropped = false;
    for (Map.Entry<String, Stored> index : present.entrySet()) {
      if (!ids.contains(index.getKey())) {
        drop(connection, index.getValue().number());
        hasDropped = true;
      }
    }
    if (hasDropped) {
      try (Statement statement = connection.createStatement()) {
        statement.execute("DELETE FROM entity WHERE type NOT IN (SELECT type FROM definition)");
      }
    }
    return hasDropped;
  }

  private static void drop(Connection connection, int number) throws SQLException {
    run(connection, "DELETE FROM definition WHERE number = ?", number);
    new TextTables(connection, number).drop();
    run(
        connection,
        "DELETE FROM entry WHERE sort_key >= ? AND sort_key < ?",
        StoredKeys.of(number, new byte[0]),
        StoredKeys.of(number + 1, new byte[0]));
  }

  /** Records that a type's unfinished indexes have read {@code count} more entities. */
  static void advance(Connection connection, String type, String last, int count, boolean isDone)
      throws SQLException {
    run(
        connection,
        "UPDATE definition SET build_after = iif(?, NULL, ?), scanned = scanned + ?"
            + " WHERE type = ? AND build_after IS NOT NULL",
        isDone ? 1 : 0,
        last,
        count,
        type);
  }

  private static void run(Connection connection, String sql, Object... values) throws SQLException {
    try (PreparedStatement statement = connection.prepareStatement(sql)) {
      for (int i = 0; i < values.length; i++) {
        statement.setObject(i + 1, values[i]);
      }
      statement.executeUpdate();
    }
  }
}
