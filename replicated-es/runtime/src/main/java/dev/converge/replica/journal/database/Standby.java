package dev.converge.replica.journal.database;

import java.sql.SQLException;
import java.sql.SQLTransientConnectionException;
import org.jspecify.annotations.Nullable;

/** Explains the errors of a PostgreSQL server that does not accept writes, such as a standby. */
public final class Standby {
  private static final String READ_ONLY = "25006";

  /** The only text that identifies the driver's error for "no host accepts writes". */
  private static final String NO_PRIMARY = "targetServerType";

  private Standby() {}

  /** Returns the message of an error, and what to do if it comes from a standby. */
  public static String describe(Throwable error) {
    for (@Nullable Throwable e = error; e != null; e = e.getCause()) {
      boolean isReadOnly = e instanceof SQLException sql && READ_ONLY.equals(sql.getSQLState());
      if (isReadOnly || String.valueOf(e.getMessage()).contains(NO_PRIMARY)) {
        return "the PostgreSQL server is read-only, probably a standby: promote it, or"
            + " list all hosts in the URL (jdbc:postgresql://a,b/name) so that the"
            + " primary is found ("
            + e.getMessage()
            + ")";
      }
    }
    // The pool's own message reports only how long it has waited.
    Throwable cause = error instanceof SQLTransientConnectionException ? error.getCause() : null;
    return error.getMessage() + (cause == null ? "" : ": " + cause.getMessage());
  }
}
