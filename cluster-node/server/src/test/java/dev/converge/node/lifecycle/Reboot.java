package dev.converge.node.lifecycle;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.stream.Stream;

/** The traces of a machine crash in a stopped node's SQLite journal. */
public final class Reboot {
  private Reboot() {}

  /** Returns the directories of a node's partitions, or its own if it has a single one. */
  static List<Path> journalFolders(Path dataFolder) throws IOException {
    Path partitions = dataFolder.resolve("partitions");
    if (!Files.isDirectory(partitions)) {
      return List.of(dataFolder);
    }
    try (Stream<Path> folders = Files.list(partitions)) {
      return folders.toList();
    }
  }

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
