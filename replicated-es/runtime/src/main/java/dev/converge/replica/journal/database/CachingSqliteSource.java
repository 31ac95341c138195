package dev.converge.replica.journal.database;

import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.Map;
import java.util.Properties;
import org.jspecify.annotations.Nullable;
import org.sqlite.SQLiteConnection;
import org.sqlite.SQLiteDataSource;
import org.sqlite.core.DB;
import org.sqlite.jdbc4.JDBC4Connection;
import org.sqlite.jdbc4.JDBC4PreparedStatement;

/**
 * A source of SQLite connections that cache their prepared statements, as the driver of PostgreSQL
 * does by itself. Compiling a statement costs more than running a look-up by key.
 */
public final class CachingSqliteSource extends SQLiteDataSource {
  /** The most statements cached for each connection; more than the code has. */
  private static final int CAPACITY = 128;

  private final String file;
  private final Properties settings;

  /**
   * Creates a source.
   *
   * @param settings those of the driver; read whenever a connection is opened
   */
  public CachingSqliteSource(String url, String file, Properties settings) {
    setUrl(url);
    this.file = file;
    this.settings = settings;
  }

  @Override
  public SQLiteConnection getConnection(@Nullable String user, @Nullable String password)
      throws SQLException {
    return SqliteBackend.flushingFully(
        new CachingConnection(getUrl(), file, (Properties) settings.clone()));
  }

  /** A connection, used by one thread at a time. Closing it finalizes all its statements. */
  private static final class CachingConnection extends JDBC4Connection {
    private final Map<String, CachedStatement> idle = new HashMap<>();

    CachingConnection(String url, String file, Properties settings) throws SQLException {
      super(url, file, settings);
    }

    @Override
    public PreparedStatement prepareStatement(String sql) throws SQLException {
      checkOpen();
      CachedStatement statement = idle.remove(sql);
      if (statement == null) {
        statement = new CachedStatement(this, sql, idle);
      }
      statement.isInUse = true;
      return statement;
    }
  }

  /** A statement that returns to the cache when it is closed. */
  private static final class CachedStatement extends JDBC4PreparedStatement {
    private final Map<String, CachedStatement> idle;
    private boolean isInUse;

    CachedStatement(SQLiteConnection connection, String sql, Map<String, CachedStatement> idle)
        throws SQLException {
      super(connection, sql);
      this.idle = idle;
    }

    @Override
    public void close() throws SQLException {
      if (!isInUse) {
        return;
      }
      isInUse = false;
      // The driver finalizes a statement after most errors.
      if (pointer.isClosed() || idle.size() >= CAPACITY || idle.containsKey(sql)) {
        super.close();
        return;
      }
      rs.close();
      // After other errors it leaves the statement running, which would keep its transaction open.
      pointer.safeRunInt(DB::reset);
      clearBatch();
      clearParameters();
      idle.put(sql, this);
    }
  }
}
