package dev.converge.pekko.journal;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.stream.Collectors;

/** The differences between the supported databases. */
public enum Dialect {
  /** H2, in a file that is private to the node. */
  H2 {
    @Override
    public String ddl(String ofH2) {
      return ofH2;
    }

    @Override
    void unlimited(Connection connection) {
      // it has no limit
    }
  },
  /** SQLite, in a file that is private to the node. */
  SQLITE {
    @Override
    public String ddl(String ofH2) {
      // Only INTEGER makes a key the place of its row; lengths of text are not held by themselves.
      return ofH2.replace(Tables.BY_KEY, " WITHOUT ROWID")
          .replace(" BIGINT PRIMARY KEY", " INTEGER PRIMARY KEY")
          .replace(" VARBINARY(8000)", " BLOB")
          .replace(
              "\"persistence_id\" VARCHAR(600)",
              "\"persistence_id\" TEXT CHECK (LENGTH(\"persistence_id\") <= 600)");
    }

    @Override
    void unlimited(Connection connection) {
      // it has no limit
    }

    @Override
    String locking(String select) {
      return select; // one transaction writes at a time
    }

    @Override
    String among(String column) {
      return column + " IN (SELECT value FROM json_each(?))";
    }

    @Override
    Object array(Connection connection, long[] numbers) {
      return Arrays.stream(numbers)
          .mapToObj(Long::toString)
          .collect(Collectors.joining(",", "[", "]"));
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
    void unlimited(Connection connection) throws SQLException {
      connection.setNetworkTimeout(Runnable::run, 0);
    }
  };

  /** Returns whether the database is an embedded file that only this process has open. */
  public boolean isFile() {
    return this != POSTGRESQL;
  }

  /** Translates a DDL statement written with H2's type names. */
  public abstract String ddl(String ofH2);

  /**
   * Lets a statement take as long as it does, until the connection goes back to its pool: a server
   * that works says no more than one that is gone.
   */
  abstract void unlimited(Connection connection) throws SQLException;

  /** Makes a query lock the rows that it finds until its transaction ends. */
  String locking(String select) {
    return select + " FOR UPDATE";
  }

  /**
   * Returns the condition that a column is one of the numbers of one parameter, see {@link #array}.
   */
  String among(String column) {
    return column + " = ANY(?)";
  }

  /** Packs numbers as one parameter. */
  Object array(Connection connection, long[] numbers) throws SQLException {
    return connection.createArrayOf("bigint", Arrays.stream(numbers).boxed().toArray());
  }
}
