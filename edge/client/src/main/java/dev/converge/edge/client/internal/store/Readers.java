package dev.converge.edge.client.internal.store;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.edge.client.core.EntityName;
import dev.converge.edge.protocol.Frame;
import dev.converge.node.json.Json;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The table {@code readers}: the groups of each state, and those of the user. It exists only on
 * devices whose user is subject to access rules.
 */
final class Readers {
  static final String TABLE = "readers";

  /** Group names are made from the fields of documents, so they are encrypted like states. */
  static final ContentColumn NAMES = new ContentColumn(TABLE, "names", "type", "id");

  /** The key of the user's row, whose first name is the token. No entity has an empty type. */
  private static final EntityName USER = new EntityName("", "");

  private final SqlDatabase database;
  private final StorageCipher cipher;

  /** Whether the table may exist; a transaction that created it may have been rolled back. */
  private boolean mayExist;

  Readers(SqlDatabase database, StorageCipher cipher) {
    this.database = database;
    this.cipher = cipher;
    this.mayExist = Tables.exists(database, TABLE);
  }

  /** Reads the groups of all states. Equal lists are one instance. */
  Map<EntityName, List<String>> ofStates(Tables.Interner shared) {
    Map<EntityName, List<String>> groups = new HashMap<>();
    if (exists()) {
      database.query(
          "SELECT type, id, names FROM readers WHERE type <> ''",
          row -> {
            EntityName name = shared.name(row.text(1), row.text(2));
            String names = NAMES.decrypt(cipher, row.text(3), name.type(), name.id());
            groups.put(name, shared.of(parse(names)));
          });
    }
    return groups;
  }

  Frame.@Nullable Access ofUser() {
    List<String> names =
        parse(exists() ? NAMES.read(database, cipher, USER.type(), USER.id()) : null);
    return names.isEmpty() ? null : new Frame.Access(names.subList(1, names.size()), names.get(0));
  }

  private static List<String> parse(@Nullable String json) {
    List<String> names = new ArrayList<>();
    if (json != null) {
      for (JsonNode name : StoredJson.parseOrKeep(json)) {
        names.add(name.asText());
      }
    }
    return List.copyOf(names);
  }

  /** Stores a change, within the caller's transaction. An empty list deletes its row. */
  void write(Map<EntityName, List<String>> groups) {
    if (groups.isEmpty() || (!mayExist && groups.values().stream().allMatch(List::isEmpty))) {
      return;
    }
    mayExist = true;
    if (!exists()) {
      database.execute(
          "CREATE TABLE readers (type TEXT, id TEXT, names TEXT, PRIMARY KEY (type, id))"
              + " WITHOUT ROWID");
    }
    groups.forEach(this::writeRow);
  }

  void writeUser(Frame.@Nullable Access access) {
    List<String> names = new ArrayList<>();
    if (access != null) {
      names.add(access.token());
      names.addAll(access.groups());
    }
    write(Map.of(USER, names));
  }

  private void writeRow(EntityName name, List<String> names) {
    if (names.isEmpty()) {
      database.execute("DELETE FROM readers WHERE type = ? AND id = ?", name.type(), name.id());
    } else {
      database.execute(
          "INSERT OR REPLACE INTO readers VALUES (?, ?, ?)",
          name.type(),
          name.id(),
          NAMES.encrypt(cipher, StoredJson.text(Json.tree(names)), name.type(), name.id()));
    }
  }

  private boolean exists() {
    return mayExist && Tables.exists(database, TABLE);
  }
}
