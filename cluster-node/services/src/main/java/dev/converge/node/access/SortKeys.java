package dev.converge.node.access;

import dev.converge.entity.internal.types.Keys;
import dev.converge.node.index.internal.KeyRange;
import dev.converge.node.index.internal.KeyRange.Position;
import dev.converge.node.index.internal.SortedCandidates;
import dev.converge.node.index.internal.SortedCandidates.Scan;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * The keys of secondary indexes in a {@link GroupFile}: by entity, and for each of the entity's
 * groups in their order. A user's page is then a merge of one range for each group. They are in
 * this file so that a key and its groups change in one transaction. Not thread-safe.
 */
final class SortKeys {

  static final List<String> TABLES =
      List.of(
          "CREATE TABLE IF NOT EXISTS sort_index (number INTEGER PRIMARY KEY, id TEXT NOT NULL UNIQUE,"
              + " build_after TEXT)",
          "CREATE TABLE IF NOT EXISTS sort_key (entity TEXT NOT NULL, number INTEGER NOT NULL,"
              + " bytes BLOB NOT NULL, PRIMARY KEY (entity, number, bytes)) WITHOUT ROWID",
          "CREATE TABLE IF NOT EXISTS sorted (number INTEGER NOT NULL, grp TEXT NOT NULL,"
              + " bytes BLOB NOT NULL, id TEXT NOT NULL, PRIMARY KEY (number, grp, bytes, id))"
              + " WITHOUT ROWID");

  /** Replaces keys that are unknown or too many. It precedes the range of every query. */
  static final List<byte[]> UNSORTED = List.of(new byte[] {0});

  private static final KeyRange UNSORTED_RANGE = KeyRange.of(new byte[] {0}, new byte[] {0, 0});

  /** Bounds the rows of an entity, which has each key in each of its groups. */
  private static final int MAX_KEYS = 32;

  private static final int MAX_UNSORTED = 1_000;

  private final StatementCache sql;

  /** An index that has the keys of the entities up to an id. */
  record Build(String index, String after) {}

  @SuppressWarnings("ArrayRecordComponent") // compared by ORDER only
  private record SortKey(long number, byte[] bytes) {
    static final Comparator<SortKey> ORDER =
        Comparator.comparingLong(SortKey::number).thenComparing(SortKey::bytes, Arrays::compare);
  }

  SortKeys(StatementCache sql) {
    this.sql = sql;
  }

  /**
   * Leaves exactly these indexes, and returns whether it has dropped any.
   *
   * @param isNewFile whether the build of the groups will visit every entity anyway
   */
  boolean define(Set<String> indexes, boolean isNewFile) throws SQLException {
    Set<String> dropped = sql.texts("SELECT id FROM sort_index");
    dropped.removeAll(indexes);
    for (String index : dropped) {
      long number = numberOf(index);
      for (String table : List.of("sorted", "sort_key", "sort_index")) {
        sql.update("DELETE FROM " + table + " WHERE number = ?", number);
      }
    }
    for (String index : indexes) {
      sql.update(
          "INSERT OR IGNORE INTO sort_index VALUES (NULL, ?, iif(?, NULL, ''))", index, isNewFile);
    }
    return !dropped.isEmpty();
  }

  private long numberOf(String index) throws SQLException {
    return sql.number("SELECT number FROM sort_index WHERE id = ?", index);
  }

  List<Build> builds() throws SQLException {
    List<Build> builds = new ArrayList<>();
    sql.query(
        "SELECT id, build_after FROM sort_index WHERE build_after IS NOT NULL",
        row -> builds.add(new Build(row.getString(1), row.getString(2))));
    return builds;
  }

  /** Stores the last id that a build has reached; empty ends it. */
  void advance(String index, String last) throws SQLException {
    sql.update("UPDATE sort_index SET build_after = nullif(?, '') WHERE id = ?", last, index);
  }

