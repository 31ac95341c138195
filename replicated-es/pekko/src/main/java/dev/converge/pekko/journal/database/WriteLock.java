package dev.converge.pekko.journal.database;

import dev.converge.pekko.journal.DatabaseAddress;
import dev.converge.pekko.journal.Dialect;
import java.io.File;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import org.h2.engine.SessionLocal;
import org.h2.jdbc.JdbcConnection;
import org.h2.mvstore.MVStore;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets one transaction at a time write to a database, and commits so that a kill at any moment
 * leaves all that was committed. H2 needs both (docs/how-it-works.md, "The journal"). SQLite needs
 * the first: a transaction that has read fails when it writes after another. For PostgreSQL nothing
 * is done.
 *
 * <p>Whatever writes to a journal's database does it like this, also a single statement:
 *
 * <pre>{@code
 * try (WriteLock.Turn turn = writer.take()) {
 *   turn.begin(connection, false);
 *   // statements, on that connection
 *   turn.commit(connection);
 * }
 * }</pre>
 *
 * <p>Transactions that only read need no turn. Thread-safe; a thread that has a turn may take
 * another inside it.
 */
public final class WriteLock {
  private static final Logger LOG = LoggerFactory.getLogger(WriteLock.class);

  /** H2's name for the mark of a clean shutdown in the file's header. */
  private static final String CLEAN = "clean";

  /** The longest that writers wait for readers when the log is large. */
  private static final int LOG_PATIENCE_MILLIS = 1_000;

  private static final Turn FREE =
      new Turn() {
        @Override
        public void commit(Connection connection, boolean forced) throws SQLException {
          connection.commit();
        }

        @Override
        public void close() {
          // nothing is held
        }
      };

  private final Dialect dialect;
  private final boolean flushed;
  private final ReentrantLock lock = new ReentrantLock(true);

  /** The log beside an SQLite file, and from how many bytes on it is to begin anew. */
  private @Nullable File log;

  private long mostLog = DatabaseAddress.LOG_BYTES;
  private final AtomicLong begun = new AtomicLong();

  /** The connection that wrote last, which is nearly always the same. */
  private @Nullable Connection lastWriter;

  private String lastSynchronous = "";
  private final Turn turn =
      new Turn() {
        @Override
        public void commit(Connection connection, boolean forced) throws SQLException {
          commitToFile(connection, forced || flushed);
        }

        @Override
        public void close() {
          lock.unlock();
        }
      };

  /** The right to write. */
  public interface Turn extends AutoCloseable {
    /**
     * Begins a transaction.
     *
     * @param forced as for {@link #commit}: SQLite has to know at the beginning
     */
    default void begin(Connection connection, boolean forced) throws SQLException {
      connection.setAutoCommit(false);
    }

    /** Commits the transaction; durable against the death of the process on return. */
    default void commit(Connection connection) throws SQLException {
      commit(connection, false);
    }

    /**
     * Commits the transaction.
     *
     * @param forced whether it has to be on the disk on return, whatever the setting
     */
    void commit(Connection connection, boolean forced) throws SQLException;

    /** Gives the right back, after a commit or rollback. */
    @Override
    void close();
  }

  private final Turn sqliteTurn =
      new Turn() {
        @Override
        public void begin(Connection connection, boolean forced) throws SQLException {
          begun.incrementAndGet();
          boundLog(connection);
          setSynchronous(connection, forced || isFlushed() ? "FULL" : "NORMAL");
          connection.setAutoCommit(false);
        }

        @Override
        public void commit(Connection connection, boolean forced) throws SQLException {
          connection.commit();
        }

        @Override
        public void close() {
          lock.unlock();
        }
      };

  /** Creates the lock for a database, which must have only one. */
  public WriteLock(Dialect dialect) {
    this(dialect, false);
  }

  /**
   * Creates the lock for a database, which must have only one.
   *
   * @param flushed whether every commit is forced to the disk
   */
  public WriteLock(Dialect dialect, boolean flushed) {
    this.dialect = dialect;
    this.flushed = flushed;
  }

  /**
   * Returns whether the database is at a server, which lets all write at once and may be replaced.
   */
  public boolean isAtServer() {
    return !dialect.isFile();
  }

  /** Waits for the turn. */
  public Turn take() {
    if (isAtServer()) {
      return FREE;
    }
    lock.lock();
    return dialect == Dialect.H2 ? turn : sqliteTurn;
  }

  Dialect dialect() {
    return dialect;
  }

  /** Returns the number of write transactions begun on an SQLite file. */
  long begun() {
    return begun.get();
  }

  private boolean isFlushed() {
    return flushed;
  }

  private void setSynchronous(Connection connection, String mode) throws SQLException {
    Connection driver = connection.unwrap(Connection.class);
    if (driver != lastWriter || !mode.equals(lastSynchronous)) {
      try (Statement statement = connection.createStatement()) {
        statement.execute("PRAGMA synchronous = " + mode);
      }
      lastWriter = driver;
      lastSynchronous = mode;
    }
  }

  /**
   * Has the log beside an SQLite file begin anew once it is large. SQLite does that by itself when
   * for a moment nobody reads; with many readers there is no such moment, so new ones are kept out
   * of the log until the others are done, or a second is over.
   */
  private void boundLog(Connection connection) throws SQLException {
    if (log == null) {
      log = new File(connection.getMetaData().getURL().replaceFirst("^jdbc:sqlite:", "") + "-wal");
    }
    if (log.length() <= mostLog) {
      return;
    }
    try (Statement statement = connection.createStatement()) {
      boolean unused = SpaceReturn.endLog(statement, LOG_PATIENCE_MILLIS);
    } catch (SQLException e) {
      LOG.info("cannot reset the database's write-ahead log; will retry: {}", e.getMessage());
    }
    mostLog = log.length() + DatabaseAddress.LOG_BYTES;
  }

  /**
   * Stops H2 from overwriting older data while it closes. Call it after the last write and before
   * closing the last connection.
   */
  public void closing(Connection connection) throws SQLException {
    if (dialect == Dialect.H2) {
      lock.lock();
      try {
        store(connection).setReuseSpace(false);
      } finally {
        lock.unlock();
      }
    }
  }

  /**
   * Commits to an H2 file so that the commit survives a kill. H2 stores a commit as a chunk of its
   * file, and writes into the header where the last chunk is, but not at each commit and only
   * afterwards: the next few are found one by the other. If a chunk in between is not needed any
   * more, a later one takes its place, and a kill before the header is written then loses those
   * between. So the header is made to follow each commit, by the mark that H2 takes away by writing
   * it; and space is only used again when the header is right, which it is not when a file was
   * opened after a kill.
   */
  private void commitToFile(Connection connection, boolean forced) throws SQLException {
    MVStore store = store(connection);
    Map<String, Object> header = store.getFileStore().getStoreHeader();
    header.put(CLEAN, 1);
    connection.commit();
    if (header.remove(CLEAN) == null && !store.isSpaceReused()) {
      store.setReuseSpace(true);
    }
    if (forced) {
      store.sync();
    }
  }

  static MVStore store(Connection connection) throws SQLException {
    JdbcConnection opened = connection.unwrap(JdbcConnection.class);
    if (opened.getSession() instanceof SessionLocal session) {
      return session.getDatabase().getStore().getMvStore();
    }
    throw new SQLException("an H2 database must be an embedded file, not a server");
  }
}
