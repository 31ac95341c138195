package dev.converge.replica.journal.index;

import dev.converge.replica.sql.IdOrder;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;

/** Lists the persistence ids of events and snapshots. Blocks on the database. */
public final class PersistenceIds {
  /** The most rows in one query; those of one id beyond it are skipped by the index. */
  private static final int PAGE = 256;

  /** Many prefixes have few ids or none. */
  private static final int FIRST_PAGE = 8;

  public static final String FROM =
      "SELECT \"persistence_id\" FROM \"entity_run\" WHERE \"persistence_id\" >= ?"
          + " ORDER BY \"persistence_id\" LIMIT ?";

  private PersistenceIds() {}

  /**
   * Returns the first ids that start with {@code prefix} and come after {@code after}, in {@link
   * IdOrder}. O(limit · log rows), however many events they have.
   */
  public static List<String> list(
      Connection connection, EntityIndex index, String prefix, String after, int limit)
      throws SQLException {
    String from = IdOrder.BY_CODE_POINT.compare(after, prefix) < 0 ? prefix : behind(after);
    TreeSet<String> ids = new TreeSet<>(IdOrder.BY_CODE_POINT);
    // First what is in memory: it may become runs meanwhile, and would then be missed.
    ids.addAll(index.keysFrom(prefix, from, limit));
    for (String table : List.of("entity_run", "snapshot", "message_log")) {
      ids.addAll(distinct(connection, table, prefix, from, limit));
    }
    return ids.stream().takeWhile(id -> id.startsWith(prefix)).limit(limit).toList();
  }

  private static List<String> distinct(
      Connection connection, String table, String prefix, String from, int limit)
      throws SQLException {
    List<String> ids = new ArrayList<>();
    String next = from;
    while (ids.size() < limit) {
      int size = Math.min(ids.isEmpty() ? FIRST_PAGE : PAGE, limit - ids.size());
      List<String> page = page(connection, table, next, size);
      page.stream().distinct().forEach(ids::add);
      if (page.size() < size || !page.get(size - 1).startsWith(prefix)) {
        break;
      }
      next = behind(page.get(size - 1));
    }
    return ids;
  }

  /** Returns the ids of a table's first rows from an id on, in the database's order. */
  public static List<String> page(Connection connection, String table, String from, int rows)
      throws SQLException {
    try (PreparedStatement query = connection.prepareStatement(FROM.replace("entity_run", table))) {
      query.setString(1, from);
      query.setInt(2, rows);
      List<String> ids = new ArrayList<>();
      try (ResultSet found = query.executeQuery()) {
        while (found.next()) {
          ids.add(found.getString(1));
        }
      }
      return ids;
    }
  }

  /**
   * Returns the smallest possible id after {@code id}; a search with {@code >} would read all rows
   * of {@code id}.
   */
  static String behind(String id) {
    return id + '\u0001';
  }
}
