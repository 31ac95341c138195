package dev.converge.replica.journal;

import static dev.converge.replica.journal.database.SchemaTables.quoted;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.replica.journal.database.JournalSchema;
import dev.converge.replica.journal.database.SchemaTables;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Collection;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The PostgreSQL schemas with the tables of a replica's former incarnations. They lie beside the
 * present one, {@code public_attic_17} for the tables of incarnation 17 that were in {@code
 * public}. A fully recovered one becomes {@code public_done_17}, and may be dropped. A suspended
 * member prepares its next tables in {@code public_next_incarnation}. Blocks on the database.
 */
public final class FormerSchemas {
  static final String FORMER_INFIX = "_attic_";
  private static final String DONE = "_done_";
  private static final String NEXT = "_next_incarnation";
  static final int LONGEST_NAME = 63;
  private static final String NO_PRIVILEGE = "42501";

  private final DatabaseAddress address;
  private final JournalGroup group;

  /**
   * Creates access to the former schemas of the present or future replica at {@code address}.
   *
   * @param group the group in which the replica's journals are opened
   */
  public FormerSchemas(DatabaseAddress address, JournalGroup group) {
    this.address = group.resolve(address);
    this.group = group;
  }

  /** Creates the schema of a partition if it is missing; does nothing for other journals. */
  static void createForPartition(DatabaseAddress address, Connection connection)
      throws SQLException {
    String schema = address.schema();
    if (schema == null || !SchemaUrl.isOfPartition(schema)) {
      return;
    }
    // IF NOT EXISTS alone would need the privilege even for a schema that exists.
    if (exists(connection, schema)) {
      return;
    }
    try (Statement statement = connection.createStatement()) {
      statement.execute("CREATE SCHEMA IF NOT EXISTS " + quoted(schema));
    } catch (SQLException e) {
      throw new SQLException(
          "cannot create the schema " + schema + ": " + e.getMessage() + remedy(address, e),
          e.getSQLState(),
          e);
    }
  }

  static boolean exists(Connection connection, String schema) throws SQLException {
    try (PreparedStatement query =
        connection.prepareStatement("SELECT 1 FROM pg_catalog.pg_namespace WHERE nspname = ?")) {
      query.setString(1, schema);
      try (ResultSet found = query.executeQuery()) {
        return found.next();
      }
    }
  }

  private static String remedy(DatabaseAddress address, SQLException error) {
    return NO_PRIVILEGE.equals(error.getSQLState())
        ? "; allow the user to create schemas (GRANT CREATE ON DATABASE ... TO \""
            + address.user()
            + "\") and make it the owner of the tables, or give the node an empty database"
        : "";
  }

  private interface Work<T> {
    T run(Connection connection, String schema) throws SQLException;
  }

  private <T> T transaction(String what, Work<T> work) {
    try (Connection connection = group.server(address).readers().getConnection()) {
      connection.setAutoCommit(false);
      T result = work.run(connection, schema(connection));
      connection.commit();
      return result;
    } catch (SQLException e) {
      throw new JournalException("cannot " + what + ": " + e.getMessage() + remedy(address, e), e);
    }
  }

  /** Checks that this process was the last to open a journal, and excludes others from now on. */
  private void requireOwner(Connection connection, DatabaseAddress journal, String schema)
      throws SQLException {
    SchemaTables tables = new SchemaTables(schema);
    try (Statement statement = connection.createStatement()) {
      statement.execute(tables.qualify("LOCK TABLE \"log_head\""));
    }
    long owner = Ownership.read(connection, tables.qualify(Ownership.OWNER));
    if (!group.claims().holds(journal, owner)) {
      throw Ownership.takenOver();
    }
  }

  private String schema(Connection connection) throws SQLException {
    String named = address.schema();
    if (named != null) {
      return named;
    }
    try (Statement statement = connection.createStatement();
        ResultSet row = statement.executeQuery("SELECT current_schema()")) {
      row.next();
      String schema = row.getString(1);
      if (schema == null) {
        throw new SQLException("the connection's search_path contains no existing schema");
      }
      return schema;
    }
  }

  /**
   * Moves the tables of an incarnation away, all or none, so that the next opening makes new ones.
   *
   * @throws FencedException if another process has opened the journal since this one
   * @throws JournalException if the move fails; nothing is changed then
   */
  public void move(ReplicaId former) {
    transaction(
        "move the tables of " + former + " to a separate schema",
        (connection, schema) -> moveAside(connection, schema, former));
  }

  private String moveAside(Connection connection, String schema, ReplicaId former)
      throws SQLException {
    String formerSchema = atticOf(schema, former);
    requireOwner(connection, address, schema);
    execute(connection, "CREATE SCHEMA " + quoted(formerSchema));
    moveTables(connection, schema, formerSchema);
    return formerSchema;
  }

  private static String atticOf(String schema, ReplicaId former) throws SQLException {
    String formerSchema = schema + FORMER_INFIX + former.incarnation();
    if (formerSchema.getBytes(StandardCharsets.UTF_8).length > LONGEST_NAME) {
      throw new SQLException("the schema name " + formerSchema + " is too long");
    }
    return formerSchema;
  }

  private void moveTables(Connection connection, String from, String to) throws SQLException {
    for (String table : JournalSchema.tables(address.backend().types())) {
      execute(
          connection,
          "ALTER TABLE " + quoted(from) + "." + quoted(table) + " SET SCHEMA " + quoted(to));
    }
  }

