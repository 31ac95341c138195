package dev.converge.replica.journal.index;

import dev.converge.replica.logging.Loggers;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.function.ObjLongConsumer;
import java.util.stream.LongStream;
import javax.sql.DataSource;
import org.slf4j.Logger;

/**
 * Finds the positions of an entity's rows: the newest in the {@link EntityIndex}, and the others in
 * the stored {@link EntityRuns}. Thread-safe; blocks on the database.
 */
public final class EntityPositions {
  private static final Logger LOG = Loggers.of(EntityPositions.class);
  private static final int BEHIND_PAGE = 5_000;

  public static final String BEHIND =
      "SELECT \"position\", \"persistence_id\" FROM \"event_log\" WHERE \"position\" > ?"
          + " ORDER BY \"position\" LIMIT ?";

  private final EntityIndex index;
  private final RecentRuns recent;

  public EntityPositions(EntityIndex index, RecentRuns recent) {
    this.index = index;
    this.recent = recent;
  }

  /** Returns the positions of an entity in a range, ascending, at most {@code limit}. */
  public long[] between(Connection connection, String key, long from, long to, int limit)
      throws SQLException {
    // First what is in memory: it may become runs meanwhile, and would then be missed.
    long[] newest = index.positions(key);
    long version = index.version();
    long[] runs = from > 1 ? recent.get(key, version) : null;
    try {
      if (runs != null) {
        runs = EntityRuns.within(runs, from, to);
      } else {
        runs = EntityRuns.read(connection, key, from, to, limit);
        if (from <= 1 && to == Long.MAX_VALUE && runs.length < limit) {
          recent.put(key, version, runs);
        }
      }
    } catch (DamagedRunException e) {
      LOG.error("{}; scanning the whole journal for its rows, which is slow", e.getMessage());
      runs = scan(connection, key, from, to);
    }
    long[] all = EntityIndex.merged(runs, EntityRuns.within(newest, from, to));
    return all.length > limit ? Arrays.copyOf(all, limit) : all;
  }

  /** Returns an entity's highest position; 0 if it has no rows. */
  public long highest(DataSource source, String key) throws SQLException {
    long newest = index.highest(key);
    if (newest > 0) {
      return newest;
    }
    try (Connection connection = source.getConnection()) {
      try {
        return EntityRuns.highest(connection, key);
      } catch (DamagedRunException e) {
        long[] found = scan(connection, key, 1, Long.MAX_VALUE);
        return found.length == 0 ? 0 : found[found.length - 1];
      }
    }
  }

  private static long[] scan(Connection connection, String key, long from, long to)
      throws SQLException {
    try (PreparedStatement query =
        connection.prepareStatement(
            "SELECT \"position\" FROM \"event_log\" WHERE \"position\" BETWEEN ? AND ?"
                + " AND \"persistence_id\" = ? ORDER BY \"position\"")) {
      query.setLong(1, from);
      query.setLong(2, to);
      query.setString(3, key);
      LongStream.Builder found = LongStream.builder();
      try (ResultSet rows = query.executeQuery()) {
        while (rows.next()) {
          found.add(rows.getLong(1));
        }
      }
      return found.build().toArray();
    }
  }

  /**
   * Visits the keys and positions of the rows after a position, in ascending order, page by page.
   */
  public static void behind(Connection connection, long position, ObjLongConsumer<String> consumer)
      throws SQLException {
    long last = position;
    int count = BEHIND_PAGE;
    try (PreparedStatement query = connection.prepareStatement(BEHIND)) {
      while (count == BEHIND_PAGE) {
        count = 0;
        query.setLong(1, last);
        query.setInt(2, BEHIND_PAGE);
        try (ResultSet rows = query.executeQuery()) {
          while (rows.next()) {
            count++;
            last = rows.getLong(1);
            consumer.accept(rows.getString(2), last);
          }
        }
      }
    }
  }
}
