package dev.converge.pekko.journal;

import dev.converge.pekko.journal.database.FileBackend;
import dev.converge.pekko.journal.database.SetupException;
import dev.converge.pekko.journal.history.JournalArchive;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;

/**
 * An embedded database file.
 *
 * @param dialect SQLite or H2
 * @param folder its directory
 * @param name its name without an extension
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
   * Creates the directory and returns the database's address. When an SQLite file is opened, it
   * migrates the data of an H2 file with the same name.
   *
   * @param isFlushed whether commits are flushed to disk
   * @throws JournalException if the directory cannot be created, its name is invalid in an address,
   *     or a new H2 file would be created beside an SQLite one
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

  /** Returns whether the file exists, or an H2 file that it will migrate. */
  public boolean exists() {
    return backend().exists(folder, name);
  }

  /**
   * Moves the closed file within one disk, atomically and durably.
   *
   * @throws IOException if that is not possible
   */
  public void moveTo(DatabaseFile target) throws IOException {
    backend().finish(path());
    Files.move(path(), target.path(), StandardCopyOption.ATOMIC_MOVE);
    for (Path entry : List.of(target.folder, target.path(), path())) {
      JournalArchive.flushDirectoryOf(entry);
    }
  }
}
