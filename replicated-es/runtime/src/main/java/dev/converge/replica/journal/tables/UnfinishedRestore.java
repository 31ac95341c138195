package dev.converge.replica.journal.tables;

import dev.converge.replica.journal.DatabaseAddress;
import dev.converge.replica.journal.JournalException;
import dev.converge.replica.journal.ReplicaLog;
import dev.converge.replica.journal.Servers;
import dev.converge.replica.journal.database.SetupException;
import dev.converge.replica.journal.database.SqliteBackend;
import java.nio.file.Files;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Map;
import java.util.concurrent.CompletionStage;

/**
 * A mark in a journal that is being restored from a backup. It is cleared with the last rows, so a
 * journal that has it must not be used, and may be restored again.
 */
public final class UnfinishedRestore {
  private static final String STATE = "restore";
  private static final String READ =
      "SELECT \"content\" FROM \"converge_state\" WHERE \"name\" = '" + STATE + "'";

  private UnfinishedRestore() {}

  /** Sets the mark. */
  public static CompletionStage<Void> begin(ReplicaLog journal) {
    return journal.putState(STATE, new byte[] {1});
  }

  /** Returns the named values that clear the mark, to be stored with the last rows. */
  public static Map<String, byte[]> end() {
    return Map.of(STATE, new byte[0]);
  }

  /** Returns whether the journal has the mark. */
  public static boolean isIn(ReplicaLog journal) {
    return journal.state(STATE).filter(mark -> mark.length > 0).isPresent();
  }

  /**
   * Returns whether a backup may be restored at an address: it has no journal and no store, or only
   * the remains of an earlier attempt. It does not open the journal, because that would fence a
   * running node.
   *
   * @throws JournalException if the database cannot be read
   */
  public static boolean isPossibleAt(DatabaseAddress address) {
    boolean isFile = address.dialect().isFile();
    boolean isInH2 = isFile && SqliteBackend.isInH2(address.file());
    if (isFile && !isInH2 && !Files.exists(address.file())) {
      return false; // a migration from H2 was interrupted, which the next start completes
    }
    try (Connection connection =
        isInH2 ? SqliteBackend.readH2(address.file()) : Servers.connect(address)) {
      if (address.schema() != null && connection.getSchema() == null) {
        return true; // the schema does not exist yet
      }
      if (!hasTable(connection, "converge_state")) {
        return !hasTable(connection, "store_part");
      }
      try (PreparedStatement query = connection.prepareStatement(READ);
          ResultSet row = query.executeQuery()) {
        return row.next() && row.getBytes(1).length > 0;
      }
    } catch (SetupException | SQLException e) {
      throw new JournalException("cannot read " + address + ": " + e.getMessage(), e);
    }
  }

  private static boolean hasTable(Connection connection, String name) throws SQLException {
    try (ResultSet tables =
        connection.getMetaData().getTables(null, connection.getSchema(), name, null)) {
      return tables.next();
    }
  }
}
