package dev.converge.replica.journal.tables;

import dev.converge.replica.journal.FencedException;
import dev.converge.replica.journal.JournalConnections;
import dev.converge.replica.journal.JournalDatabase;
import dev.converge.replica.journal.Tables;
import dev.converge.replica.journal.TablesOwner;
import dev.converge.replica.journal.database.SchemaTables;
import dev.converge.replica.journal.database.Statements;
import dev.converge.replica.journal.database.WriteAccess;
import dev.converge.replica.sql.ColumnTypes;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * {@link Tables} in the schema of an open journal on PostgreSQL. They use the journal's
 * connections, and each write checks the journal's owner, so a host that has lost the partition
 * cannot write. A schema can have only one open instance.
 */
public final class PartitionTables implements TableAccess {
  private final JournalConnections connections;
  private final TablesOwner owner = new TablesOwner();
  private final long previousOwner;

  /**
   * Creates the missing tables and claims them.
   *
   * @throws FencedException if another process has opened the journal
   */
  public PartitionTables(JournalDatabase journal, Function<ColumnTypes, List<String>> ddl)
      throws SQLException {
    connections = journal.connections();
    previousOwner =
        transaction(connection -> {
          Statements.execute(connection, ddl.apply(connections.backend().types()));
          Statements.execute(connection, List.of(TablesOwner.TABLE));
          return owner.claim(connection);
        });
    journal.countTableCommits(owner::commits);
  }

  /** Returns the number of the claim before this one, by any process; 0 if there was none. */
  public long previousOwner() {
    return previousOwner;
  }

  /** Returns the number of this claim. */
  public long owner() {
    return owner.number();
  }

  /** Selects the schema until the transaction ends, because partitions share the connections. */
  private Connection inSchema(Connection connection) throws SQLException {
    String schema = connections.address().schema();
    if (schema != null) {
      try (PreparedStatement select =
          connection.prepareStatement("SELECT set_config('search_path', ?, true)")) {
        select.setString(1, SchemaTables.quoted(schema));
        select.execute();
      }
    }
    return connection;
  }

  private <T> T transaction(WriteAccess.Work<T> work) throws SQLException {
    return connections.writing().transaction(connection -> work.run(inSchema(connection)));
  }

  @Override
  public <T> T write(Tables.Work<T> work) throws SQLException {
    try {
      return owner.write(this::transaction, work);
    } catch (SQLException e) {
      connections.renew(e);
      throw e;
    }
  }

  @Override
  public <T> T readAll(Tables.Work<T> work) throws SQLException {
    return read(connection -> {
      connections.backend().unlimited(connection);
      return work.run(connection);
    });
  }

  private <T> T read(Tables.Work<T> work) throws SQLException {
    return Statements.read(connections.pool(), connection -> work.run(inSchema(connection)));
  }

  @Override
  public boolean takeLost(boolean isAsked) throws SQLException {
    if (isAsked) {
      read(connection -> {
        owner.look(connection);
        return true;
      });
    }
    return owner.takeLost();
  }

  @Override
  public long commits() {
    return owner.commits();
  }

  @Override
  public CompletionStage<Void> scrub() {
    return CompletableFuture.completedFuture(null); // only files are scrubbed
  }

  @Override
  public void close() {
    // The connections belong to the journal.
  }
}
