package dev.converge.node.derived;

import dev.converge.replica.journal.DatabaseAddress;
import dev.converge.replica.journal.DatabaseFile;
import dev.converge.replica.logging.Loggers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.slf4j.Logger;

/** The SQLite file {@code name.db} in a directory. Its methods block. */
public record DerivedFile(Path directory, String name) {
  private static final Logger LOG = Loggers.of(DerivedFile.class);

  /** Creates the directory and returns the file's address. Commits are not flushed. */
  public DatabaseAddress address() {
    return database().address(false);
  }

  public boolean exists() {
    return database().exists();
  }

  private DatabaseFile database() {
    return new DatabaseFile(directory, name);
  }

  public Path path() {
    return directory.resolve(name + ".db");
  }

  /** Returns whether the closed file exists, and has all its data without a log. */
  boolean isSelfContained() {
    return Files.exists(path()) && directory.resolve(name + ".db-wal").toFile().length() == 0;
  }

  /** Deletes a closed file; the main file first, as it is not valid without its log. */
  public void delete() throws IOException {
    for (String ending : List.of(".db", ".db-wal", ".db-shm")) {
      Files.deleteIfExists(directory.resolve(name + ending));
    }
  }

  /** Deletes a file that nothing updates, and that would therefore keep erased entities. */
  public void deleteUnused() {
    try {
      delete();
    } catch (IOException e) {
      LOG.warn("the unused {}.db in {} cannot be deleted; delete it by hand", name, directory, e);
    }
  }
}
