package dev.converge.node.index.internal;

import dev.converge.node.index.internal.IndexReads.EntityRow;
import dev.converge.node.index.internal.KeyRange.Position;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The changes of one transaction to the entries of one type, executed in batches. */
final class IndexWrites {
  private final Connection connection;
  private final String type;
  private final List<Position> removed = new ArrayList<>();
  private final List<Position> added = new ArrayList<>();
  private boolean changesMarkers;

  IndexWrites(Connection connection, String type) {
    this.connection = connection;
    this.type = type;
  }

  /**
   * Replaces the entries of distinct entities.
   *
   * @param indexes the numbers of the type's indexes, in the order of {@link EntityEntries#keys}
   */
  void replace(List<EntityEntries> entities, List<Integer> indexes, long stamp)
      throws SQLException {
    List<String> ids = entities.stream().map(EntityEntries::id).toList();
    Map<String, EntityRow> before = IndexReads.rows(connection, type, ids, false);
    try (PreparedStatement put =
            connection.prepareStatement(
                "INSERT INTO entity (type, id, stamp, key_list, state) VALUES (?, ?, ?, ?, ?)"
                    + " ON CONFLICT (type, id) DO UPDATE SET stamp = excluded.stamp,"
                    + " key_list = excluded.key_list, state = excluded.state");
        PreparedStatement delete =
            connection.prepareStatement("DELETE FROM entity WHERE type = ? AND id = ?")) {
      for (EntityEntries entity : entities) {
        Set<byte[]> keys = StoredKeys.newSet();
        for (int i = 0; i < indexes.size(); i++) {
          for (byte[] key : entity.keys().get(i)) {
            // The words of a text index are in its own tables.
            boolean isText = key[0] == IndexKeys.TEXT;
            keys.add(StoredKeys.of(indexes.get(i), isText ? IndexKeys.tag(IndexKeys.TEXT) : key));
          }
        }
        EntityRow old = before.get(entity.id());
        compare(entity.id(), old, keys);
        if (!keys.isEmpty()) {
          put.setString(1, type);
          put.setString(2, entity.id());
          put.setLong(3, stamp);
          put.setBytes(4, StoredKeys.list(keys));
          put.setBytes(5, entity.state());
          put.addBatch();
        } else if (old != null) {
          delete.setString(1, type);
          delete.setString(2, entity.id());
          delete.addBatch();
        }
      }
      put.executeBatch();
      delete.executeBatch();
    }
    writeEntries();
  }

  /**
   * Replaces the words of distinct entities in a text index.
   *
   * @param position that of the index in {@link EntityEntries#keys}
   */
  void replaceWords(List<EntityEntries> entities, int position, int index) throws SQLException {
    Map<String, String> words = new LinkedHashMap<>();
    for (EntityEntries entity : entities) {
      Stream<byte[]> keys = entity.keys().get(position).stream();
      words.put(
          entity.id(),
          keys.filter(key -> key[0] == IndexKeys.TEXT).map(Words::in).findAny().orElse(""));
    }
    new TextTables(connection, index).replace(words);
  }

  /** Gives an entry other keys, or none, unless its entity was indexed since {@code stamp}. */
  void move(int index, Position entry, long stamp, List<byte[]> targets) throws SQLException {
    EntityRow row = IndexReads.rows(connection, type, List.of(entry.id()), false).get(entry.id());
    if (row == null || row.stamp() != stamp || !row.has(index, entry.key())) {
      return;
    }
    Set<byte[]> keys = StoredKeys.parse(row.keys());
    keys.remove(StoredKeys.of(index, entry.key()));
    targets.forEach(target -> keys.add(StoredKeys.of(index, target)));
    compare(entry.id(), row, keys);
    String sql =
        keys.isEmpty()
            ? "DELETE FROM entity WHERE type = ?1 AND id = ?2"
            : "UPDATE entity SET key_list = ?3 WHERE type = ?1 AND id = ?2";
    try (PreparedStatement update = connection.prepareStatement(sql)) {
      update.setString(1, type);
      update.setString(2, entry.id());
      if (!keys.isEmpty()) {
        update.setBytes(3, StoredKeys.list(keys));
      }
      update.executeUpdate();
    }
    writeEntries();
  }

  /** Returns whether an entity has gained or lost a marker. */
  boolean changesMarkers() {
    return changesMarkers;
  }

  private void compare(String id, @Nullable EntityRow old, Set<byte[]> keys) {
    Set<byte[]> former = old == null ? StoredKeys.newSet() : StoredKeys.parse(old.keys());
    for (byte[] key : keys) {
      if (!former.remove(key)) {
        added.add(new Position(key, id));
      }
    }
    for (byte[] key : former) {
      removed.add(new Position(key, id));
    }
  }

  private void writeEntries() throws SQLException {
    execute("DELETE FROM entry WHERE sort_key = ? AND id = ?", removed);
    execute("INSERT INTO entry (sort_key, id) VALUES (?, ?)", added);
  }

  private void execute(String sql, List<Position> entries) throws SQLException {
    if (entries.isEmpty()) {
      return;
    }
    entries.sort(Position.ORDER); // so that each page is visited once
    try (PreparedStatement statement = connection.prepareStatement(sql)) {
      for (Position entry : entries) {
        byte[] key = entry.key();
        changesMarkers |=
            key[Integer.BYTES] < IndexKeys.NULL
                && !IndexKeys.isRepeat(StoredKeys.withoutIndex(key));
        statement.setBytes(1, entry.key());
        statement.setString(2, entry.id());
        statement.addBatch();
      }
      statement.executeBatch();
    }
  }
}
