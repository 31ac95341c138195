package dev.converge.replica.journal;

import dev.converge.replica.journal.database.Standby;
import java.sql.SQLException;
import org.jspecify.annotations.Nullable;
import org.sqlite.SQLiteErrorCode;
import org.sqlite.SQLiteException;

/**
 * The reason why a database does not commit.
 *
 * @param isDiskFull whether the database reports that it is out of space
 * @param message the database's error
 */
public record CommitFailure(boolean isDiskFull, String message) {
  private static final String POSTGRESQL_DISK_FULL = "53100";

  /** Classifies an error. */
  public static CommitFailure of(Throwable error) {
    boolean isDiskFull = false;
    for (@Nullable Throwable e = error; e != null; e = e.getCause()) {
      isDiskFull |=
          (e instanceof SQLiteException sqlite
                  && (sqlite.getErrorCode() & 0xFF) == SQLiteErrorCode.SQLITE_FULL.code)
              || (e instanceof SQLException sql && POSTGRESQL_DISK_FULL.equals(sql.getSQLState()))
              || String.valueOf(e.getMessage()).contains("No space left on device");
    }
    return new CommitFailure(isDiskFull, Standby.describe(error));
  }

  /** Returns whether this is the same failure, apart from numbers such as the time waited. */
  public boolean repeats(@Nullable CommitFailure earlier) {
    return earlier != null
        && message.replaceAll("\\d+", "").equals(earlier.message.replaceAll("\\d+", ""));
  }
}
