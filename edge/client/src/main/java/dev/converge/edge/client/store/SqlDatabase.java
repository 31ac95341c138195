package dev.converge.edge.client.store;

import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One connection to a file of SQLite 3.18 or newer, used by one thread at a time. Parameters are
 * texts, whole numbers or null. Failures are those of {@link SqlFailure}.
 */
public interface SqlDatabase extends AutoCloseable {
  /** A row of a result, with columns from 1. */
  interface Row {
    /** Returns a column as text. */
    @Nullable String text(int column);

    /** Returns a column as a number; 0 for null. */
    long number(int column);
  }

  /** Runs a statement that has no result. */
  void execute(String sql, @Nullable Object... values);

  /** Runs a query or a pragma. No row may exceed 2 MB, the size of Android's cursor window. */
  void query(String sql, Consumer<Row> action, Object... values);

  /** Returns the single value of a query's result; null if there is no row. */
  default @Nullable String value(String sql, Object... values) {
    @Nullable String[] found = {null};
    query(sql, row -> found[0] = row.text(1), values);
    return found[0];
  }

  /** Commits all that {@code work} executes, or nothing if it throws. */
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
