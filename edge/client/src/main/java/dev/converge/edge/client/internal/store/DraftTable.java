package dev.converge.edge.client.internal.store;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.edge.client.core.EntityName;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The table {@code draft}, which exists only on devices that have had a failed write. */
record DraftTable(SqlDatabase database, StorageCipher cipher) {
  static final String TABLE = "draft";
  static final ContentColumn VIEW = new ContentColumn(TABLE, "shown", "type", "id", "seq");

  List<DraftKey> keys() {
    List<DraftKey> keys = new ArrayList<>();
    if (Tables.exists(database, TABLE)) {
      database.query(
          "SELECT type, id, seq, at FROM draft",
          row ->
              keys.add(
                  new DraftKey(
                      new EntityName(String.valueOf(row.text(1)), String.valueOf(row.text(2))),
                      row.number(3),
                      row.number(4))));
    }
    return keys;
  }

  @Nullable JsonNode read(DraftKey key) {
    String text = VIEW.read(database, cipher, place(key));
    return text == null ? null : StoredJson.parseOrKeep(text);
  }

  /** Stores a change, within the caller's transaction. */
  void write(Map<DraftKey, JsonNode> added, List<DraftKey> removed) {
    database.execute(
        "CREATE TABLE IF NOT EXISTS draft (seq INT, at INT, type TEXT, id TEXT, shown TEXT,"
            + " PRIMARY KEY (type, id, seq))");
    added.forEach((key, view) ->
        database.execute(
            "INSERT OR REPLACE INTO draft VALUES (?, ?, ?, ?, ?)",
            key.seq(),
            key.at(),
            key.entity().type(),
            key.entity().id(),
            VIEW.encrypt(cipher, StoredJson.text(view), place(key))));
    removed.forEach(key ->
        database.execute("DELETE FROM draft WHERE type = ? AND id = ? AND seq = ?", place(key)));
  }

  private static Object[] place(DraftKey key) {
    return new Object[] {key.entity().type(), key.entity().id(), key.seq()};
  }
}
