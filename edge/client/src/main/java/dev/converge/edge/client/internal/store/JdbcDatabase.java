package dev.converge.edge.client.internal.store;

import dev.converge.edge.client.store.StoreException;
import dev.converge.entity.internal.platform.SqliteLoader;
import java.io.File;
import java.io.IOException;
import java.net.URL;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.sqlite.SQLiteJDBCLoader;
import org.sqlite.util.LibraryLoaderUtil;

/** SQLite on the JVM, through sqlite-jdbc. */
public final class JdbcDatabase implements SqlDatabase {
  private static final int PRIMARY_CODE = 0xff;
  private static final int SQLITE_BUSY = 5;
  private static final int SQLITE_CORRUPT = 11;
  private static final int SQLITE_FULL = 13;
  private static final int SQLITE_NOTADB = 26;

  private final File file;
  private final Connection connection;
  private final Map<String, PreparedStatement> statements = new HashMap<>();

  /** The only class that names the driver, which Android does not have. */
  private static final class Driver {
    static final SqliteLoader LOADER = loader();

    private static SqliteLoader loader() {
      try {
        String name = LibraryLoaderUtil.getNativeLibName();
        URL library =
            SQLiteJDBCLoader.class.getResource(
                LibraryLoaderUtil.getNativeLibResourcePath() + "/" + name);
        return new SqliteLoader(
            library == null ? null : library::openStream,
            SQLiteJDBCLoader.getVersion() + "-" + name,
            SQLiteJDBCLoader::initialize);
      } catch (LinkageError olderDriver) {
        // It does not say where its library is, and loads it by itself on the first connection.
        return new SqliteLoader(null, "", () -> true);
      }
    }
  }

  /** Opens or creates the file. */
  public JdbcDatabase(File file) {
    this.file = file;
    try {
      Driver.LOADER.load(Objects.requireNonNull(file.getAbsoluteFile().getParentFile()).toPath());
    } catch (IOException e) {
      throw SqlFailure.OTHER.at(file, e);
    }
    Properties options = new Properties();
    // Otherwise each insert leaves a query open, which blocks VACUUM.
    options.setProperty("jdbc.get_generated_keys", "false");
    try {
      this.connection = DriverManager.getConnection("jdbc:sqlite:" + file, options);
    } catch (SQLException e) {
      throw problem(file, e);
    }
  }

  @Override
  public void execute(String sql, @Nullable Object... values) {
    run(sql, row -> {}, values);
  }

  @Override
  public void query(String sql, Consumer<Row> action, Object... values) {
    run(sql, action, values);
  }

  private void run(String sql, Consumer<Row> action, @Nullable Object[] values) {
    try {
      PreparedStatement statement = statements.get(sql);
      if (statement == null) {
        statement = connection.prepareStatement(sql);
        statements.put(sql, statement);
      }
      for (int i = 0; i < values.length; i++) {
        statement.setObject(i + 1, values[i]);
      }
      if (statement.execute()) {
        try (ResultSet rows = statement.getResultSet()) {
          while (rows.next()) {
            action.accept(new JdbcRow(rows));
          }
        }
      }
    } catch (SQLException e) {
      discard(sql, e);
      throw problem(file, e);
    }
  }

  /** Forgets a statement that has failed, as the driver may never run it again. */
  private void discard(String sql, SQLException failure) {
    PreparedStatement statement = statements.remove(sql);
    try {
      if (statement != null) {
        statement.close();
      }
    } catch (SQLException again) {
      failure.addSuppressed(again);
    }
  }

  private final class JdbcRow implements Row {
    private final ResultSet rows;

    JdbcRow(ResultSet rows) {
      this.rows = rows;
    }

    @Override
    public @Nullable String text(int column) {
      try {
        return rows.getString(column);
      } catch (SQLException e) {
        throw problem(file, e);
      }
    }

    @Override
    public long number(int column) {
      try {
        return rows.getLong(column);
      } catch (SQLException e) {
        throw problem(file, e);
      }
    }
  }

  private static StoreException problem(File file, SQLException e) {
    SqlFailure failure =
        switch (e.getErrorCode() & PRIMARY_CODE) {
          case SQLITE_FULL -> SqlFailure.FULL;
          case SQLITE_BUSY -> SqlFailure.LOCKED;
          case SQLITE_CORRUPT, SQLITE_NOTADB -> SqlFailure.DAMAGED;
          default -> SqlFailure.OTHER;
        };
    return failure.at(file, e);
  }

  @Override
  public void close() {
    try {
      connection.close();
    } catch (SQLException e) {
      throw problem(file, e);
    }
  }
}
