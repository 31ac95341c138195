package dev.converge.node.index.internal;

import dev.converge.crdt.clock.VersionVector;
import dev.converge.node.derived.DerivedFile;
import dev.converge.node.derived.DerivedTables;
import dev.converge.node.derived.Renewal;
import dev.converge.node.index.internal.IndexCatalog.Stored;
import dev.converge.node.index.internal.KeyRange.Position;
import dev.converge.node.index.internal.TextTables.Rewrite;
import dev.converge.pekko.SessionToken;
import dev.converge.replica.journal.JournalGroup;
import dev.converge.replica.journal.Tables;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/**
 * The SQLite file with one partition's indexes, and the log positions that they include. Any thread
 * may call {@link #read} and {@link #stored}; the other methods are for one thread at a time. All
 * but the getters block.
 */
public final class IndexFile implements AutoCloseable {
  private static final int FORMAT = 1;

  /** The version of a file with a text index. */
  private static final int FORMAT_WITH_TEXT = 2;

  private static final List<String> TABLES =
      List.of(
          "CREATE TABLE IF NOT EXISTS progress (format INTEGER PRIMARY KEY, replica TEXT NOT NULL,"
              + " up_to TEXT NOT NULL, seen TEXT NOT NULL, stamp INTEGER NOT NULL,"
              + " needs_scrub INTEGER NOT NULL)",
          "CREATE TABLE IF NOT EXISTS definition (number INTEGER PRIMARY KEY AUTOINCREMENT,"
              + " id TEXT NOT NULL, type TEXT NOT NULL, build_after TEXT, scanned INTEGER NOT NULL)",
          "CREATE TABLE IF NOT EXISTS entity (type TEXT NOT NULL, id TEXT NOT NULL,"
              + " stamp INTEGER NOT NULL, key_list BLOB NOT NULL, state BLOB, UNIQUE (type, id))",
          "CREATE TABLE IF NOT EXISTS entry (sort_key BLOB NOT NULL, id TEXT NOT NULL,"
              + " PRIMARY KEY (sort_key, id)) WITHOUT ROWID");

  private final DerivedTables tables;
  private final Renewal renewal;
  private final Supplier<VersionVector> held;

  private final AtomicLong scrubbed = new AtomicLong();
  private final List<IndexDefinition> textIndexes;
  private long erasures;

  /** The erasures for which a rewrite has started, and what is left of it. */
  private long rewritten;

  private Rewrite rewrite = Rewrite.NONE;
  private long stamp;
  private VersionVector upTo;
  private volatile Map<String, Stored> catalog = Map.of();

  /**
   * Opens or creates the file, and gives it exactly these indexes.
   *
   * @param held returns the journal's present log positions
   * @throws SQLException also if the file does not belong to this journal; delete it then
   */
  public IndexFile(
      Path directory,
      Renewal renewal,
      Supplier<VersionVector> held,
      List<IndexDefinition> indexes,
      JournalGroup group)
      throws SQLException {
    this.renewal = renewal;
    this.held = held;
    this.textIndexes = indexes.stream().filter(IndexDefinition::isText).toList();
    this.upTo = held.get(); // a new file gets the earlier rows from its builds
    this.tables = new DerivedTables(in(directory), TABLES, group);
    try {
      this.catalog = tables.write(connection -> resume(connection, indexes));
    } catch (SQLException | RuntimeException e) {
      tables.close();
      throw e;
    }
    if (erasures > 0 && textIndexes.isEmpty()) {
      scrub(erasures);
    }
  }

  static DerivedFile in(Path directory) {
    return new DerivedFile(directory, "indexes");
  }

  private Map<String, Stored> resume(Connection connection, List<IndexDefinition> indexes)
      throws SQLException {
    try (PreparedStatement query = connection.prepareStatement("SELECT * FROM progress");
        ResultSet row = query.executeQuery()) {
      if (row.next()) {
        if (row.getInt("format") != FORMAT && row.getInt("format") != FORMAT_WITH_TEXT) {
          throw new SQLException("it has format version " + row.getInt("format"));
        }
        if (!renewal.accepts(row.getString("replica"))) {
          throw new SQLException("it belongs to another incarnation");
        }
        if (!upTo.covers(renewal.cut(SessionToken.parse(row.getString("seen")).positions()))) {
          throw new SQLException("it includes events that the journal has lost");
        }
        upTo = renewal.cut(SessionToken.parse(row.getString("up_to")).positions());
        stamp = row.getLong("stamp");
        erasures = row.getLong("needs_scrub");
      }
    }
    try (PreparedStatement delete = connection.prepareStatement("DELETE FROM progress")) {
      delete.executeUpdate(); // its key is the format, which may change
    }
    if (IndexCatalog.define(connection, indexes)) {
      erasures++; // nothing would tell this file of later erasures of a dropped type
    }
    save(connection);
    return IndexCatalog.read(connection);
  }

