package dev.converge.pekko.journal;

import dev.converge.pekko.journal.database.Backend;
import dev.converge.pekko.journal.database.H2Backend;
import dev.converge.pekko.journal.database.PostgresqlBackend;
import dev.converge.pekko.journal.database.SqliteBackend;

/** The supported databases. */
public enum Dialect {
  /** H2, in a file that is private to the node. */
  H2 {
    @Override
    public String ddl(String ofH2) {
      return ofH2;
    }

    @Override
    Backend backend() {
      return H2Backend.INSTANCE;
    }
  },
  /** SQLite, in a file that is private to the node. */
  SQLITE {
    @Override
    public String ddl(String ofH2) {
      // Only an INTEGER key becomes the row id; SQLite does not enforce the lengths of strings.
      return ofH2.replace(Tables.BY_KEY, " WITHOUT ROWID")
          .replace(" BIGINT PRIMARY KEY", " INTEGER PRIMARY KEY")
          .replace(" VARBINARY(8000)", " BLOB")
          .replace(
              "\"persistence_id\" VARCHAR(600)",
              "\"persistence_id\" TEXT CHECK (LENGTH(\"persistence_id\") <= 600)");
    }

    @Override
    Backend backend() {
      return SqliteBackend.INSTANCE;
    }
  },
  /** PostgreSQL, in a database that is dedicated to the node. */
  POSTGRESQL {
    @Override
    public String ddl(String ofH2) {
      // Ids are in IdOrder, whatever language the database speaks.
      return ofH2.replace(" BLOB", " BYTEA")
          .replace(" VARBINARY(8000)", " BYTEA")
          .replace(" VARCHAR(600)", " VARCHAR(600) COLLATE \"C\"");
    }

    @Override
    Backend backend() {
      return PostgresqlBackend.INSTANCE;
    }
  };

  /** Returns whether the database is an embedded file that only this process has open. */
  public boolean isFile() {
    return backend().isFile();
  }

  /** Translates an application's DDL statement, written with H2's type names. */
  public abstract String ddl(String ofH2);

  abstract Backend backend();
}
