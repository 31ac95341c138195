package dev.converge.replica.journal.index;

import dev.converge.entity.internal.types.EventRecord;
import dev.converge.replica.journal.database.Statements;
import dev.converge.replica.wire.EventOrder;
import dev.converge.replica.wire.EventRecordCodec;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * The set of erased entities. The table {@code erased_entity} has their records. Memory has a hash
 * of each key, because every write and read checks the set, even while the database is unreachable.
 * Only the commit thread adds; any thread may read.
 *
 * <p>The contents of an entity's rows are hidden as soon as it is in this set, even while they are
 * still being overwritten.
 */
public final class ErasedEntities {
  /** The progress of an erasure. The numbers are part of the storage format. */
  public enum Stage {
    /** Rows and snapshots may still be there. */
    DECIDED(0),
    /** The contents are gone from the journal; an archive may still have rows compacted earlier. */
    IN_JOURNAL(1),
    /** Nothing is left. */
    DONE(2);

    private final int code;

    Stage(int code) {
      this.code = code;
    }
  }

  /** The number of records that are cached, and of keys in one answer. */
  public static final int PAGE = 1_000;

  private volatile KeyHashes all = new KeyHashes();

  /** The entities at {@link Stage#DECIDED}. */
  private final Set<String> decided = ConcurrentHashMap.newKeySet();

  /** The entities of which only rows without contents are stored, and no record. */
  private final Set<String> withoutRecord = ConcurrentHashMap.newKeySet();

  /** The first record of recently erased entities. Guarded by itself. */
  private final Map<String, EventRecord> records = new LinkedHashMap<>();

  /** False only if no entity is at {@link Stage#IN_JOURNAL}. */
  private volatile boolean mayBeInArchive;

  private volatile Runnable listener = () -> {};

  /** Runs {@code task} whenever there is something to overwrite. */
  public void onDecided(Runnable task) {
    listener = task;
  }

  public boolean contains(String key) {
    return all.contains(key);
  }

  /** Returns whether an entity is erased, but no record of that is stored. */
  public boolean lacksRecord(String key) {
    return withoutRecord.contains(key);
  }

  /** Returns the first record of an entity's erasure, if it is cached. */
  public @Nullable EventRecord cached(String key) {
    synchronized (records) {
      return records.get(key);
    }
  }

  private void cache(String key, EventRecord record) {
    synchronized (records) {
      records.put(key, record);
      if (records.size() > PAGE) {
        records.remove(records.keySet().iterator().next());
      }
    }
  }

  /** Reads the first record of an entity's erasure; null while only erased rows have come. */
  public static @Nullable EventRecord stored(Connection connection, String key)
      throws SQLException {
    try (PreparedStatement query =
        connection.prepareStatement(
            "SELECT \"record\" FROM \"erased_entity\" WHERE \"persistence_id\" = ?")) {
      query.setString(1, key);
      try (ResultSet row = query.executeQuery()) {
        byte[] record = row.next() ? row.getBytes(1) : null;
        return record == null ? null : EventRecordCodec.decode(record);
      }
    }
  }

  /** Returns whether the contents of some entity are still being overwritten. */
  public boolean hasDecided() {
    return !decided.isEmpty();
  }

  /** Returns the entities whose contents are still to be overwritten, sorted. */
  public Set<String> decided() {
    synchronized (decided) {
      return new TreeSet<>(decided);
    }
  }

  /** Returns up to ten pages of the entities at {@link Stage#IN_JOURNAL}, sorted. One caller. */
  public Set<String> inArchive(DataSource source) throws SQLException {
    Set<String> keys = new TreeSet<>();
    if (!mayBeInArchive) {
      return keys;
    }
    mayBeInArchive = false; // before the query, which may miss an entity that advances meanwhile
    boolean isEmpty = false;
    try (Connection connection = source.getConnection();
        PreparedStatement query =
            connection.prepareStatement(
                "SELECT \"persistence_id\" FROM \"erased_entity\" WHERE \"stage\" = ? LIMIT ?")) {
      query.setInt(1, Stage.IN_JOURNAL.code);
      query.setInt(2, 10 * PAGE);
      try (ResultSet rows = query.executeQuery()) {
        while (rows.next()) {
          keys.add(rows.getString(1));
        }
      }
      isEmpty = keys.isEmpty();
    } finally {
      if (!isEmpty) {
        mayBeInArchive = true;
      }
    }
    return keys;
  }

