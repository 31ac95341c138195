package dev.converge.replica.journal.tables;

import dev.converge.replica.journal.Tables;
import java.sql.SQLException;
import java.util.concurrent.CompletionStage;

/** Transactions on tables beside the journal. Thread-safe; every method blocks on the database. */
public interface TableAccess extends AutoCloseable {
  /** Returns the access to tables with connections of their own, which closing it closes. */
  static TableAccess of(Tables tables) {
    return new TableAccess() {
      @Override
      public <T> T write(Tables.Work<T> work) throws SQLException {
        return tables.write(work);
      }

      @Override
      public <T> T readAll(Tables.Work<T> work) throws SQLException {
        return tables.readAll(work);
      }

      @Override
      public boolean takeLost(boolean isAsked) throws SQLException {
        return tables.takeLost(isAsked);
      }

      @Override
      public long commits() {
        return tables.commits();
      }

      @Override
      public CompletionStage<Void> scrub() {
        return tables.scrub();
      }

      @Override
      public void close() {
        tables.close();
      }
    };
  }

  /** See {@link Tables#write}. */
  <T> T write(Tables.Work<T> work) throws SQLException;

  /** See {@link Tables#readAll}. */
  <T> T readAll(Tables.Work<T> work) throws SQLException;

  /** See {@link Tables#takeLost}. */
  boolean takeLost(boolean isAsked) throws SQLException;

  /** See {@link Tables#commits}. */
  long commits();

  /** See {@link Tables#scrub}. */
  CompletionStage<Void> scrub();

  @Override
  void close();
}