  /** Drops a journal's tables and their schema. Fails rather than drop anything else. */
  private void drop(Connection connection, String schema) throws SQLException {
    execute(
        connection,
        "DROP TABLE IF EXISTS "
            + JournalSchema.tables(address.backend().types()).stream()
                .map(table -> quoted(schema) + "." + quoted(table))
                .collect(Collectors.joining(", ")));
    execute(connection, "DROP SCHEMA " + quoted(schema));
  }

  private static void execute(Connection connection, String sql) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      statement.execute(sql);
    }
  }

  /**
   * Creates the schema for the next incarnation's tables if it is missing, and returns its address.
   */
  public DatabaseAddress next() {
    return transaction(
        "create a schema for the next incarnation",
        (connection, schema) -> {
          String next = nextOf(schema);
          if (next == null) {
            throw new SQLException("the schema name " + schema + " is too long");
          }
          execute(connection, "CREATE SCHEMA IF NOT EXISTS " + quoted(next));
          return address.inSchema(next);
        });
  }

  /** Returns null if PostgreSQL would truncate the name, and so confuse it with another. */
  private static @Nullable String nextOf(String schema) {
    return (schema + NEXT).getBytes(StandardCharsets.UTF_8).length > LONGEST_NAME
        ? null
        : schema + NEXT;
  }

  /** Drops the tables of a next incarnation that has not taken over. */
  public void dropNext() {
    transaction(
        "drop the unused schema of the next incarnation",
        (connection, schema) -> {
          String next = nextOf(schema);
          if (next != null && exists(connection, next)) {
            requireOwner(connection, address, schema);
            drop(connection, next);
          }
          return schema;
        });
  }

  /** Makes the next tables those of a former incarnation, and leaves the present ones. */
  public void moveNext(ReplicaId former) {
    transaction(
        "move the unreplicated writes of " + former + " to a separate schema",
        (connection, schema) -> {
          String formerSchema = atticOf(schema, former);
          requireOwner(connection, address, schema);
          execute(
              connection,
              "ALTER SCHEMA " + quoted(schema + NEXT) + " RENAME TO " + quoted(formerSchema));
          return formerSchema;
        });
  }

  /** Undoes {@link #moveNext}, if that was done. */
  public void dropMoved(ReplicaId former) {
    transaction(
        "drop the unused schema of " + former,
        (connection, schema) -> {
          String formerSchema = schema + FORMER_INFIX + former.incarnation();
          if (numbered(connection, schema + FORMER_INFIX).contains(formerSchema)) {
            requireOwner(connection, address, schema);
            drop(connection, formerSchema);
          }
          return formerSchema;
        });
  }

  /** Works like {@link #move}, and puts the next incarnation's tables in their place. */
  public void promoteNext(ReplicaId former) {
    transaction(
        "replace the tables of " + former,
        (connection, schema) -> {
          String formerSchema = moveAside(connection, schema, former);
          moveTables(connection, schema + NEXT, schema);
          drop(connection, schema + NEXT);
          // Any other owner number would look like a takeover, or like lost commits.
          execute(
              connection,
              "UPDATE %s.log_head SET owner = (SELECT owner FROM %s.log_head)"
                  .formatted(quoted(schema), quoted(formerSchema)));
          return schema;
        });
  }

  /**
   * Returns the incarnations that may still have events to recover, oldest first.
   *
   * @throws JournalException if the query fails
   */
  public List<DatabaseAddress> list() {
    return transaction(
        "list the schemas of former incarnations",
        (connection, schema) ->
            numbered(connection, schema + FORMER_INFIX).stream().map(address::inSchema).toList());
  }

  /** Returns the schemas whose name is a prefix and an incarnation, oldest first. */
  private static Collection<String> numbered(Connection connection, String prefix)
      throws SQLException {
    TreeMap<Long, String> found = new TreeMap<>();
    try (PreparedStatement query =
        connection.prepareStatement(
            "SELECT nspname FROM pg_catalog.pg_namespace WHERE left(nspname, ?) = ?")) {
      query.setInt(1, prefix.length());
      query.setString(2, prefix);
      try (ResultSet rows = query.executeQuery()) {
        while (rows.next()) {
          String name = rows.getString(1);
          FormerIncarnationName.incarnation(name.substring(prefix.length()))
              .ifPresent(incarnation -> found.put(incarnation, name));
        }
      }
    }
    return found.values();
  }

  /**
   * Marks an incarnation as fully recovered; its database must be closed. Drops those that were
   * marked before.
   *
   * @return the schema that may be dropped
   * @throws JournalException if that fails; it is retried at the next start
   */
  public String done(ReplicaId former) {
    return transaction(
        "rename the schema of " + former,
        (connection, schema) -> {
          String formerSchema = schema + FORMER_INFIX + former.incarnation();
          String name = schema + DONE + former.incarnation();
          requireOwner(connection, address.inSchema(formerSchema), formerSchema);
          for (String earlier : numbered(connection, schema + DONE)) {
            drop(connection, earlier);
          }
          execute(
              connection, "ALTER SCHEMA " + quoted(formerSchema) + " RENAME TO " + quoted(name));
          return name;
        });
  }
}
