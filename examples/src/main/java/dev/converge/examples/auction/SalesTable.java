package dev.converge.examples.auction;

import dev.converge.node.ConvergeNode;
import dev.converge.pekko.EntityType;
import dev.converge.projection.Change;
import dev.converge.projection.ConvergeSource;
import dev.converge.projection.JdbcProjections;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/** A read model with one row for each sold lot, in an in-memory database that all nodes share. */
final class SalesTable implements AutoCloseable {
  private final String url = "jdbc:h2:mem:sales-" + UUID.randomUUID();

  /** The database exists as long as this connection is open. */
  private final Connection reader;

  SalesTable() throws SQLException {
    reader = DriverManager.getConnection(url);
    try (Statement create = reader.createStatement()) {
      create.execute("CREATE TABLE sale (lot VARCHAR PRIMARY KEY, winner VARCHAR, price BIGINT)");
    }
  }

  /** Call this on every node. One of them runs the projection, as a cluster singleton. */
  void project(ConvergeNode node, EntityType<Lot.Action, Lot.Action, Lot.State> lots) {
    ConvergeSource<Lot.Action, Lot.State> source = ConvergeSource.of(node.entities(), lots);
    node.startActors(
        JdbcProjections.settings("h2-dialect"),
        system ->
            JdbcProjections.startSingleton(
                system,
                "sales",
                source,
                () -> DriverManager.getConnection(url),
                SalesTable::apply));
  }

  private static void apply(Connection connection, Change<Lot.Action, Lot.State> change)
      throws SQLException {
    if (change instanceof Change.FirstState<Lot.Action, Lot.State> first) {
      upsert(connection, first.id(), first.state());
    } else if (change instanceof Change.Event<Lot.Action, Lot.State> event) {
      upsert(connection, event.id(), event.state());
    } else if (change instanceof Change.Erased<Lot.Action, Lot.State> erased) {
      try (PreparedStatement delete =
          connection.prepareStatement("DELETE FROM sale WHERE lot = ?")) {
        delete.setString(1, erased.id());
        delete.executeUpdate();
      }
    }
  }

  private static void upsert(Connection connection, String id, Lot.State lot) throws SQLException {
    if (!lot.closed() || lot.leader().isEmpty()) {
      return;
    }
    try (PreparedStatement merge =
        connection.prepareStatement("MERGE INTO sale KEY (lot) VALUES (?, ?, ?)")) {
      merge.setString(1, id);
      merge.setString(2, lot.leader().get());
      merge.setLong(3, lot.price());
      merge.executeUpdate();
    }
  }

  List<String> rows() {
    List<String> rows = new ArrayList<>();
    try (Statement select = reader.createStatement();
        ResultSet row = select.executeQuery("SELECT lot, winner, price FROM sale ORDER BY lot")) {
      while (row.next()) {
        rows.add(row.getString(1) + " " + row.getString(2) + " " + row.getLong(3));
      }
    } catch (SQLException e) {
      throw new IllegalStateException("cannot read the table sale", e);
    }
    return rows;
  }

  @Override
  public void close() throws SQLException {
    reader.close();
  }
}
