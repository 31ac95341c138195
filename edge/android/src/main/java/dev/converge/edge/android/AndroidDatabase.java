package dev.converge.edge.android;

import android.database.Cursor;
import android.database.SQLException;
import android.database.sqlite.SQLiteDatabase;
import android.database.sqlite.SQLiteDatabaseCorruptException;
import android.database.sqlite.SQLiteDatabaseLockedException;
import android.database.sqlite.SQLiteFullException;
import dev.converge.edge.client.internal.store.SqlDatabase;
import dev.converge.edge.client.internal.store.SqlFailure;
import java.io.File;
import java.util.Arrays;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** SQLite through {@code android.database.sqlite}. */
final class AndroidDatabase implements SqlDatabase {
  /**
   * Flags without write-ahead logging, which would bring a pool of connections. The store turns it
   * on by a pragma.
   */
  private static final int FLAGS =
      SQLiteDatabase.CREATE_IF_NECESSARY | SQLiteDatabase.NO_LOCALIZED_COLLATORS;

  private final File file;
  private final SQLiteDatabase database;

  AndroidDatabase(File file) {
    this.file = file;
    try {
      // The default handler deletes a corrupt file, with all writes that could be rescued.
      this.database = SQLiteDatabase.openDatabase(file.getPath(), null, FLAGS, corrupt -> {});
    } catch (SQLException e) {
      throw failure(e).at(file, e);
    }
  }

  @Override
  public void execute(String sql, @Nullable Object... values) {
    try {
      database.execSQL(sql, values);
    } catch (SQLException e) {
      throw failure(e).at(file, e);
    }
  }

  @Override
  public void query(String sql, Consumer<Row> action, Object... values) {
    // Queries take texts only. SQLite converts them where a column or function wants a number.
    String[] texts = Arrays.stream(values).map(String::valueOf).toArray(String[]::new);
    try (Cursor cursor = database.rawQuery(sql, texts)) {
      Row row = new CursorRow(cursor);
      while (cursor.moveToNext()) {
        action.accept(row);
      }
    } catch (SQLException e) {
      throw failure(e).at(file, e);
    }
  }

  private record CursorRow(Cursor cursor) implements Row {
    @Override
    public @Nullable String text(int column) {
      return cursor.getString(column - 1);
    }

    @Override
    public long number(int column) {
      return cursor.getLong(column - 1);
    }
  }

  private static SqlFailure failure(SQLException e) {
    if (e instanceof SQLiteFullException) {
      return SqlFailure.FULL;
    }
    if (e instanceof SQLiteDatabaseLockedException) {
      return SqlFailure.LOCKED;
    }
    return e instanceof SQLiteDatabaseCorruptException ? SqlFailure.DAMAGED : SqlFailure.OTHER;
  }

  @Override
  public void close() {
    database.close();
  }
}
