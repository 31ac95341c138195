package dev.converge.node.config;

import dev.converge.replica.journal.DatabaseAddress;

/**
 * A node's database settings. Immutable.
 *
 * @param kind the database engine
 * @param url the JDBC URL for PostgreSQL; empty for embedded databases, which use the data
 *     directory
 * @param user the user name for PostgreSQL
 * @param password the password for PostgreSQL; may be empty. With the setting {@code
 *     password-file}, it is an opaque reference to that file
 * @param durability the failures that an acknowledged write survives
 */
public record DatabaseConfig(
    Kind kind, String url, String user, String password, Durability durability) {
  /** Embedded SQLite, the default of {@code reference-converge.conf}. */
  public static final DatabaseConfig DEFAULT =
      new DatabaseConfig(Kind.SQLITE, "", "", "", Durability.POWER);

  public enum Kind {
    /** Embedded SQLite, with files in the data directory. Existing H2 data is migrated. */
    SQLITE,
    /** A PostgreSQL server, with a database that only this node uses. */
    POSTGRESQL
  }

  /** The failures that an acknowledged write survives. */
  public enum Durability {
    /** A process crash: the write has reached the operating system. */
    PROCESS,
    /** A power loss: the write has reached the disk. */
    POWER
  }

  /** Describes the database without secrets. */
  @Override
  public String toString() {
    return switch (kind) {
      case SQLITE -> "SQLite, durability " + durability;
      case POSTGRESQL ->
          "PostgreSQL at "
              + DatabaseAddress.shown(url)
              + " as "
              + user
              + ", durability "
              + durability;
    };
  }
}
