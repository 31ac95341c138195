package dev.converge.node.config;

import dev.converge.pekko.journal.DatabaseAddress;

/**
 * The node's own database. Immutable.
 *
 * @param kind which
 * @param url of JDBC, for PostgreSQL; empty for the others, whose files are in the data folder
 * @param user who logs in, for PostgreSQL
 * @param password may be empty
 * @param durability what an acknowledged write survives
 */
public record DatabaseConfig(
    Kind kind, String url, String user, String password, Durability durability) {
  /** Files of SQLite; what {@code reference-converge.conf} says. */
  public static final DatabaseConfig DEFAULT =
      new DatabaseConfig(Kind.SQLITE, "", "", "", Durability.PROCESS);

  /** Files of H2. */
  public static final DatabaseConfig H2_FILE =
      new DatabaseConfig(Kind.H2, "", "", "", Durability.PROCESS);

  public enum Kind {
    /** Files of H2 in the data folder, in the node's own process. */
    H2,
    /** SQLite files in the data folder; existing H2 data there is taken over. */
    SQLITE,
    /** A server, with a database for this node alone. */
    POSTGRESQL
  }

  /** The failures that an acknowledged write survives. */
  public enum Durability {
    /** The death of the process: the operating system has it. */
    PROCESS,
    /** A power cut: the disk has it. */
    POWER
  }

  /** Describes the database without secrets. */
  @Override
  public String toString() {
    return switch (kind) {
      case SQLITE -> "SQLite, durability " + durability;
      case H2 -> "H2, durability " + durability;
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
