package dev.converge.node.store.internal.share;

import dev.converge.replica.journal.tables.PartitionTables;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;

/**
 * The process run of a partition's writer (see {@code ProcessRuns}), which can span several hosts.
 * It is the only row of the table {@code store_run}.
 *
 * <p>A node begins a new run at each start, because it may have lost writes that its peers hold.
 * Until all of them have responded, it cannot use its earlier rights to bounded counters. A move
 * does not need a new run. A dot leaves a host, to a peer or in an acknowledgement, only after it
 * was committed, and the new host's claim fences the old one before the rows are read. The rows
 * therefore contain every dot that anyone else can know, and the new host continues the run as if
 * it were the same process. It may reuse a dot that the old host never committed, which is harmless
 * because no copy of it remains.
 *
 * <p>This holds only if the database has lost nothing, so the run is continued only if:
 *
 * <ul>
 *   <li>the server has not restarted, which excludes a failover and restored files;
 *   <li>the row is from the transaction that it names, which excludes a restored dump or a copy;
 *   <li>no other writer, such as a node or a restore, has claimed the tables in between;
 *   <li>commits are synchronous.
 * </ul>
 *
 * Otherwise a new run begins, exactly as after the restart of a node.
 *
 * @param runStart the sequence number at which the run starts; see {@code Writer.life}
 * @param isSealed whether the gap before this run is closed in every bucket
 */
public record StoreRun(long runStart, boolean isSealed) {
  public static final String TABLE =
      "CREATE TABLE IF NOT EXISTS store_run (id INTEGER PRIMARY KEY, life BIGINT NOT NULL,"
          + " sealed BOOLEAN NOT NULL, owner BIGINT NOT NULL, server TEXT NOT NULL,"
          + " written_by BIGINT NOT NULL)";

  /** Separates two process runs even if the new host's clock is behind the old one's. */
  private static final long LEAST_DISTANCE = 1L << 32;

  private static final String SERVER = "extract(epoch FROM pg_postmaster_start_time())::text";
  private static final String IS_INTACT =
      "(owner = ? AND server = "
          + SERVER
          + " AND xmin::text::bigint = written_by % 4294967296"
          + " AND current_setting('synchronous_commit') <> 'off')";

  /**
   * Continues the stored process run if that is safe, and otherwise begins one.
   *
   * @param fresh the number for a new process run
   */
  public static StoreRun begin(PartitionTables tables, long fresh) throws SQLException {
    return tables.write(connection -> {
      StoreRun run = next(connection, tables.previousOwner(), fresh);
      try (Statement delete = connection.createStatement();
          PreparedStatement insert =
              connection.prepareStatement(
                  "INSERT INTO store_run VALUES (1, ?, ?, ?, " + SERVER + ", txid_current())")) {
        delete.executeUpdate("DELETE FROM store_run");
        insert.setLong(1, run.runStart);
        insert.setBoolean(2, run.isSealed);
        insert.setLong(3, tables.owner());
        insert.executeUpdate();
      }
      return run;
    });
  }

  private static StoreRun next(Connection connection, long previousOwner, long fresh)
      throws SQLException {
    try (PreparedStatement query =
        connection.prepareStatement("SELECT life, sealed, " + IS_INTACT + " FROM store_run")) {
      query.setLong(1, previousOwner);
      try (ResultSet row = query.executeQuery()) {
        if (!row.next()) {
          return new StoreRun(fresh, false);
        }
        return row.getBoolean(3)
            ? new StoreRun(row.getLong(1), row.getBoolean(2))
            : new StoreRun(Math.max(fresh, row.getLong(1) + LEAST_DISTANCE), false);
      }
    }
  }

  /** Records that the gap before the present process run is closed in every bucket. */
  public static void markSealed(PartitionTables tables) throws SQLException {
    tables.write(connection -> {
      try (PreparedStatement update =
          connection.prepareStatement(
              "UPDATE store_run SET sealed = true, written_by = txid_current() WHERE "
                  + IS_INTACT)) {
        update.setLong(1, tables.owner());
        return update.executeUpdate();
      }
    });
  }
}
