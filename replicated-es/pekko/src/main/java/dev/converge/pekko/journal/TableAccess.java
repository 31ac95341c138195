package dev.converge.pekko.journal;

import java.sql.SQLException;
import java.util.concurrent.CompletionStage;

/**
 * Transactions on tables beside the journal. Thread-safe; every method blocks on the database.
 *
 * <p>For Converge's own modules; not part of the API.
 */
public interface TableAccess {
  /** See {@link Tables#write}. */
  <T> T write(Tables.Work<T> work) throws SQLException;

  /** See {@link Tables#readAll}. */
  <T> T readAll(Tables.Work<T> work) throws SQLException;

  /** See {@link Tables#takeLost}. */
  boolean takeLost(boolean isAsked) throws SQLException;

  /** See {@link Tables#scrub}. */
  CompletionStage<Void> scrub();

  void close();
}
