package dev.converge.replica.journal.database;

import dev.converge.replica.sql.ColumnTypes;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Creates the tables, and is safe to run at every start.
 *
 * <ul>
 *   <li>{@code event_log} is the journal and all logs in one: a row is found by its position, in
 *       the order of which rows are added, and by its origin and LSN.
 *   <li>{@code entity_run} has the positions of each entity's rows; see {@code EntityIndex}.
 *   <li>{@code message_log} has the messages of ordinary persistent actors.
 *   <li>{@code log_head} has one row, which each writing transaction locks: the owner, how many
 *       transactions there were, and where the own log ends. {@code log_held} says where the others
 *       end, also when all of their rows were compacted away. {@code log_compacted} says from where
 *       on a log has no holes.
 *   <li>{@code snapshot} has the snapshots of entities and of ordinary actors.
 *   <li>{@code history_mark} has positions from which old history can be read; see {@code MarkSql}.
 *       It also has the results of folds; see {@code ResultSql}.
 *   <li>{@code erased_entity} says which entities are erased, and how far that is.
 *   <li>{@code converge_state} has small named values.
 * </ul>
 */
public final class JournalSchema {
  /** The version of the tables below; a database with another one is refused. */
  static final int VERSION = 3;

  private static final String VERSIONS =
      """
      CREATE TABLE IF NOT EXISTS "converge_schema" ("version" INTEGER PRIMARY KEY)\
      """;

  private static final Pattern NAME = Pattern.compile("CREATE TABLE IF NOT EXISTS \"(\\w+)\"");

  private JournalSchema() {}

  /** Returns the statements that create the tables and indexes. */
  static List<String> definitions(ColumnTypes types) {
    return List.of(
        """
        CREATE TABLE IF NOT EXISTS "event_log" (
          "position" %s PRIMARY KEY,
          "persistence_id" %s NOT NULL,
          "kind" SMALLINT NOT NULL,
          "origin" INTEGER,
          "lsn" BIGINT,
          "hlc" BIGINT,
          "after" %s,
          "crc" INTEGER,
          "event_payload" %s NOT NULL)\
        """
            .formatted(types.rowKey(), types.persistenceId(), types.shortBinary(), types.binary()),
        """
        CREATE TABLE IF NOT EXISTS "entity_run" (
          "persistence_id" %s NOT NULL,
          "first_position" BIGINT NOT NULL,
          "positions" %s NOT NULL,
          "crc" INTEGER NOT NULL,
          PRIMARY KEY ("persistence_id", "first_position"))\
        """
            .formatted(types.persistenceId(), types.binary()),
        """
        CREATE TABLE IF NOT EXISTS "message_log" (
          "persistence_id" %s NOT NULL,
          "sequence_number" BIGINT NOT NULL,
          "crc" INTEGER,
          "deleted" BOOLEAN DEFAULT FALSE NOT NULL,
          "event_payload" %s NOT NULL,
          "event_ser_id" INTEGER,
          "event_ser_manifest" VARCHAR(255),
          "adapter_manifest" VARCHAR(255),
          "writer" VARCHAR(255),
          "write_timestamp" BIGINT,
          PRIMARY KEY ("persistence_id", "sequence_number"))\
        """
            .formatted(types.persistenceId(), types.binary()),
        """
        CREATE UNIQUE INDEX IF NOT EXISTS "event_log_lsn" ON "event_log" ("origin", "lsn")\
        """,
        """
        CREATE TABLE IF NOT EXISTS "log_head" (
          "id" INTEGER PRIMARY KEY,
          "owner" BIGINT NOT NULL,
          "commits" BIGINT NOT NULL,
          "next_position" BIGINT NOT NULL,
          "next_lsn" BIGINT NOT NULL,
          "promise" BIGINT NOT NULL,
          "indexed_to" BIGINT DEFAULT 0 NOT NULL)\
        """,
        """
        CREATE TABLE IF NOT EXISTS "log_held" (
          "origin" INTEGER PRIMARY KEY,
          "next_lsn" BIGINT NOT NULL)\
        """,
        """
        CREATE TABLE IF NOT EXISTS "log_compacted" (
          "origin" INTEGER PRIMARY KEY,
          "full_from" BIGINT NOT NULL)\
        """,
        """
        CREATE TABLE IF NOT EXISTS "snapshot" (
          "persistence_id" %s NOT NULL,
          "sequence_number" BIGINT NOT NULL,
          "created" BIGINT NOT NULL,
          "snapshot_ser_id" INTEGER NOT NULL,
          "snapshot_ser_manifest" VARCHAR NOT NULL,
          "snapshot_payload" %s NOT NULL,
          "crc" INTEGER,
          PRIMARY KEY ("persistence_id", "sequence_number"))\
        """
            .formatted(types.persistenceId(), types.binary()),
        """
        CREATE TABLE IF NOT EXISTS "history_mark" (
          "persistence_id" %s NOT NULL,
          "events" BIGINT NOT NULL,
          "position" BIGINT NOT NULL,
          "dots" VARCHAR NOT NULL,
          "content" %s NOT NULL,
          "crc" INTEGER NOT NULL,
          PRIMARY KEY ("persistence_id", "events"))\
        """
            .formatted(types.persistenceId(), types.binary()),
        """
        CREATE TABLE IF NOT EXISTS "erased_entity" (
          "persistence_id" %s PRIMARY KEY,
          "record" %s,
          "stage" SMALLINT NOT NULL)\
        """
            .formatted(types.persistenceId(), types.binary()),
        """
        CREATE TABLE IF NOT EXISTS "converge_state" (
          "name" VARCHAR(255) PRIMARY KEY,
          "content" %s NOT NULL)\
        """
            .formatted(types.binary()),
        """
        CREATE TABLE IF NOT EXISTS "converge_replica" (
          "name" VARCHAR(64) NOT NULL,
          "incarnation" BIGINT NOT NULL,
          "own" BOOLEAN NOT NULL,
          "number" INTEGER,
          PRIMARY KEY ("name", "incarnation"))\
        """);
  }

