package dev.converge.pekko.journal.database;

import java.io.IOException;
import java.nio.file.Path;

/** An embedded database. Its file is identified by a directory and a name without an extension. */
public interface FileBackend extends Backend {
  @Override
  default boolean isFile() {
    return true;
  }

  /** Returns the user that owns the file's tables; empty if the database has no users. */
  String user();

  /** Returns the character that begins the options in a URL, which a path must not contain. */
  char optionSeparator();

  /** Returns the path of the file. */
  Path path(Path folder, String name);

  /** Returns whether opening the database would find data. */
  boolean exists(Path folder, String name);

  /**
   * Returns the URL of a database in an existing directory.
   *
   * @throws SetupException if this backend cannot be used there
   */
  String urlIn(Path folder, String name) throws SetupException;

  /** Makes a closed database's file self-contained, so that it can be moved. */
  default void finish(Path file) throws IOException {}
}
