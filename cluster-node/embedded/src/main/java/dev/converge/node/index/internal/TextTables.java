package dev.converge.node.index.internal;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * The two tables of a text index in an {@link IndexFile}, and their changes. {@code words_N} has
 * each entity's words, and its <em>place</em>: its {@link TextRank}, followed by a number that
 * tells ties apart. {@code text_N} is an FTS5 index of those words, with the place as its row id.
 */
final class TextTables {
  static final int TIE_BITS = 16;

  /** The letters of the longest prefix that has entries of its own. Stored indexes depend on it. */
  static final int INDEXED_PREFIX = 3;

  /** The pages that one step of a rewrite merges, while other updates wait. */
  private static final int MERGE_PAGES = 250;

  /** An index of this size has a segment of several pages, as FTS5 has at most 64 levels. */
  private static final int SMALL_PAGES = 128;

  private final Connection connection;
  private final String words;
  private final String text;

  TextTables(Connection connection, int index) {
    this.connection = connection;
    this.words = "words_" + index;
    this.text = "text_" + index;
  }

  void create() throws SQLException {
    execute(
        "CREATE TABLE "
            + words
            + " (id TEXT NOT NULL UNIQUE, place INTEGER NOT NULL UNIQUE, words TEXT NOT NULL)");
    // The prefixes have two and three letters, after the digit of the column.
    execute(
        "CREATE VIRTUAL TABLE "
            + text
            + " USING fts5(words, content='', columnsize=0, tokenize=ascii, prefix='"
            + (INDEXED_PREFIX + " " + (INDEXED_PREFIX + 1))
            + "')");
    command("usermerge", 2); // see Rewrite
    command("automerge", 8); // transactions are small, so the default, 4, would merge too often
  }

  void drop() throws SQLException {
    execute("DROP TABLE IF EXISTS " + text);
    execute("DROP TABLE IF EXISTS " + words);
  }

  /** Replaces the words of entities, by id; the empty string removes an entity. */
  void replace(Map<String, String> entities) throws SQLException {
    // FTS5 starts a new segment whenever a row id is lower than the previous one.
    NavigableMap<Long, String> removed = new TreeMap<>();
    NavigableMap<Long, String> added = new TreeMap<>();
    try (PreparedStatement get = prepare("SELECT place, words FROM " + words + " WHERE id = ?");
        PreparedStatement delete = prepare("DELETE FROM " + words + " WHERE id = ?");
        PreparedStatement put =
            prepare("INSERT INTO " + words + " VALUES (?, ?, ?) ON CONFLICT (place) DO NOTHING")) {
      for (Map.Entry<String, String> entity : entities.entrySet()) {
        get.setString(1, entity.getKey());
        String before = "";
        long place = 0;
        try (ResultSet row = get.executeQuery()) {
          if (row.next()) {
            place = row.getLong(1);
            before = row.getString(2);
          }
        }
        if (before.equals(entity.getValue())) {
          continue;
        }
        if (!before.isEmpty()) {
          removed.put(place, before);
          delete.setString(1, entity.getKey());
          delete.executeUpdate();
        }
        if (!entity.getValue().isEmpty()) {
          added.put(insert(put, entity.getKey(), entity.getValue()), entity.getValue());
        }
      }
    }
    write(
        "INSERT INTO %s (%s, rowid, words) VALUES ('delete', ?, ?)".formatted(text, text), removed);
    write("INSERT INTO " + text + " (rowid, words) VALUES (?, ?)", added);
  }

  /** Inserts an entity at the first free place of its rank, and returns that. */
  private static long insert(PreparedStatement put, String id, String words) throws SQLException {
    put.setString(1, id);
    put.setString(3, words);
    for (long place = TextRank.of(id, words) << TIE_BITS; ; place++) {
      put.setLong(2, place);
      if (put.executeUpdate() == 1) {
        return place;
      }
    }
  }

  private void write(String sql, NavigableMap<Long, String> rows) throws SQLException {
    if (rows.isEmpty()) {
      return;
    }
    try (PreparedStatement statement = prepare(sql)) {
      for (Map.Entry<Long, String> row : rows.entrySet()) {
        statement.setLong(1, row.getKey());
        statement.setString(2, row.getValue());
        statement.addBatch();
      }
      statement.executeBatch();
    }
  }

  /** FTS5 keeps tiny segments on one level, so a merge would not rid them of their markers. */
  private boolean refillIfSmall() throws SQLException {
    if (number(
            "SELECT count(*) FROM (SELECT id FROM %s_data LIMIT %s)".formatted(text, SMALL_PAGES))
        == SMALL_PAGES) {
      return false;
    }
    execute("INSERT INTO %s (%s) VALUES ('delete-all')".formatted(text, text));
    execute(
        "INSERT INTO %s (rowid, words) SELECT place, words FROM %s ORDER BY place"
            .formatted(text, words));
    return true;
  }

  private void startMergingAll() throws SQLException {
    // No entity has the place 0, and no search has this word.
    execute("INSERT INTO %s (rowid, words) VALUES (0, '%s')".formatted(text, Words.GAP));
    command("merge", -MERGE_PAGES); // a negative number selects all segments
  }

  /** Merges some pages, and returns whether there were any to merge. */
  private boolean merge() throws SQLException {
    long before = number("SELECT total_changes()");
    command("merge", MERGE_PAGES);
    return number("SELECT total_changes()") - before > 1; // the command itself counts as one
  }

  private long number(String sql) throws SQLException {
    try (PreparedStatement query = prepare(sql);
        ResultSet row = query.executeQuery()) {
      return row.next() ? row.getLong(1) : 0;
    }
  }

  private void command(String name, int value) throws SQLException {
    execute("INSERT INTO %s (%s, rank) VALUES ('%s', %s)".formatted(text, text, name, value));
  }

  private void execute(String sql) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      statement.execute(sql);
    }
  }

  private PreparedStatement prepare(String sql) throws SQLException {
    return connection.prepareStatement(sql);
  }

  /**
   * The rewriting of FTS5 indexes after an erasure, in steps. Immutable.
   *
   * <p>A deletion only adds markers, which repeat the deleted words. FTS5's {@code secure-delete}
   * does not help: it makes every update read the whole posting list of each word, and still leaves
   * words that separate pages. A merge drops the markers, but only if it writes to the highest
   * level of segments, and a merge of all segments does that only if they are on different levels.
   * So the rewrite first merges until each level has one segment, and then adds one to the lowest.
   *
   * @param indexes the numbers of those that are not rewritten yet
   * @param isMergingAll whether the last merge of the first has started
   */
  record Rewrite(List<Integer> indexes, boolean isMergingAll) {
    static final Rewrite NONE = new Rewrite(List.of(), false);

    boolean isDone() {
      return indexes.isEmpty();
    }

    /** Does one step, and returns the rest. */
    Rewrite step(Connection connection) throws SQLException {
      TextTables tables = new TextTables(connection, indexes.get(0));
      // The first call alone might always find the segments of new writes.
      boolean hasMerged = tables.merge();
      if (hasMerged && tables.merge()) {
        return this;
      }
      if (isMergingAll || tables.refillIfSmall()) {
        return new Rewrite(indexes.subList(1, indexes.size()), false);
      }
      tables.startMergingAll();
      return new Rewrite(indexes, true);
    }
  }
}
