package dev.converge.replica.journal;

import dev.converge.replica.journal.database.Statements;
import dev.converge.replica.journal.row.Snapshot;
import dev.converge.replica.wire.ConvergeSerializer;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Copies the events and snapshots of persistent actors from the journals of former incarnations.
 * They are not replicated, so no peer can supply them.
 */
public final class ActorDataTransfer {
  private static final int PAGE = 100;

  /** The rows of actors in a table, whose first two columns are its primary key. */
  record Table(String name, List<String> columns, String condition, int pageSize) {
    String columnList() {
      return '"' + String.join("\", \"", columns) + '"';
    }

    /** Returns the query for a page: of an actor, after a sequence number, with a limit. */
    String select() {
      return """
      SELECT %s FROM "%s" WHERE "persistence_id" = ? AND "sequence_number" > ? AND %s
      ORDER BY "persistence_id", "sequence_number" LIMIT ?\
      """
          .formatted(columnList(), name, condition);
    }

    String insert() {
      return "INSERT INTO \"%s\" (%s) VALUES (?%s)"
          .formatted(name, columnList(), ", ?".repeat(columns.size() - 1));
    }
  }

  static final List<Table> TABLES =
      List.of(
          new Table(
              "message_log",
              List.of(
                  "persistence_id",
                  "sequence_number",
                  "crc",
                  "deleted",
                  "event_payload",
                  "event_ser_id",
                  "event_ser_manifest",
                  "adapter_manifest",
                  "writer",
                  "write_timestamp"),
              "TRUE",
              PAGE),
          new Table(
              "snapshot",
              List.of(
                  "persistence_id",
                  "sequence_number",
                  "created",
                  "snapshot_ser_id",
                  "snapshot_ser_manifest",
                  "snapshot_payload",
                  "crc"),
              "NOT (\"snapshot_ser_id\" = "
                  + ConvergeSerializer.IDENTIFIER
                  + " AND \"snapshot_ser_manifest\" = '"
                  + Snapshot.ENTITY_MANIFEST
                  + "')",
              1));

  private ActorDataTransfer() {}

  /**
   * Copies each former journal once, in one transaction. Call it before any actor starts. An actor
   * that already has data in the target keeps that, because two histories cannot be mixed.
   *
   * @param formers oldest first
   * @throws JournalException if a database fails; the next call continues
   */
  public static void run(List<JournalDatabase> formers, JournalDatabase target) {
    for (int i = formers.size() - 1; i >= 0; i--) {
      JournalDatabase former = formers.get(i);
      String mark = "actors." + former.self();
      if (target.state(mark).isPresent()) {
        continue;
      }
      // A second copy would bring back what the actors have deleted since the first.
      boolean isInLater =
          formers.subList(i + 1, formers.size()).stream()
              .anyMatch(later -> later.state(mark).isPresent());
      try (Connection from = former.connections().pool().getConnection()) {
        Set<String> actors = isInLater ? new HashSet<>() : actorsIn(from);
        target
            .connections()
            .writing()
            .transaction(to -> {
              if (!actors.isEmpty()) {
                actors.removeAll(actorsIn(to));
              }
              for (Table table : TABLES) {
                copy(table, actors, from, to);
              }
              return Statements.update(
                  to,
                  "INSERT INTO \"converge_state\" (\"name\", \"content\") VALUES (?, ?)",
                  mark,
                  new byte[] {1});
            });
      } catch (SQLException e) {
        throw new JournalException(
            "cannot copy the persistent actors of %s to the new journal: %s; start the node again, or remove that attic to give up its data"
                .formatted(former.self(), e.getMessage()),
            e);
      }
    }
  }

  static Set<String> actorsIn(Connection connection) throws SQLException {
    Set<String> ids = new HashSet<>();
    for (Table table : TABLES) {
      String sql =
          "SELECT DISTINCT \"persistence_id\" FROM \"%s\" WHERE %s"
              .formatted(table.name(), table.condition());
      try (PreparedStatement query = connection.prepareStatement(sql);
          ResultSet rows = query.executeQuery()) {
        while (rows.next()) {
          ids.add(rows.getString(1));
        }
      }
    }
    return ids;
  }

  /** Copies rows with their checksums, so that a damaged one fails only its own actor. */
  private static void copy(Table table, Set<String> actors, Connection from, Connection to)
      throws SQLException {
    List<String> columns = table.columns();
    try (PreparedStatement query = from.prepareStatement(table.select());
        PreparedStatement insert = to.prepareStatement(table.insert())) {
      for (String actor : actors) {
        long last = -1;
        int count;
        do {
          query.setString(1, actor);
          query.setLong(2, last);
          query.setInt(3, table.pageSize());
          try (ResultSet rows = query.executeQuery()) {
            for (count = 0; rows.next(); count++) {
              last = rows.getLong(2);
              for (int i = 1; i <= columns.size(); i++) {
                insert.setObject(
                    i,
                    columns.get(i - 1).endsWith("_payload") ? rows.getBytes(i) : rows.getObject(i));
              }
              insert.addBatch();
            }
          }
          insert.executeBatch();
        } while (count == table.pageSize());
      }
    }
  }
}
