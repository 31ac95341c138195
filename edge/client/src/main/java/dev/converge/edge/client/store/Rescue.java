package dev.converge.edge.client.store;

import dev.converge.edge.client.core.Status;
import dev.converge.edge.protocol.FrameCodec;
import java.io.File;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.sqlite.SQLiteErrorCode;
import org.sqlite.SQLiteException;

/**
 * Takes over the writes of a damaged database. SQLite reads a table up to the first page that it
 * cannot read, so this comes from both ends, and asks for what is between row by row.
 */
final class Rescue {
  /** The most rows probed between the last readable row from each end. */
  private static final long MOST_BETWEEN = 100_000;

  private static final int PRIMARY_CODE = 0xff;

  private static final String WHY =
      "nobody knows whether it was sent: the device's data was damaged";

  private final Connection old;
  private final SqliteStore store;
  private int writes;
  private boolean isWhole = true;

  private Rescue(Connection old, SqliteStore store) {
    this.old = old;
    this.store = store;
  }

  /** Returns whether a database has to be rescued. */
  static boolean isDamage(SQLException e) {
    int code = e instanceof SQLiteException sqlite ? sqlite.getResultCode().code : 0;
    return (code & PRIMARY_CODE) == SQLiteErrorCode.SQLITE_CORRUPT.code
        || (code & PRIMARY_CODE) == SQLiteErrorCode.SQLITE_NOTADB.code;
  }

  /** Puts the database aside and opens a new one with its writes. */
  static SqliteStore open(File file, String device, boolean survivesPowerLoss) throws SQLException {
    File aside = putAside(file);
    try (Connection old = DriverManager.getConnection("jdbc:sqlite:" + aside)) {
      String name = device(old);
      SqliteStore store = SqliteStore.start(file, name == null ? device : name, survivesPowerLoss);
      Rescue rescue = new Rescue(old, store);
      rescue.writes(name != null);
      rescue.wants();
      store.end(new Damage(aside, rescue.writes, rescue.isWhole));
      return store;
    }
  }

  private static File putAside(File file) {
    int number = 1;
    while (new File(file + ".damaged-" + number).exists()) {
      number++;
    }
    File aside = new File(file + ".damaged-" + number);
    // The newest writes are in the log beside it.
    File log = new File(file + "-wal");
    if (!file.renameTo(aside) || (log.exists() && !log.renameTo(new File(aside + "-wal")))) {
      throw new StoreException(file + " is damaged and cannot be renamed to " + aside, null);
    }
    return aside;
  }

  private static @Nullable String device(Connection old) {
    try (PreparedStatement read = old.prepareStatement(Tables.READ_META)) {
      read.setString(1, SqliteStore.DEVICE);
      ResultSet row = read.executeQuery();
      return row.next() ? row.getString(1) : null;
    } catch (SQLException e) {
      return null;
    }
  }

  private void writes(boolean isNamed) throws SQLException {
    long up = copy("seq > ? ORDER BY seq", 0);
    if (!isWhole) {
      long down = copy("seq > ? ORDER BY seq DESC", up);
      long end = up + MOST_BETWEEN;
      for (long seq = up + 1; seq < (down == up ? end : Math.min(down, end)); seq++) {
        copy("seq = ?", seq);
      }
    }
    // The states are gone, so nothing is in them.
    store.run("UPDATE pending SET inside = 0 WHERE place IS NOT NULL");
    if (!isNamed) {
      // The cluster knows them by the name that the device had.
      store.run(
          "UPDATE pending SET status = ?, why = ? WHERE status IN (?, ?)",
          Status.ASKED.word(),
          WHY,
          Status.SENDING.word(),
          Status.APPLIED.word());
    }
  }

  /** Copies rows up to one that cannot be read; returns the last that could. */
  private long copy(String which, long seq) {
    long last = seq;
    List<@Nullable Object> row = new ArrayList<>();
    try (PreparedStatement read = old.prepareStatement(Tables.RESCUE_PENDING + which)) {
      read.setLong(1, seq);
      ResultSet rows = read.executeQuery();
      while (rows.next()) {
        row.clear();
        Map<String, @Nullable Object> columns = columns(rows);
        for (String column : Tables.PENDING.split(", ", -1)) {
          row.add(columns.get(column));
        }
        FrameCodec.json(rows.getString("command").getBytes(StandardCharsets.UTF_8));
        last = rows.getLong("seq");
        take(row);
      }
    } catch (StoreException e) {
      throw e;
    } catch (SQLException | RuntimeException e) {
      isWhole = false;
    }
    return last;
  }

  /** Reads a row by the names of its columns: the database may be of an earlier format. */
  private static Map<String, @Nullable Object> columns(ResultSet row) throws SQLException {
    Map<String, @Nullable Object> columns = new HashMap<>();
    for (int i = 1; i <= row.getMetaData().getColumnCount(); i++) {
      columns.put(row.getMetaData().getColumnName(i), row.getObject(i));
    }
    return columns;
  }

  private void take(List<@Nullable Object> row) {
    try {
      writes += store.run(Tables.INSERT_PENDING, row.toArray());
    } catch (SQLException e) {
      throw new StoreException("cannot take over the writes of a damaged database", e);
    }
  }

  private void wants() {
    try (PreparedStatement read = old.prepareStatement(Tables.RESCUE_ENTITIES)) {
      ResultSet row = read.executeQuery();
      while (row.next()) {
        store.run(Tables.WRITE_BEHIND, row.getString(1), row.getString(2));
        store.run(
            Tables.WRITE_MATCH, columns(row).get("matched"), row.getString(1), row.getString(2));
      }
    } catch (SQLException e) {
      // Whoever opens an entity wants it again.
      return;
    }
    try (PreparedStatement read = old.prepareStatement(Tables.READ_AREAS)) {
      ResultSet row = read.executeQuery();
      while (row.next()) {
        store.run(
            Tables.WRITE_AREA,
            row.getString(1),
            row.getString(2),
            1,
            columns(row).getOrDefault("conditions", ""));
      }
    } catch (SQLException e) {
      return; // as above
    }
  }
}
