package dev.converge.node.index.internal;

import com.fasterxml.jackson.databind.node.ArrayNode;
import dev.converge.node.index.internal.KeyRange.Position;
import dev.converge.node.json.Json;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The queries of an {@link IndexFile}. An index is given by its number in that file. */
public final class IndexReads {
  public static final List<String> ALL_IDS = List.of("");

  private static final String IN_RANGE =
      " FROM entry WHERE (sort_key, id) > (?, ?) AND (sort_key, id) < (?, ?)";

  private IndexReads() {}

  /**
   * An entity's row.
   *
   * @param keys see {@link StoredKeys#list}
   * @param stamp the number of the transaction that last indexed it
   * @param state its JSON, if it is stored and was requested
   */
  @SuppressWarnings("ArrayRecordComponent") // never compared
  public record EntityRow(byte[] keys, long stamp, byte @Nullable [] state) {
    boolean has(int index, byte[] key) {
      return StoredKeys.parse(keys).contains(StoredKeys.of(index, key));
    }

    /** Returns its keys and markers in one index. */
    List<byte[]> keysIn(int index) {
      return StoredKeys.parse(keys).stream()
          .filter(stored -> StoredKeys.indexOf(stored) == index)
          .map(StoredKeys::withoutIndex)
          .toList();
    }
  }

  /** Returns the first entries of a range whose ids start with one of the prefixes. */
  public static List<Position> scan(
      Connection connection,
      int index,
      KeyRange range,
      List<String> prefixes,
      boolean isDescending,
      int limit)
      throws SQLException {
    String order = isDescending ? " ORDER BY sort_key DESC, id DESC" : " ORDER BY sort_key, id";
    String sql = "SELECT sort_key, id" + IN_RANGE + filter(prefixes) + order + " LIMIT ?";
    try (PreparedStatement query = connection.prepareStatement(sql)) {
      query.setInt(bind(query, index, range, prefixes), limit);
      List<Position> found = new ArrayList<>();
      try (ResultSet rows = query.executeQuery()) {
        while (rows.next()) {
          found.add(new Position(StoredKeys.withoutIndex(rows.getBytes(1)), rows.getString(2)));
        }
      }
      return found;
    }
  }

  /**
   * Passes the keys of a range to a visitor in their order, until that returns false. The range
   * must consist of whole keys, which spares SQLite a comparison of ids for each entry.
   */
  static void visit(
      Connection connection,
      int index,
      KeyRange range,
      List<String> prefixes,
      Predicate<byte[]> visitor)
      throws SQLException {
    String sql =
        "SELECT sort_key FROM entry WHERE sort_key >= ? AND sort_key < ?"
            + filter(prefixes)
            + " ORDER BY sort_key";
    try (PreparedStatement query = connection.prepareStatement(sql)) {
      query.setBytes(1, StoredKeys.of(index, range.after().key()));
      query.setBytes(2, StoredKeys.of(index, range.before().key()));
      bindFilter(query, 3, prefixes);
      try (ResultSet rows = query.executeQuery()) {
        boolean isWanted = true;
        while (isWanted && rows.next()) {
          isWanted = visitor.test(StoredKeys.withoutIndex(rows.getBytes(1)));
        }
      }
    }
  }

  public static long count(Connection connection, int index, KeyRange range, List<String> prefixes)
      throws SQLException {
    String sql = "SELECT count(*)" + IN_RANGE + filter(prefixes);
    try (PreparedStatement query = connection.prepareStatement(sql)) {
      bind(query, index, range, prefixes);
      try (ResultSet row = query.executeQuery()) {
        return row.next() ? row.getLong(1) : 0;
      }
    }
  }

  /** Counts {@code slice} entries at a time; returns empty if it is not wanted after a slice. */
  static OptionalLong countWhile(
      Connection connection,
      int index,
      KeyRange range,
      List<String> prefixes,
      int slice,
      BooleanSupplier isWanted)
      throws SQLException {
    long total = 0;
    KeyRange rest = range;
    Position end = entryAt(connection, index, rest, slice);
    while (end != null) {
      if (!isWanted.getAsBoolean()) {
        return OptionalLong.empty();
      }
      KeyRange part = new KeyRange(rest.after(), end);
      total += prefixes.contains("") ? slice : count(connection, index, part, prefixes);
      // Ranges exclude both of their ends, so no slice has this entry.
      total += prefixes.stream().anyMatch(end.id()::startsWith) ? 1 : 0;
      rest = new KeyRange(end, rest.before());
      end = entryAt(connection, index, rest, slice);
    }
    return OptionalLong.of(total + count(connection, index, rest, prefixes));
  }

  private static @Nullable Position entryAt(
      Connection connection, int index, KeyRange range, int offset) throws SQLException {
    String sql = "SELECT sort_key, id" + IN_RANGE + " ORDER BY sort_key, id LIMIT 1 OFFSET ?";
    try (PreparedStatement query = connection.prepareStatement(sql)) {
      query.setInt(bind(query, index, range, ALL_IDS), offset);
      try (ResultSet row = query.executeQuery()) {
        return row.next()
            ? new Position(StoredKeys.withoutIndex(row.getBytes(1)), row.getString(2))
            : null;
      }
    }
  }

  /** Filters in SQL, so that no entry outside a caller's scope can become its cursor. */
  private static String filter(List<String> prefixes) {
    return prefixes.contains("")
        ? ""
        : " AND 1 IN ("
            + String.join(", ", Collections.nCopies(prefixes.size(), "instr(id, ?)"))
            + ")";
  }

  /** Binds a range and a filter, and returns the number of the next parameter. */
  private static int bind(PreparedStatement query, int index, KeyRange range, List<String> prefixes)
      throws SQLException {
    query.setBytes(1, StoredKeys.of(index, range.after().key()));
    query.setString(2, range.after().id());
    query.setBytes(3, StoredKeys.of(index, range.before().key()));
    query.setString(4, range.before().id());
    return bindFilter(query, 5, prefixes);
  }

  private static int bindFilter(PreparedStatement query, int first, List<String> prefixes)
      throws SQLException {
    int next = first;
    if (!prefixes.contains("")) {
      for (String prefix : prefixes) {
        query.setString(next++, prefix);
      }
    }
    return next;
  }

  /** Returns the rows of those entities that have one, by id. */
  public static Map<String, EntityRow> rows(
      Connection connection, String type, List<String> ids, boolean withStates)
      throws SQLException {
    ArrayNode list = Json.array();
    for (String id : ids) {
      list.add(id);
    }
    // CROSS JOIN fixes the order of the loops: one look-up for each id.
    String sql =
        "SELECT entity.id, key_list, stamp, "
            + (withStates ? "state" : "NULL")
            + " FROM json_each(?) AS wanted CROSS JOIN entity"
            + " ON entity.type = ? AND entity.id = wanted.value";
    try (PreparedStatement query = connection.prepareStatement(sql)) {
      query.setString(1, new String(Json.show(list), StandardCharsets.UTF_8));
      query.setString(2, type);
      Map<String, EntityRow> found = new HashMap<>();
      try (ResultSet rows = query.executeQuery()) {
        while (rows.next()) {
          found.put(
              rows.getString(1),
              new EntityRow(rows.getBytes(2), rows.getLong(3), rows.getBytes(4)));
        }
      }
      return found;
    }
  }
}