  /** Stores the progress. States may be newer than {@link #upTo}, but not newer than "seen". */
  private int save(Connection connection) throws SQLException {
    try (PreparedStatement put =
        connection.prepareStatement("REPLACE INTO progress VALUES (?, ?, ?, ?, ?, ?)")) {
      put.setInt(1, textIndexes.isEmpty() ? FORMAT : FORMAT_WITH_TEXT);
      put.setString(2, renewal.owner());
      put.setString(3, SessionToken.of(upTo).text());
      put.setString(4, SessionToken.of(held.get()).text());
      put.setLong(5, stamp);
      put.setInt(6, erasures > scrubbed.get() ? 1 : 0);
      return put.executeUpdate();
    }
  }

  /**
   * Does a step of removing erased words from the text indexes, after which the file is scrubbed.
   * Returns whether more steps are needed.
   */
  public boolean removeErasedWords() throws SQLException {
    if (rewrite.isDone()) {
      if (textIndexes.isEmpty() || rewritten == erasures) {
        return false;
      }
      rewritten = erasures;
      rewrite =
          new Rewrite(textIndexes.stream().map(index -> stored(index).number()).toList(), false);
    }
    rewrite = tables.write(rewrite::step);
    if (rewrite.isDone()) {
      scrub(rewritten);
    }
    return !rewrite.isDone() || rewritten != erasures;
  }

  private void scrub(long requested) {
    tables.scrub().thenRun(() -> scrubbed.accumulateAndGet(requested, Math::max));
  }

  /** Returns the log positions up to which every row is reflected in the entries. */
  public VersionVector upTo() {
    return upTo;
  }

  /** Advances {@link #upTo}. That is stored with the next write, as repeating rows is harmless. */
  void advance(VersionVector positions) {
    upTo = upTo.merge(positions);
  }

  void saveProgress() throws SQLException {
    tables.write(this::save);
  }

  Renewal renewal() {
    return renewal;
  }

  public Stored stored(IndexDefinition index) {
    return Objects.requireNonNull(catalog.get(index.id()));
  }

  /** Replaces the entries of distinct entities, in one transaction. */
  public void write(IndexedType type, List<EntityEntries> entities) throws SQLException {
    List<Integer> numbers = type.indexes().stream().map(index -> stored(index).number()).toList();
    boolean hasErased = entities.stream().anyMatch(EntityEntries::isErased);
    erasures += hasErased ? 1 : 0;
    stamp++;
    catalog =
        tables.write(connection -> {
          IndexWrites writes = new IndexWrites(connection, type.name());
          writes.replace(entities, numbers, stamp);
          for (int i = 0; i < numbers.size(); i++) {
            if (textIndexes.contains(type.indexes().get(i))) {
              writes.replaceWords(entities, i, numbers.get(i));
            }
          }
          save(connection);
          return writes.changesMarkers() ? IndexCatalog.read(connection) : catalog;
        });
    if (hasErased && textIndexes.isEmpty()) {
      scrub(erasures);
    }
  }

  /** See {@link IndexCatalog#advance}. */
  public void advanceBuild(IndexedType type, String last, int count, boolean isDone)
      throws SQLException {
    catalog =
        tables.write(connection -> {
          IndexCatalog.advance(connection, type.name(), last, count, isDone);
          return IndexCatalog.read(connection);
        });
  }

  /** See {@link IndexWrites#move}. */
  public void move(IndexDefinition index, Position entry, long since, List<byte[]> targets)
      throws SQLException {
    tables.write(connection -> {
      new IndexWrites(connection, index.type().name())
          .move(stored(index).number(), entry, since, targets);
      // If the journal lost the firing that removed an entry, the file must not be used.
      return save(connection);
    });
  }

  /** Runs queries on one snapshot of the file; fails once the file is closed. */
  public <T> T read(Tables.Work<T> work) throws SQLException {
    return tables.read(work);
  }

  @Override
  public void close() {
    tables.close();
  }
}
