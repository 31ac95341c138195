package dev.converge.replica.journal.index;

import dev.converge.crdt.binary.BinaryReader;
import dev.converge.crdt.binary.BinaryWriter;
import dev.converge.crdt.binary.DecodingException;
import dev.converge.crdt.binary.DecodingLimits;
import dev.converge.replica.journal.database.Statements;
import dev.converge.replica.journal.row.RowChecksum;
import dev.converge.replica.sql.IdOrder;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The table {@code entity_run}, which has the positions of each entity's rows in ascending runs.
 * The runs of one entity do not overlap. A run is encoded as the differences between consecutive
 * positions, in LEB128.
 */
public final class EntityRuns {
  /** The number of runs read at a time. */
  private static final int RUNS = 64;

  public static final String START =
      "SELECT \"first_position\" FROM \"entity_run\" WHERE \"persistence_id\" = ?"
          + " AND \"first_position\" <= ? ORDER BY \"persistence_id\" DESC,"
          + " \"first_position\" DESC LIMIT 1";
  public static final String NEXT =
      "SELECT \"first_position\", \"positions\", \"crc\" FROM \"entity_run\" WHERE \"persistence_id\" = ?"
          + " AND \"first_position\" >= ? ORDER BY \"persistence_id\", \"first_position\" LIMIT "
          + RUNS;
  private static final String BETWEEN =
      "SELECT \"first_position\", \"positions\", \"crc\", \"persistence_id\" FROM \"entity_run\""
          + " WHERE \"persistence_id\" BETWEEN ? AND ?"
          + " ORDER BY \"persistence_id\", \"first_position\" LIMIT ?";
  private static final String UPDATE =
      "UPDATE \"entity_run\" SET \"positions\" = ?, \"crc\" = ? WHERE \"persistence_id\" = ?"
          + " AND \"first_position\" = ?";
  private static final String INSERT =
      "INSERT INTO \"entity_run\" (\"positions\", \"crc\", \"persistence_id\","
          + " \"first_position\") VALUES (?, ?, ?, ?)";
  private static final String DELETE =
      "DELETE FROM \"entity_run\" WHERE \"persistence_id\" = ? AND \"first_position\" = ?";

  private EntityRuns() {}

  /**
   * Writes runs.
   *
   * @param again whether some may be there already, from an attempt that was cut short
   */
  public static void write(Connection connection, Map<String, long[]> runs, boolean again)
      throws SQLException {
    try (PreparedStatement insert = connection.prepareStatement(INSERT)) {
      for (Map.Entry<String, long[]> run : runs.entrySet()) {
        long[] positions = run.getValue();
        if (positions.length > 0 && !(again && update(connection, run.getKey(), positions))) {
          bind(insert, run.getKey(), positions);
          insert.addBatch();
        }
      }
      insert.executeBatch();
    }
  }

  private static boolean update(Connection connection, String key, long[] positions)
      throws SQLException {
    try (PreparedStatement update = connection.prepareStatement(UPDATE)) {
      bind(update, key, positions);
      return update.executeUpdate() == 1;
    }
  }

  private static void bind(PreparedStatement statement, String key, long[] positions)
      throws SQLException {
    byte[] bytes = bytes(positions);
    statement.setBytes(1, bytes);
    statement.setInt(2, RowChecksum.of(key, positions[0], bytes));
    statement.setString(3, key);
    statement.setLong(4, positions[0]);
  }

  /**
   * Returns the positions of an entity in {@code from} to {@code to}, ascending: at least {@code
   * limit} of them, if there are so many.
   */
  static long[] read(Connection connection, String key, long from, long to, int limit)
      throws SQLException {
    List<long[]> parts = new ArrayList<>();
    int count = 0;
    long next = from <= 1 ? from : start(connection, key, from);
    try (PreparedStatement query = connection.prepareStatement(NEXT)) {
      while (count < limit && next <= to) {
        query.setString(1, key);
        query.setLong(2, next);
        int runs = 0;
        try (ResultSet rows = query.executeQuery()) {
          while (count < limit && rows.next()) {
            runs++;
            next = rows.getLong(1) + 1;
            long[] fit = within(run(key, rows), from, to);
            parts.add(fit);
            count += fit.length;
          }
        }
        if (runs < RUNS) {
          break;
        }
      }
    }
    return parts.stream().flatMapToLong(Arrays::stream).toArray();
  }

