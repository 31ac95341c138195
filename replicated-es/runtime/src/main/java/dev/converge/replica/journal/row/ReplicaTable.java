package dev.converge.replica.journal.row;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.replica.journal.database.WriteAccess;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * All replica ids that a database knows, each with the small number that represents it in log rows.
 * Thread-safe; caches the table.
 */
public final class ReplicaTable {
  private static final String INSERT =
      "INSERT INTO \"converge_replica\" (\"name\", \"incarnation\", \"own\", \"number\")"
          + " SELECT ?, ?, ?, COALESCE(MAX(\"number\"), 0) + 1 FROM \"converge_replica\"";

  private final Map<ReplicaId, Integer> numbers = new ConcurrentHashMap<>();
  private final Map<Integer, ReplicaId> ids = new ConcurrentHashMap<>();
  private volatile @Nullable ReplicaId own;

  private ReplicaTable() {}

  /** Reads the table. */
  public static ReplicaTable read(Connection connection) throws SQLException {
    ReplicaTable table = new ReplicaTable();
    table.refresh(connection);
    return table;
  }

  /**
   * Reloads the table, possibly from another server, and drops the ids that it lacks. Waits for
   * numbers that are being assigned, so do not call it with the write lock of a file.
   */
  public synchronized void reload(Connection connection) throws SQLException {
    Set<ReplicaId> found = refresh(connection);
    numbers.keySet().retainAll(found);
    ids.values().retainAll(found);
  }

  /** Reads the table again. */
  public Set<ReplicaId> refresh(Connection connection) throws SQLException {
    Set<ReplicaId> found = new HashSet<>();
    try (PreparedStatement query =
            connection.prepareStatement(
                "SELECT \"name\", \"incarnation\", \"own\", \"number\" FROM \"converge_replica\"");
        ResultSet rows = query.executeQuery()) {
      while (rows.next()) {
        ReplicaId id = new ReplicaId(rows.getString(1), rows.getLong(2));
        found.add(id);
        numbers.put(id, rows.getInt(4));
        ids.put(rows.getInt(4), id);
        if (rows.getBoolean(3)) {
          own = id;
        }
      }
    }
    return found;
  }

  /** Returns this replica's own id; null if the database has none yet. */
  public @Nullable ReplicaId own() {
    return own;
  }

  /** Gives the database its own id. */
  public void setOwn(WriteAccess writing, ReplicaId id) throws SQLException {
    insert(writing, id, true);
  }

  /** Returns all ids with their numbers. */
  public Map<ReplicaId, Integer> all() {
    return new TreeMap<>(numbers);
  }

  /** Returns the replica of a number; null if there is none. */
  public @Nullable ReplicaId replicaOf(int number) {
    return ids.get(number);
  }

  /**
   * Returns the number of a replica that is in the table.
   *
   * @throws IllegalStateException if it is not: a mistake in this package
   */
  public int numberOf(ReplicaId id) {
    Integer number = numbers.get(id);
    if (number == null) {
      throw new IllegalStateException("replica " + id + " has no number yet");
    }
    return number;
  }

  /**
   * Returns the number of {@code id}, which is added to the table if it is new: by a transaction of
   * its own, because a number that was rolled back must not be remembered.
   */
  public int numberOf(WriteAccess writing, ReplicaId id) throws SQLException {
    Integer number = numbers.get(id);
    return number != null ? number : insert(writing, id, false);
  }

  private synchronized int insert(WriteAccess writing, ReplicaId id, boolean isOwn)
      throws SQLException {
    Integer meanwhile = numbers.get(id);
    if (meanwhile != null) {
      return meanwhile;
    }
    writing.transaction(connection -> insert(connection, id, isOwn));
    Integer number = numbers.get(id);
    if (number == null) {
      throw new SQLException("replica " + id + " was not found after it was stored");
    }
    return number;
  }

  private int insert(Connection connection, ReplicaId id, boolean isOwn) throws SQLException {
    try (PreparedStatement insert = connection.prepareStatement(INSERT)) {
      insert.setString(1, id.name());
      insert.setLong(2, id.incarnation());
      insert.setBoolean(3, isOwn);
      int inserted = insert.executeUpdate();
      refresh(connection);
      return inserted;
    }
  }
}
