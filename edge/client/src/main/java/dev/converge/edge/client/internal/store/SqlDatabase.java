package dev.converge.edge.client.internal.store;

import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A connection to a database file of SQLite 3.18 or later, used by one thread at a time. Parameters
 * are strings, integers or null. Implementations report errors with the exceptions that {@link
 * SqlFailure} creates.
 */
public interface SqlDatabase extends AutoCloseable {
  /** A result row. Columns are numbered from 1. */
  interface Row {
    /** Returns a column as a string. */
    @Nullable String text(int column);

    /** Returns a column as an integer, or 0 if it is null. */
    long number(int column);
  }

  /** Executes a statement that returns no rows. */
  void execute(String sql, @Nullable Object... values);

  /**
   * Executes a query or a pragma. Rows must not exceed 2 MB, the size of Android's cursor window.
   */
  void query(String sql, Consumer<Row> action, Object... values);

  /** Returns the single value that a query selects, or null if it returns no row. */
  default @Nullable String value(String sql, Object... values) {
    @Nullable String[] found = {null};
    query(sql, row -> found[0] = row.text(1), values);
    return found[0];
  }

  /** Runs {@code work} in a transaction, which is rolled back if {@code work} throws. */
  default void transaction(Runnable work) {
    execute("BEGIN");
    try {
      work.run();
      execute("COMMIT");
    } catch (RuntimeException | Error e) {
      try {
        execute("ROLLBACK");
      } catch (RuntimeException alreadyRolledBack) {
        e.addSuppressed(alreadyRolledBack);
      }
      throw e;
    }
  }

  @Override
  void close();
}