  /** Returns the names of all tables. */
  public static List<String> tables(ColumnTypes types) {
    return Stream.concat(Stream.of(VERSIONS), definitions(types).stream())
        .map(NAME::matcher)
        .filter(Matcher::lookingAt)
        .map(found -> found.group(1))
        .toList();
  }

  /**
   * Creates what is missing.
   *
   * @throws SQLException if the database rejects a statement
   * @throws IllegalStateException if the tables are of a version that this program does not read,
   *     or of another program
   */
  public static void createIfMissing(Connection connection, ColumnTypes types) throws SQLException {
    if (!has(connection, "converge_schema") && has(connection, "snapshot")) {
      throw new IllegalStateException(
          "it contains a table 'snapshot' of another program, such as"
              + " pekko-persistence-jdbc; give the node a dedicated database, or a"
              + " dedicated schema in this one (?currentSchema=converge in the URL)");
    }
    try (Statement statement = connection.createStatement()) {
      statement.execute(VERSIONS);
      int found = version(statement);
      requireKnown(found);
      for (String ddl : definitions(types)) {
        statement.execute(ddl);
      }
      if (found == 0) {
        begin(connection, statement);
      }
    }
  }

  /**
   * Refuses tables that this program does not read.
   *
   * @param version of the tables; 0 if they were never finished
   * @throws IllegalStateException if it is older or newer
   */
  static void requireKnown(int version) {
    if (version > VERSION) {
      throw new IllegalStateException(
          "its tables have schema version "
              + version
              + ", but this release supports versions up to "
              + VERSION
              + "; run a newer release");
    }
    if (version > 0 && version < VERSION) {
      throw new IllegalStateException(
          "its tables have schema version "
              + version
              + ", which predates release 1 and is not supported; start the node with an"
              + " empty database, and it copies the data from its peers");
    }
  }

  /** Initializes the database in one transaction, so that an interrupted start can begin again. */
  private static void begin(Connection connection, Statement statement) throws SQLException {
    connection.setAutoCommit(false);
    try {
      statement.execute("INSERT INTO \"log_head\" VALUES (1, 0, 0, 1, 1, 0, 0)");
      statement.execute("INSERT INTO \"converge_schema\" VALUES (" + VERSION + ")");
      connection.commit();
    } catch (SQLException | RuntimeException e) {
      Rollback.after(e, connection);
      throw e;
    }
    connection.setAutoCommit(true);
  }

  private static boolean has(Connection connection, String table) throws SQLException {
    try (ResultSet found =
        connection.getMetaData().getTables(null, connection.getSchema(), table, null)) {
      return found.next();
    }
  }

  static int version(Statement statement) throws SQLException {
    try (ResultSet rows =
        statement.executeQuery("SELECT MAX(\"version\") FROM \"converge_schema\"")) {
      rows.next();
      return rows.getInt(1);
    }
  }
}
