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
   * file. It records the last chunk's position in the header only occasionally, and finds later
   * chunks by following them from there. If an obsolete chunk in that chain is overwritten, a kill
   * before the next header write loses the commits after it. So this method forces a header write
   * with each commit, by setting the clean mark, which H2 removes by writing the header. Space is
   * reused only once the header is current, which it is not when a file is opened after a kill.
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
