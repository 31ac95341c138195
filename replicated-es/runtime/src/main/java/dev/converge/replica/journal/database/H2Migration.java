package dev.converge.replica.journal.database;

import dev.converge.entity.internal.platform.DurableFiles;
import dev.converge.replica.journal.database.Backend.Schema;
import dev.converge.replica.logging.Loggers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Objects;
import java.util.Properties;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.Logger;

/**
 * Prepares an SQLite file before it is opened: creates it, or migrates the whole H2 file that it
 * replaces.
 *
 * <pre>
 * journal.mv.db                              before
 * journal.mv.db, journal.db.part             while rows are copied: restarted after a kill
 * journal.mv.db, journal.db.new              all of it is on the disk; restarted too
 * carried-journal.mv.db, journal.db.new      from here on it is not read again
 * carried-journal.mv.db, journal.db          after; the first may be deleted
 * </pre>
 *
 * <p>The H2 file is only read. Blocks; O(rows), with the memory of a row.
 */
final class H2Migration {
  private static final Logger LOG = Loggers.of(H2Migration.class);
  private static final long MEGABYTE = 1 << 20;

  /** The names of a node's H2 files, which are converted one after the other. */
  private static final Pattern H2_FILE = Pattern.compile("(journal|store)\\.mv\\.db");

  private final Path folder;
  private final Path file;
  private final Path old;
  private final Path part;
  private final Path complete;

  private H2Migration(Path file) {
    String name = file.getFileName().toString();
    this.folder = folderOf(file.toAbsolutePath());
    this.file = folder.resolve(name);
    this.old = folder.resolve(name.replaceFirst("\\.db$", "") + H2RowCopier.ENDING);
    this.part = folder.resolve(name + ".part");
    this.complete = folder.resolve(name + ".new");
  }

  private static Path folderOf(Path file) {
    return Objects.requireNonNull(file.getParent(), "the file has no parent directory");
  }

  /**
   * Ensures that the file exists, with all data of an H2 file of the same name.
   *
   * @throws SetupException if that fails, or both files exist with separate data
   */
  static void prepare(Path file, Schema schema) throws SetupException {
    H2Migration files = new H2Migration(file);
    try {
      files.prepare(schema);
    } catch (IOException | SQLException e) {
      if (!Files.exists(files.old)) {
        throw new SetupException("cannot create " + files.file + ": " + e.getMessage(), e);
      }
      throw new SetupException(
          "cannot migrate "
              + files.old
              + " to SQLite, and left it unchanged: "
              + e.getMessage()
              + "; fix the cause and restart",
          e);
    }
  }

  /**
   * Returns whether opening this SQLite file will find migrated data: an H2 file, or its complete
   * copy that a kill has kept from being moved into place.
   */
  static boolean isWaiting(Path file) {
    H2Migration files = new H2Migration(file);
    return Files.exists(files.old) || Files.exists(files.complete);
  }

  /** Returns the H2 file that this SQLite file replaces, whether or not it exists. */
  static Path sourceOf(Path file) {
    return new H2Migration(file).old;
  }

  /** Opens the H2 file that this SQLite file will replace, read-only. */
  static Connection readSource(Path file) throws SetupException, SQLException {
    H2Migration files = new H2Migration(file);
    files.requireDriver();
    return H2RowCopier.open(files.old);
  }

  private void requireDriver() throws SetupException {
    OptionalDriver.H2.require("migrating " + old + " to SQLite");
  }

  private void prepare(Schema schema) throws IOException, SQLException, SetupException {
    if (Files.exists(old)) {
      if (Files.exists(file)) {
        throw new SetupException(
            "both "
                + file
                + " and "
                + old
                + " exist: an older release wrote to this directory after the"
                + " migration to SQLite. Move away the file whose writes are to be discarded"
                + " (writes that other nodes have are recovered from them), and restart",
            null);
      }
      requireDriver();
      copy(schema);
      Path aside = aside();
      Files.move(old, aside, StandardCopyOption.ATOMIC_MOVE);
      DurableFiles.syncName(aside);
      LOG.info("migration from H2 to {} is complete; {} can be deleted", file, aside);
    }
    if (!Files.exists(file) && Files.exists(complete)) {
      Files.move(complete, file, StandardCopyOption.ATOMIC_MOVE);
      DurableFiles.syncName(file);
    }
    if (!Files.exists(file)) {
      try (Connection connection = SqliteBackend.open(file, new Properties())) {
        letShrink(connection);
      }
    }
  }

  /**
   * Returns an unused path for the old file, since an earlier one may be the last copy of some
   * data.
   */
  private Path aside() {
    Path free = old.resolveSibling("carried-" + old.getFileName());
    for (int n = 2; Files.exists(free); n++) {
      free = old.resolveSibling("carried-" + n + "-" + old.getFileName());
    }
    return free;
  }

  private void copy(Schema schema) throws IOException, SQLException {
    Files.deleteIfExists(complete);
    Files.deleteIfExists(part);
    requireRoom();
    try (Connection from = H2RowCopier.open(old);
        Connection to = SqliteBackend.open(part, unlogged())) {
      letShrink(to);
      schema.create(to);
      H2RowCopier.copy(from, to);
    } catch (IOException | SQLException | RuntimeException e) {
      Files.deleteIfExists(part); // its room may be what is missing
      throw e;
    }
    DurableFiles.publish(part, complete, StandardCopyOption.ATOMIC_MOVE);
  }

  /** Must run before any other use of a new file; the driver applies its setting too late. */
  private static void letShrink(Connection fresh) throws SQLException {
    try (Statement statement = fresh.createStatement()) {
      statement.execute("PRAGMA auto_vacuum = INCREMENTAL");
      statement.execute("VACUUM"); // persists the setting
    }
  }

  /** Returns settings without a rollback journal, since an unfinished file is discarded anyway. */
  private static Properties unlogged() {
    Properties properties = new Properties();
    properties.setProperty("journal_mode", "OFF");
    properties.setProperty("synchronous", "OFF");
    return properties;
  }

  /**
   * Checks the space for all of the node's files that await migration. A node that ran out of space
   * after migrating some of them could neither finish nor roll back.
   */
  private void requireRoom() throws IOException, SQLException {
    long needed = 0;
    try (Stream<Path> found = Files.find(folder, 3, (path, _) -> isWaitingToo(path))) {
      for (Path each : found.toList()) {
        try (Connection from = H2RowCopier.open(each)) {
          long used = H2RowCopier.used(each, from);
          needed += used;
          LOG.info(
              "{} will be migrated to SQLite: {} MB, of which about {} MB are in use",
              each,
              Files.size(each) / MEGABYTE,
              used / MEGABYTE);
        }
      }
    }
    long free = Files.getFileStore(folder).getUsableSpace();
    LOG.info(
        "the migration needs about {} MB of disk space; {} MB are free",
        needed / MEGABYTE,
        free / MEGABYTE);
    if (free < needed) {
      throw new IOException(
          "the migration needs about "
              + needed / MEGABYTE
              + " MB of disk space, but only "
              + free / MEGABYTE
              + " MB are free");
    }
  }

  private boolean isWaitingToo(Path found) {
    Path location = folderOf(found);
    return found.equals(old)
        || (H2_FILE.matcher(found.getFileName().toString()).matches()
            && (location.equals(folder) || folder.resolve("attic").equals(location.getParent())));
  }
}
