package dev.converge.replica.journal.write;

import dev.converge.replica.journal.database.Statements;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Map;

/**
 * The statements that give a journal to a new incarnation. Rows name their origin by number, so
 * none is rewritten: the former own log becomes the log of another replica.
 */
public final class HandOver {
  private HandOver() {}

  /**
   * Runs the statements in the transaction of {@code connection}.
   *
   * @param former the number of the present owner in {@code converge_replica}
   * @param successor the number of the new one
   * @param states named values to store
   * @param renamed {old name → new name} of named values
   */
  public static int run(
      Connection connection,
      int former,
      int successor,
      Map<String, byte[]> states,
      Map<String, String> renamed)
      throws SQLException {
    Statements.update(
        connection,
        "INSERT INTO \"log_held\" (\"origin\", \"next_lsn\") SELECT "
            + former
            + ", \"next_lsn\" FROM \"log_head\" WHERE \"next_lsn\" > 1");
    // Without a watermark the successor begins at its join record, as any joiner does.
    Statements.update(
        connection,
        "UPDATE \"log_head\" SET \"next_lsn\" = 1, \"promise\" = 0, \"commits\" = \"commits\" + 1");
    for (Map.Entry<String, String> name : renamed.entrySet()) {
      Statements.update(
          connection,
          "UPDATE \"converge_state\" SET \"name\" = ? WHERE \"name\" = ?",
          name.getValue(),
          name.getKey());
    }
    for (Map.Entry<String, byte[]> state : states.entrySet()) {
      LogInserts.put(connection, state.getKey(), state.getValue());
    }
    return Statements.update(
        connection, "UPDATE \"converge_replica\" SET \"own\" = (\"number\" = " + successor + ")");
  }
}
