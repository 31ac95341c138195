package dev.converge.pekko.journal.database;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.Map;
import java.util.concurrent.locks.ReentrantLock;
import org.h2.engine.SessionLocal;
import org.h2.jdbc.JdbcConnection;
import org.h2.mvstore.MVStore;

/** The write lock of an H2 file, which also keeps H2 from losing commits in a crash. */
final class H2Lock implements WriteLock {
  /** H2's name for the mark of a clean shutdown in the file's header. */
  private static final String CLEAN = "clean";

  private final boolean flushed;
  private final ReentrantLock lock = new ReentrantLock(true);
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

  H2Lock(boolean flushed) {
    this.flushed = flushed;
  }

  @Override
  public Backend backend() {
    return H2Backend.INSTANCE;
  }

  @Override
  public Turn take() {
    lock.lock();
    return turn;
  }

  /** Stops H2 from overwriting older data while it closes. */
  @Override
  public void closing(Connection connection) throws SQLException {
    lock.lock();
    try {
      store(connection).setReuseSpace(false);
    } finally {
      lock.unlock();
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
