package dev.converge.replica.journal;

import dev.converge.entity.internal.platform.DurableFiles;
import dev.converge.entity.internal.platform.PrivateFiles;
import dev.converge.replica.journal.database.SetupException;
import dev.converge.replica.journal.database.SqliteBackend;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * An SQLite database file.
 *
 * @param folder its directory
 * @param name its name without an extension
 */
public record DatabaseFile(Path folder, String name) {
  /**
   * Creates the directory, closes it to other users, and returns the database's address. When the
   * file is opened, it migrates the data of an H2 file with the same name.
   *
   * @param isFlushed whether commits are flushed to disk
   * @throws JournalException if the directory cannot be created, its name is invalid in an address,
   *     or SQLite's native library cannot be loaded
   */
  public DatabaseAddress address(boolean isFlushed) {
    if (folder.toAbsolutePath().toString().contains("?")) {
      throw new JournalException("the data directory path must not contain '?': " + folder, null);
    }
    try {
      PrivateFiles.directory(folder);
    } catch (IOException e) {
      throw new JournalException("cannot create the data directory " + folder + ": " + e, e);
    }
    try {
      SqliteBackend.loadLibrary(folder);
    } catch (SetupException e) {
      throw DatabaseAddress.failed(e);
    }
    return DatabaseAddress.sqlite(path()).flushing(isFlushed);
  }

  private Path path() {
    return folder.resolve(name + ".db");
  }

  /** Returns whether the file exists, or an H2 file that it will migrate. */
  public boolean exists() {
    return SqliteBackend.exists(path());
  }

  /**
   * Moves the closed file within one disk, atomically and durably.
   *
   * @throws IOException if that is not possible
   */
  public void moveTo(DatabaseFile target) throws IOException {
    SqliteBackend.move(path(), target.path());
    for (Path entry : List.of(target.folder, target.path(), path())) {
      DurableFiles.syncName(entry);
    }
  }
}
