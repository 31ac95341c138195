package dev.converge.pekko.journal;

import dev.converge.pekko.journal.database.CarriedFile;
import dev.converge.pekko.journal.database.SqliteLibrary;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;

/**
 * A database in a file of the node's own.
 *
 * @param dialect SQLite or H2
 * @param folder where it is
 * @param name without an ending
 */
public record DatabaseFile(Dialect dialect, Path folder, String name) {
  /**
   * Checks that the dialect is file-based.
   *
   * @throws IllegalArgumentException for a database that is no file
   */
  public DatabaseFile {
    if (!dialect.isFile()) {
      throw new IllegalArgumentException(dialect + " is not a file database");
    }
  }

  /**
   * Creates the folder and returns the database's address. An SQLite file takes over what an H2
   * file of that name has, when it is opened.
   *
   * @param isFlushed whether commits are forced to the disk
   * @throws JournalException if there can be no such folder, its name cannot be in an address, or
   *     an H2 file would begin anew beside an SQLite one
   */
  public DatabaseAddress address(boolean isFlushed) {
    char separator = dialect == Dialect.H2 ? ';' : '?';
    if (folder.toAbsolutePath().toString().indexOf(separator) >= 0) {
      throw new JournalException(
          "the data directory path must not contain '" + separator + "': " + folder, null);
    }
    try {
      Files.createDirectories(folder);
    } catch (IOException e) {
      throw new JournalException("cannot create the data directory " + folder + ": " + e, e);
    }
    if (dialect == Dialect.H2) {
      Path other = new DatabaseFile(Dialect.SQLITE, folder, name).path();
      if (Files.exists(other) || CarriedFile.isCarried(other)) {
        throw new JournalException(
            "the data is in the SQLite file "
                + other
                + "; remove the setting converge.database.kind = h2",
            null);
      }
      return DatabaseAddress.h2(folder.resolve(name)).flushing(isFlushed);
    }
    SqliteLibrary.load(folder);
    return DatabaseAddress.sqlite(path()).flushing(isFlushed);
  }

  private Path path() {
    return folder.resolve(name + (dialect == Dialect.H2 ? CarriedFile.H2_ENDING : ".db"));
  }

  /** Returns whether the file exists, or an H2 file that it will take over. */
  public boolean exists() {
    return Files.exists(path()) || (dialect == Dialect.SQLITE && CarriedFile.isWaiting(path()));
  }

  /**
   * Gives it another place on the same disk; all or nothing. It has to be closed.
   *
   * @throws IOException if that is not possible
   */
  public void moveTo(DatabaseFile target) throws IOException {
    if (dialect == Dialect.SQLITE) {
      finish();
    }
    Files.move(path(), target.path(), StandardCopyOption.ATOMIC_MOVE);
  }

  /** Brings in what is in the log beside the file, as closing does unless it was cut short. */
  private void finish() throws IOException {
    Path log = folder.resolve(path().getFileName() + "-wal");
    if (!Files.exists(log)) {
      return;
    }
    try (Connection connection = DriverManager.getConnection("jdbc:sqlite:" + path());
        Statement statement = connection.createStatement()) {
      statement.execute("PRAGMA wal_checkpoint(TRUNCATE)");
    } catch (SQLException e) {
      throw new IOException("cannot finalize " + path() + ": " + e.getMessage(), e);
    }
    if (Files.exists(log) && Files.size(log) > 0) {
      throw new IOException(path() + " is in use");
    }
  }
}
