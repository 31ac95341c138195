package dev.converge.replica.journal.database;

import dev.converge.entity.internal.platform.SqliteLoader;
import java.io.IOException;
import java.net.URL;
import java.nio.file.Path;
import org.sqlite.SQLiteJDBCLoader;
import org.sqlite.util.LibraryLoaderUtil;

/** Loads SQLite's native library from a node's data folder. */
final class SqliteLibrary {
  private static final SqliteLoader LOADER = loader();

  private SqliteLibrary() {}

  private static SqliteLoader loader() {
    String name = LibraryLoaderUtil.getNativeLibName();
    URL library =
        SQLiteJDBCLoader.class.getResource(
            LibraryLoaderUtil.getNativeLibResourcePath() + "/" + name);
    return new SqliteLoader(
        library == null ? null : library::openStream,
        SQLiteJDBCLoader.getVersion() + "-" + name,
        SQLiteJDBCLoader::initialize);
  }

  /**
   * See {@link SqliteLoader#load}.
   *
   * @throws SetupException if it cannot be loaded
   */
  static void load(Path folder) throws SetupException {
    try {
      LOADER.load(folder);
    } catch (IOException e) {
      throw new SetupException(e.getMessage() + "; or set converge.database.kind = postgresql", e);
    }
  }

  /** See {@link SqliteLoader#unpack}. */
  static Path unpack(Path own, Path temporary) throws IOException {
    return LOADER.unpack(own, temporary);
  }
}