  /** Replaces an entity's keys, given for all indexes of its type, in its present groups. */
  void set(String entity, Map<String, List<byte[]>> byIndex) throws SQLException {
    if (byIndex.isEmpty()) {
      return;
    }
    Set<SortKey> former = keysOf(entity);
    String id = Keys.idOf(entity);
    for (Map.Entry<String, List<byte[]>> index : byIndex.entrySet()) {
      long number = numberOf(index.getKey());
      for (byte[] key : bounded(index.getValue())) {
        if (!former.remove(new SortKey(number, key))) {
          sql.update("REPLACE INTO sort_key VALUES (?, ?, ?)", entity, number, key);
          sql.update(
              "REPLACE INTO sorted SELECT ?, grp, ?, ? FROM entry WHERE entity = ? AND left_at = 0",
              number,
              key,
              id,
              entity);
        }
      }
    }
    for (SortKey key : former) {
      sql.update(
          "DELETE FROM sort_key WHERE entity = ? AND number = ? AND bytes = ?",
          entity,
          key.number(),
          key.bytes());
      sql.update(
          "DELETE FROM sorted WHERE number = ? AND bytes = ? AND id = ?"
              + " AND grp IN (SELECT grp FROM entry WHERE entity = ?)",
          key.number(),
          key.bytes(),
          id,
          entity);
    }
  }

  /** Returns whether {@link #set} would change nothing. */
  boolean has(String entity, Map<String, List<byte[]>> byIndex) throws SQLException {
    Set<SortKey> keys = new TreeSet<>(SortKey.ORDER);
    for (Map.Entry<String, List<byte[]>> index : byIndex.entrySet()) {
      long number = numberOf(index.getKey());
      bounded(index.getValue()).forEach(key -> keys.add(new SortKey(number, key)));
    }
    return byIndex.isEmpty() || keys.equals(keysOf(entity));
  }

  private static List<byte[]> bounded(List<byte[]> keys) {
    return keys.size() > MAX_KEYS ? UNSORTED : keys;
  }

  private Set<SortKey> keysOf(String entity) throws SQLException {
    Set<SortKey> keys = new TreeSet<>(SortKey.ORDER);
    sql.query(
        "SELECT number, bytes FROM sort_key WHERE entity = ?",
        row -> keys.add(new SortKey(row.getLong(1), row.getBytes(2))),
        entity);
    return keys;
  }

  /** Adds an entity's keys to a group, or removes them; returns their number. */
  int move(String entity, String group, boolean leaves) throws SQLException {
    Set<SortKey> keys = keysOf(entity);
    for (SortKey key : keys) {
      sql.update(
          leaves
              ? "DELETE FROM sorted WHERE number = ? AND grp = ? AND bytes = ? AND id = ?"
              : "REPLACE INTO sorted VALUES (?, ?, ?, ?)",
          key.number(),
          group,
          key.bytes(),
          Keys.idOf(entity));
    }
    return keys.size();
  }

  /** Returns empty if the index is not built here, or too many of the entities are unsorted. */
  Optional<SortedCandidates> scan(Set<String> groups, Scan scan) throws SQLException {
    long number =
        sql.number(
            "SELECT number FROM sort_index WHERE id = ? AND build_after IS NULL", scan.index());
    if (number == 0) {
      return Optional.empty();
    }
    List<Position> unsorted =
        first(
            number,
            groups,
            new Scan(scan.index(), UNSORTED_RANGE, scan.prefixes(), false, MAX_UNSORTED));
    return unsorted.size() == MAX_UNSORTED
        ? Optional.empty()
        : Optional.of(
            new SortedCandidates(
                first(number, groups, scan), unsorted.stream().map(Position::id).toList()));
  }

  private List<Position> first(long number, Set<String> groups, Scan scan) throws SQLException {
    String query =
        "SELECT bytes, id FROM sorted WHERE number = ? AND grp = ?"
            + " AND (bytes, id) > (?, ?) AND (bytes, id) < (?, ?)"
            + (scan.isDescending() ? " ORDER BY bytes DESC, id DESC" : " ORDER BY bytes, id");
    Position after = scan.range().after();
    Position before = scan.range().before();
    Comparator<Position> order = scan.order();
    NavigableSet<Position> first = new TreeSet<>(order);
    StatementCache.Rows merge =
        row -> {
          Position entry = new Position(row.getBytes(1), row.getString(2));
          if (scan.prefixes().stream().anyMatch(entry.id()::startsWith)
              && first.add(entry)
              && first.size() > scan.limit()) {
            first.remove(first.last());
          }
          return first.size() < scan.limit() || order.compare(entry, first.last()) < 0;
        };
    for (String group : groups) {
      sql.query(query, merge, number, group, after.key(), after.id(), before.key(), before.id());
    }
    return List.copyOf(first);
  }
}
