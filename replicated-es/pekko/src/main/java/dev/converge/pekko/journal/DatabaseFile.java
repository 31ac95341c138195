package dev.converge.pekko.journal;

import dev.converge.pekko.journal.database.FileBackend;
import dev.converge.pekko.journal.database.SetupException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;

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
    char separator = backend().optionSeparator();
    if (folder.toAbsolutePath().toString().indexOf(separator) >= 0) {
      throw new JournalException(
          "the data directory path must not contain '" + separator + "': " + folder, null);
    }
    try {
      Files.createDirectories(folder);
    } catch (IOException e) {
      throw new JournalException("cannot create the data directory " + folder + ": " + e, e);
    }
    try {
      return DatabaseAddress.inFile(dialect, backend(), backend().urlIn(folder, name))
          .flushing(isFlushed);
    } catch (SetupException e) {
      throw DatabaseAddress.failed(e);
    }
  }

  private FileBackend backend() {
    return (FileBackend) dialect.backend();
  }

  private Path path() {
    return backend().path(folder, name);
  }

  /** Returns whether the file exists, or an H2 file that it will take over. */
  public boolean exists() {
    return backend().exists(folder, name);
  }

  /**
   * Gives it another place on the same disk; all or nothing. It has to be closed.
   *
   * @throws IOException if that is not possible
   */
  public void moveTo(DatabaseFile target) throws IOException {
    backend().finish(path());
    Files.move(path(), target.path(), StandardCopyOption.ATOMIC_MOVE);
  }
}
