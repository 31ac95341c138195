package dev.converge.node.lifecycle;

import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;

/** The traces of a machine crash in a stopped node's SQLite journal. */
public final class Reboot {
  private Reboot() {}

  /** Records that the last process ran in another boot, and did not stop cleanly. */
  public static void imitate(Path dataFolder) throws SQLException {
    try (Connection connection =
            DriverManager.getConnection("jdbc:sqlite:" + dataFolder.resolve("journal.db"));
        Statement statement = connection.createStatement()) {
      // CBOR: format version 1, the boot id "x", not clean.
      statement.execute("REPLACE INTO converge_state VALUES ('boot', x'9f016178f4ff')");
    }
  }
}
