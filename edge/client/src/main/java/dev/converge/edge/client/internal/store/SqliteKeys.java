package dev.converge.edge.client.internal.store;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Index keys in a plain database. The tables exist only once an index has been declared. Triggers
 * delete an entity's keys in the transaction that changes it, so the keys stay correct, and removed
 * data stays removed, also in runs that declare no index and under clients that know none.
 */
final class SqliteKeys implements KeyTable {
  private static final List<String> TABLES = List.of("index_type", "index_key", "index_stale");

  private static final List<String> CREATE_TABLES =
      List.of(
          "CREATE TABLE index_type (type TEXT PRIMARY KEY, definition TEXT) WITHOUT ROWID",
          "CREATE TABLE index_key (type TEXT, sort_key TEXT, id TEXT, PRIMARY KEY (type, sort_key))"
              + " WITHOUT ROWID",
          "CREATE INDEX index_key_entity ON index_key (type, id)",
          "CREATE TABLE index_stale (type TEXT, id TEXT, PRIMARY KEY (type, id)) WITHOUT ROWID");

  /** New writes need no trigger: entities with writes are marked whenever an index is opened. */
  private static final List<Trigger> TRIGGERS =
      List.of(
          new Trigger("index_state_inserted", "INSERT ON entity", "new"),
          new Trigger("index_state_updated", "UPDATE OF state ON entity", "new"),
          new Trigger("index_state_deleted", "DELETE ON entity", "old"),
          new Trigger("index_write_updated", "UPDATE OF command ON pending", "new"),
          new Trigger("index_write_deleted", "DELETE ON pending", "old"));

  private static final String SCAN =
      "SELECT sort_key, id FROM index_key WHERE type = ? AND sort_key >= ? AND sort_key < ?"
          + " ORDER BY sort_key";

  private record Trigger(String name, String event, String row) {
    /** Returns the statement. An entity of which nothing is left is not marked: its id must go. */
    String create() {
      String same = " WHERE type = " + row + ".type AND id = " + row + ".id";
      return ("CREATE TRIGGER " + name + " AFTER " + event)
          + (" WHEN " + row + ".type IN (SELECT type FROM index_type) BEGIN")
          + (" DELETE FROM index_key" + same + ";")
          + (" DELETE FROM index_stale" + same + ";")
          + (" INSERT INTO index_stale SELECT " + row + ".type, " + row + ".id")
          + (" WHERE EXISTS (SELECT 1 FROM entity" + same + ")")
          + (" OR EXISTS (SELECT 1 FROM pending" + same + "); END");
    }
  }

  private final SqlDatabase database;
  private final String type;

  private SqliteKeys(SqlDatabase database, String type) {
    this.database = database;
    this.type = type;
  }

  /** Opens the keys of a type. If their definition has changed, all entities become stale. */
  static SqliteKeys open(SqlDatabase database, String type, String definition) {
    database.transaction(() -> {
      if (!Tables.exists(database, "index_type")) {
        CREATE_TABLES.forEach(database::execute);
        TRIGGERS.forEach(trigger -> database.execute(trigger.create()));
      }
      String stored = database.value("SELECT definition FROM index_type WHERE type = ?", type);
      if (!definition.equals(stored)) {
        clear(database, type);
        database.execute("INSERT INTO index_type VALUES (?, ?)", type, definition);
        database.execute(
            "INSERT INTO index_stale SELECT type, id FROM entity WHERE type = ?", type);
      }
      database.execute(
          "INSERT OR IGNORE INTO index_stale SELECT type, id FROM pending WHERE type = ?", type);
    });
    return new SqliteKeys(database, type);
  }

  /** Deletes the keys of a type. */
  static void drop(SqlDatabase database, String type) {
    if (Tables.exists(database, "index_type")) {
      database.transaction(() -> clear(database, type));
    }
  }

  private static void clear(SqlDatabase database, String type) {
    TABLES.forEach(table -> database.execute("DELETE FROM " + table + " WHERE type = ?", type));
  }

  /** Removes the tables and triggers, within the caller's transaction. */
  static void dropAll(SqlDatabase database) {
    if (Tables.exists(database, "index_type")) {
      TRIGGERS.forEach(trigger -> database.execute("DROP TRIGGER " + trigger.name()));
      TABLES.forEach(table -> database.execute("DROP TABLE " + table));
    }
  }

  @Override
  public List<String> stale(int limit) {
    List<String> ids = new ArrayList<>();
    database.query(
        "SELECT id FROM index_stale WHERE type = ? LIMIT ?",
        row -> ids.add(String.valueOf(row.text(1))),
        type,
        limit);
    return ids;
  }

  @Override
  public void replace(Map<String, List<String>> keysById) {
    database.transaction(() -> keysById.forEach(this::replaceKeys));
  }

  private void replaceKeys(String id, List<String> keys) {
    database.execute("DELETE FROM index_key WHERE type = ? AND id = ?", type, id);
    database.execute("DELETE FROM index_stale WHERE type = ? AND id = ?", type, id);
    keys.forEach(key -> database.execute("INSERT INTO index_key VALUES (?, ?, ?)", type, key, id));
  }

  @Override
  public List<Entry> scan(String from, String to, boolean isDescending, int limit) {
    List<Entry> page = new ArrayList<>();
    database.query(
        SCAN + (isDescending ? " DESC LIMIT ?" : " LIMIT ?"),
        row -> page.add(new Entry(String.valueOf(row.text(1)), String.valueOf(row.text(2)))),
        type,
        from,
        to,
        limit);
    return page;
  }
}