  /**
   * Returns all positions in runs for the first entities of a range of keys, with one query.
   *
   * @param keys in {@link IdOrder}
   * @return an entry for each key, up to the first that has a damaged run or does not fit
   */
  public static Map<String, long[]> readAll(Connection connection, List<String> keys)
      throws SQLException {
    Map<String, long[]> found = new HashMap<>();
    String incomplete = null;
    try (PreparedStatement query = connection.prepareStatement(BETWEEN)) {
      int limit = 2 * keys.size();
      query.setString(1, keys.get(0));
      query.setString(2, keys.getLast());
      query.setInt(3, limit);
      try (ResultSet rows = query.executeQuery()) {
        for (int count = 1; incomplete == null && rows.next(); count++) {
          String key = rows.getString(4);
          try {
            found.merge(key, run(key, rows), EntityIndex::merged);
            incomplete = count == limit ? key : null;
          } catch (DamagedRunException e) {
            incomplete = key;
          }
        }
      }
    }
    Map<String, long[]> complete = new HashMap<>();
    for (String key : keys) {
      if (incomplete == null || IdOrder.BY_CODE_POINT.compare(key, incomplete) < 0) {
        complete.put(key, found.getOrDefault(key, new long[0]));
      }
    }
    return complete;
  }

  /** Returns the start of the run that contains {@code from}, or of the one before. */
  private static long start(Connection connection, String key, long from) throws SQLException {
    try (PreparedStatement query = connection.prepareStatement(START)) {
      query.setString(1, key);
      query.setLong(2, from);
      try (ResultSet row = query.executeQuery()) {
        return row.next() ? row.getLong(1) : from;
      }
    }
  }

  /** Returns those of ascending positions that lie in a range. */
  static long[] within(long[] positions, long from, long to) {
    int first = 0;
    int end = positions.length;
    while (first < end && positions[first] < from) {
      first++;
    }
    while (end > first && positions[end - 1] > to) {
      end--;
    }
    return Arrays.copyOfRange(positions, first, end);
  }

  /** Returns the highest position in a run; 0 if there is none. */
  static long highest(Connection connection, String key) throws SQLException {
    long start = start(connection, key, Long.MAX_VALUE);
    if (start == Long.MAX_VALUE) {
      return 0;
    }
    long[] last = read(connection, key, start, Long.MAX_VALUE, 1);
    return last.length == 0 ? 0 : last[last.length - 1];
  }

  /** Takes positions out. */
  public static void remove(Connection connection, String key, Set<Long> gone) throws SQLException {
    long low = Long.MAX_VALUE;
    long high = 0;
    for (long position : gone) {
      low = Math.min(low, position);
      high = Math.max(high, position);
    }
    long next = start(connection, key, low);
    while (next <= high) {
      List<long[]> runs = new ArrayList<>();
      try (PreparedStatement query = connection.prepareStatement(NEXT)) {
        query.setString(1, key);
        query.setLong(2, next);
        try (ResultSet rows = query.executeQuery()) {
          while (rows.next()) {
            runs.add(run(key, rows));
          }
        }
      }
      for (long[] run : runs) {
        next = run[0] + 1;
        long[] left = Arrays.stream(run).filter(position -> !gone.contains(position)).toArray();
        if (left.length < run.length) {
          Statements.update(connection, DELETE, key, run[0]);
          write(connection, Map.of(key, left), false);
        }
      }
      if (runs.size() < RUNS) {
        return;
      }
    }
  }

  private static long[] run(String key, ResultSet row) throws SQLException {
    long first = row.getLong(1);
    byte[] bytes = row.getBytes(2);
    if (bytes == null || row.getInt(3) != RowChecksum.of(key, first, bytes)) {
      throw new DamagedRunException(key, first);
    }
    return positions(key, first, bytes);
  }

  /** Encodes a run for storage. */
  static byte[] bytes(long[] positions) {
    BinaryWriter out = new BinaryWriter(positions.length * 2);
    for (int i = 1; i < positions.length; i++) {
      out.writeVarint(positions[i] - positions[i - 1]);
    }
    return out.toByteArray();
  }

  /**
   * Returns the positions of a run.
   *
   * @throws DamagedRunException if the bytes are not a valid run
   */
  static long[] positions(String key, long first, byte[] bytes) {
    long[] positions = new long[bytes.length + 1];
    positions[0] = first;
    int count = 1;
    BinaryReader in = new BinaryReader(bytes, DecodingLimits.INPUT_SIZE);
    try {
      for (; in.remaining() > 0; count++) {
        positions[count] = positions[count - 1] + in.readNatural();
        if (positions[count] <= positions[count - 1]) {
          throw in.malformed("positions must increase");
        }
      }
    } catch (DecodingException e) {
      throw new DamagedRunException(key, first);
    }
    return Arrays.copyOf(positions, count);
  }
}
