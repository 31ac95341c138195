package dev.converge.node.store.internal.disk;

import dev.converge.crdt.binary.BinaryReader;
import dev.converge.crdt.binary.BinaryWriter;
import dev.converge.crdt.binary.DecodingLimits;
import dev.converge.replica.journal.tables.TableAccess;
import dev.converge.replica.sql.ColumnTypes;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The table that keeps the write times of expiring keys across restarts. Rows are only appended.
 * Each lists the keys that changed since the previous row, with a time on the clock of {@code
 * IdleKeys}, and a key's last row wins. Each interval therefore writes little more than the changed
 * keys, once each.
 *
 * <p>A row also records the row of {@code store_part} up to which it is complete. After a crash,
 * later changes are treated as made at startup. Not thread-safe.
 */
public final class IdleTable {
  private static final int ROW_BYTES = 256 << 10;

  private final TableAccess tables;
  private long nextNumber = 1;

  public IdleTable(TableAccess tables) {
    this.tables = tables;
  }

  /** Returns the definition of {@code store_idle}. */
  public static String table(ColumnTypes types) {
    return "CREATE TABLE IF NOT EXISTS \"store_idle\" (\"number\" "
        + types.rowKey()
        + " PRIMARY KEY, \"counted\" BIGINT NOT NULL, \"known_to\" BIGINT NOT NULL, \"body\" "
        + types.binary()
        + " NOT NULL)";
  }

  /**
   * The table's stored content.
   *
   * @param counted the time on the expiry clock
   * @param knownTo the first row of the store that is not accounted for
   * @param keys the time of each key's last change
   */
  public record Stored(long counted, long knownTo, Map<String, Long> keys) {}

  public Stored read() throws SQLException {
    return tables.readAll(connection -> {
      Map<String, Long> keys = new HashMap<>();
      long counted = 0;
      long knownTo = 0;
      try (PreparedStatement query =
              connection.prepareStatement(
                  "SELECT \"number\", \"counted\", \"known_to\", \"body\" FROM \"store_idle\""
                      + " ORDER BY \"number\"");
          ResultSet rows = query.executeQuery()) {
        while (rows.next()) {
          nextNumber = rows.getLong(1) + 1;
          counted = rows.getLong(2);
          knownTo = rows.getLong(3);
          Long at = counted;
          keys(rows.getBytes(4)).forEach(key -> keys.put(key, at));
        }
      }
      return new Stored(counted, knownTo, keys);
    });
  }

  /**
   * Adds what has changed, and drops what is from before {@code oldest}.
   *
   * @param knownTo read before {@code changed} was taken
   */
  public void write(long counted, long knownTo, List<String> changed, long oldest)
      throws SQLException {
    List<byte[]> bodies = bodies(changed);
    long first = nextNumber;
    tables.write(connection -> {
      try (PreparedStatement delete =
              connection.prepareStatement("DELETE FROM \"store_idle\" WHERE \"counted\" < ?");
          PreparedStatement insert =
              connection.prepareStatement("INSERT INTO \"store_idle\" VALUES (?, ?, ?, ?)")) {
        delete.setLong(1, oldest);
        delete.executeUpdate();
        long number = first;
        for (byte[] body : bodies) {
          insert.setLong(1, number++);
          insert.setLong(2, counted);
          insert.setLong(3, knownTo);
          insert.setBytes(4, body);
          insert.addBatch();
        }
        insert.executeBatch();
      }
      return bodies.size();
    });
    nextNumber += bodies.size();
  }

  private static List<byte[]> bodies(List<String> keys) {
    List<byte[]> bodies = new ArrayList<>();
    BinaryWriter bytes = new BinaryWriter();
    for (String key : keys) {
      bytes.writeModifiedUtf8(key);
      if (bytes.size() >= ROW_BYTES) {
        bodies.add(bytes.toByteArray());
        bytes = new BinaryWriter();
      }
    }
    if (bytes.size() > 0 || bodies.isEmpty()) {
      bodies.add(bytes.toByteArray());
    }
    return bodies;
  }

  private static List<String> keys(byte[] body) {
    List<String> keys = new ArrayList<>();
    BinaryReader in = new BinaryReader(body, DecodingLimits.INPUT_SIZE);
    while (in.remaining() > 0) {
      keys.add(in.readModifiedUtf8());
    }
    return keys;
  }
}
