package dev.converge.pekko.journal.database;

import com.zaxxer.hikari.HikariConfig;
import dev.converge.pekko.sql.ColumnTypes;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/**
 * H2, in which release 1 stored its data. Only {@link H2Lock} and {@link H2RowCopier} refer to H2's
 * classes, so that the driver is optional.
 */
public final class H2Backend implements FileBackend {
  public static final H2Backend INSTANCE = new H2Backend();

  static final String ENDING = ".mv.db";

  /**
   * The size up to which a value stays in its row, chosen so that all do. Longer ones would go to
   * H2's internal tables, which readers also write to, outside of any transaction.
   */
  private static final int IN_ROW = 1 << 30;

  private static final ColumnTypes TYPES =
      new ColumnTypes("BIGINT", "VARCHAR(600)", "VARBINARY(8000)", "BLOB", " /* by key */");

  private H2Backend() {}

  /** Returns the URL of {@code file}, given without its extension, with crash-safe settings. */
  public static String url(Path file) {
    return "jdbc:h2:file:"
        + file.toAbsolutePath()
        + ";WRITE_DELAY=0;MAX_COMPACT_TIME=0;REUSE_SPACE=FALSE;DB_CLOSE_ON_EXIT=FALSE"
        + ";ANALYZE_AUTO=0"
        + ";MAX_LENGTH_INPLACE_LOB="
        + IN_ROW;
  }

  @Override
  public ColumnTypes types() {
    return TYPES;
  }

  @Override
  public void requireDriver() throws SetupException {
    OptionalDriver.H2.require("an H2 database");
  }

  @Override
  public String user() {
    return "converge";
  }

  @Override
  public char optionSeparator() {
    return ';';
  }

  @Override
  public Path path(Path folder, String name) {
    return folder.resolve(name + ENDING);
  }

  @Override
  public boolean exists(Path folder, String name) {
    return Files.exists(path(folder, name));
  }

  @Override
  public String urlIn(Path folder, String name) throws SetupException {
    Path migrated = SqliteBackend.INSTANCE.path(folder, name);
    if (Files.exists(migrated) || H2Migration.isMigrated(migrated)) {
      throw new SetupException(
          "the data is in the SQLite file "
              + migrated
              + "; remove the setting converge.database.kind = h2",
          null);
    }
    return url(folder.resolve(name));
  }

  @Override
  public void configure(HikariConfig pool, Duration lockTimeout, boolean flushed) {
    pool.setMaxLifetime(0); // the file is closed with its last connection
    pool.setConnectionInitSql("SET LOCK_TIMEOUT " + lockTimeout.toMillis());
  }

  @Override
  public void configureWriters(HikariConfig pool) {
    pool.setMaximumPoolSize(1);
  }

  @Override
  public String caching(String url, int kib) {
    return url + ";CACHE_SIZE=" + kib;
  }

  @Override
  public WriteLock newLock(boolean flushed) {
    return new H2Lock(flushed);
  }

  @Override
  public boolean sortsByCodePoint() {
    return false;
  }

  /**
   * After a failure, H2 can lose track of a database that the writer has reopened, and then finds
   * its file locked. It opens for everyone once all connections are closed.
   */
  @Override
  public boolean canLockOutReaders() {
    return true;
  }
}
