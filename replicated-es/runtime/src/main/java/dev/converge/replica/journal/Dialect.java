package dev.converge.replica.journal;

import dev.converge.replica.journal.database.Backend;
import dev.converge.replica.journal.database.PostgresqlBackend;
import dev.converge.replica.journal.database.SqliteBackend;

/** The supported databases. */
public enum Dialect {
  /** SQLite, in a file that is private to the node. */
  SQLITE,
  /** PostgreSQL, in a database that is dedicated to the node. */
  POSTGRESQL;

  /** Returns whether the database is an embedded file that only this process has open. */
  public boolean isFile() {
    return backend().isFile();
  }

  Backend backend() {
    return switch (this) {
      case SQLITE -> SqliteBackend.INSTANCE;
      case POSTGRESQL -> PostgresqlBackend.INSTANCE;
    };
  }
}