  /** Returns the first of two records in the order of all events; the same at every replica. */
  public static @Nullable EventRecord first(@Nullable EventRecord a, @Nullable EventRecord b) {
    return a == null || b == null
        ? (a == null ? b : a)
        : EventOrder.OF_RECORDS.compare(a, b) <= 0 ? a : b;
  }

  /** Reloads the set. Overwritten contents may have reappeared if the database has lost commits. */
  public void read(Connection connection) throws SQLException {
    KeyHashes found = new KeyHashes();
    Set<String> unfinished = new HashSet<>();
    withoutRecord.clear();
    try (PreparedStatement query =
        connection.prepareStatement(
            "SELECT \"persistence_id\", \"stage\", \"record\" IS NULL FROM \"erased_entity\"")) {
      query.setFetchSize(PAGE);
      try (ResultSet rows = query.executeQuery()) {
        while (rows.next()) {
          found.add(rows.getString(1));
          if (rows.getBoolean(3)) {
            withoutRecord.add(rows.getString(1));
          }
          if (rows.getInt(2) <= Stage.DECIDED.code) {
            unfinished.add(rows.getString(1));
          }
        }
      }
    }
    replace(found, unfinished);
    if (hasDecided()) {
      listener.run();
    }
  }

  private void replace(KeyHashes keys, Set<String> unfinished) {
    synchronized (decided) {
      decided.addAll(unfinished);
      decided.retainAll(unfinished);
      all = keys;
    }
    mayBeInArchive = true;
    synchronized (records) {
      records.clear();
    }
  }

  /**
   * Writes what a batch erases.
   *
   * @param erasing by entity the first record in the batch, if one is in it; is changed to the
   *     first of all records
   */
  public void write(Connection connection, Map<String, @Nullable EventRecord> erasing)
      throws SQLException {
    for (Map.Entry<String, @Nullable EventRecord> one : erasing.entrySet()) {
      EventRecord former = contains(one.getKey()) ? stored(connection, one.getKey()) : null;
      EventRecord record = first(former, one.getValue());
      one.setValue(record);
      byte[] bytes = record == null ? null : EventRecordCodec.encode(record);
      if (!contains(one.getKey())) {
        Statements.update(
            connection,
            "INSERT INTO \"erased_entity\" (\"persistence_id\", \"record\", \"stage\")"
                + " VALUES (?, ?, ?)",
            one.getKey(),
            bytes,
            Stage.DECIDED.code);
      } else if (bytes != null) {
        setRecord(connection, one.getKey(), bytes);
      }
    }
  }

  /** Replaces the encoded record of an erased entity; null if the journal has none. */
  public static void setRecord(Connection connection, String key, byte @Nullable [] record)
      throws SQLException {
    try (PreparedStatement update =
        connection.prepareStatement(
            "UPDATE \"erased_entity\" SET \"record\" = ? WHERE \"persistence_id\" = ?")) {
      update.setBytes(1, record);
      update.setString(2, key);
      update.executeUpdate();
    }
  }

  /** Records that the {@link #write written} erasures are committed. */
  public void written(Map<String, @Nullable EventRecord> erasing) {
    if (erasing.isEmpty()) {
      return;
    }
    erasing.forEach((key, record) -> {
      if (record != null) {
        cache(key, record);
        withoutRecord.remove(key);
      } else if (!contains(key)) {
        withoutRecord.add(key);
      }
      if (!contains(key)) {
        // In this order, under the lock that the eraser takes to list them: it must read rows
        // without contents, and nobody may see the entity erased with nothing left to do.
        synchronized (decided) {
          decided.add(key);
          all.add(key);
        }
      }
    });
    listener.run();
  }

  /** Resets the state after all rows were dropped. */
  public void clear() {
    withoutRecord.clear();
    replace(new KeyHashes(), Set.of());
  }

  /** Writes the stage that an entity has reached. */
  public static void write(Connection connection, String key, Stage stage) throws SQLException {
    Statements.update(
        connection,
        "UPDATE \"erased_entity\" SET \"stage\" = ? WHERE \"persistence_id\" = ?",
        stage.code,
        key);
  }

  /** Records an entity's committed advance to a stage. */
  public void reached(String key, Stage stage) {
    if (stage == Stage.IN_JOURNAL) {
      mayBeInArchive = true;
    }
    decided.remove(key);
  }
}
