package dev.converge.replica.migration;

import dev.converge.pekko.migration.OldEvent;
import java.io.IOException;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import javax.sql.DataSource;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.serialization.Serialization;
import org.apache.pekko.serialization.SerializationExtension;

/**
 * Reads the default journal table of {@code pekko-persistence-jdbc} ({@code event_journal}). It
 * works with any database that supports double-quoted identifiers and {@code LIMIT}, such as H2 and
 * PostgreSQL, and never writes. Event adapters are not applied: the mapping receives the events as
 * they were stored.
 */
public final class JdbcOldEvents implements OldEvents {
  private static final String IDS =
      "SELECT DISTINCT \"persistence_id\" FROM %s WHERE \"deleted\" = FALSE"
          + " AND \"persistence_id\" > ? AND LEFT(\"persistence_id\", ?) = ? ORDER BY 1 LIMIT ?";
  private static final String EVENTS =
      "SELECT \"sequence_number\", \"write_timestamp\", \"event_ser_id\","
          + " \"event_ser_manifest\", \"event_payload\"%s FROM %s WHERE \"persistence_id\" = ?"
          + " AND \"sequence_number\" > ? AND \"deleted\" = FALSE"
          + " ORDER BY \"sequence_number\" LIMIT ?";
  private static final String METADATA =
      ", \"meta_ser_id\", \"meta_ser_manifest\", \"meta_payload\"";

  private final DataSource source;
  private final PayloadReader payloads;
  private final String table;

  /** Deserializes the payload of an old event. */
  public interface PayloadReader {
    /**
     * Returns the event stored in a row.
     *
     * @param serializer the id of the serializer that wrote the payload
     * @param manifest the serializer's manifest
     * @throws Exception if the payload cannot be deserialized
     */
    Object read(int serializer, String manifest, byte[] payload) throws Exception;
  }

  /**
   * Creates a reader for a journal table, which Pekko names {@code event_journal} by default.
   *
   * @param source the data source of the old database
   * @param table the table name, consisting of letters, digits and underscores
   */
  public JdbcOldEvents(DataSource source, PayloadReader payloads, String table) {
    if (!table.matches("\\w{1,63}")) {
      throw new IllegalArgumentException(
          "a table name must consist of 1 to 63 letters, digits and underscores, but"
              + " was '"
              + table
              + "'");
    }
    this.source = source;
    this.payloads = payloads;
    this.table = '"' + table + '"';
  }

  /**
   * Returns a payload reader that uses an actor system's serializers. Configure them as in the old
   * application.
   */
  public static PayloadReader serializersOf(ActorSystem system) {
    Serialization serialization = SerializationExtension.get(system);
    return (serializer, manifest, payload) ->
        serialization.deserialize(payload, serializer, manifest).get();
  }

  @Override
  public List<String> persistenceIds(String prefix, String after, int limit) {
    try (Connection connection = source.getConnection();
        PreparedStatement query = connection.prepareStatement(IDS.formatted(table))) {
      query.setString(1, after);
      query.setInt(2, prefix.length());
      query.setString(3, prefix);
      query.setInt(4, limit);
      try (ResultSet rows = query.executeQuery()) {
        List<String> ids = new ArrayList<>();
        while (rows.next()) {
          ids.add(rows.getString(1));
        }
        return ids;
      }
    } catch (SQLException e) {
      throw new MigrationException("cannot list the old entities: " + e.getMessage(), e);
    }
  }

  @Override
  public List<OldEvent> events(String persistenceId, long after, int limit) {
    return rows("", persistenceId, after, limit, row -> event(persistenceId, row));
  }

  /** Returns a page of the rows that a replica has of a replicated entity. */
  List<ReplicatedRow> replicated(String persistenceId, String replica, long after, int limit) {
    return rows(
        METADATA,
        persistenceId,
        after,
        limit,
        row -> {
          ReplicatedRow.Metadata metadata = metadata(persistenceId, row);
          OldEvent own = metadata.origin().equals(replica) ? event(persistenceId, row) : null;
          return new ReplicatedRow(row.getLong(1), metadata.version(), own);
        });
  }

  private static ReplicatedRow.Metadata metadata(String persistenceId, ResultSet row)
      throws SQLException {
    byte[] bytes = row.getBytes(8);
    if (bytes == null || !ReplicatedRow.Metadata.isAt(row.getInt(6), row.getString(7))) {
      throw new MigrationException(
          "event %s of %s has no metadata of Replicated Event Sourcing; migrate it as an ordinary entity"
              .formatted(row.getLong(1), persistenceId),
          null);
    }
    try {
      return ReplicatedRow.Metadata.parse(bytes);
    } catch (IOException e) {
      throw new MigrationException(
          "the metadata of event %s of %s is damaged: %s; restore the old journal"
              .formatted(row.getLong(1), persistenceId, e.getMessage()),
          e);
    }
  }

  private interface RowReader<T> {
    T read(ResultSet row) throws SQLException;
  }

  private <T> List<T> rows(
      String moreColumns, String persistenceId, long after, int limit, RowReader<T> reader) {
    try (Connection connection = source.getConnection();
        PreparedStatement query =
            connection.prepareStatement(EVENTS.formatted(moreColumns, table))) {
      query.setString(1, persistenceId);
      query.setLong(2, after);
      query.setInt(3, limit);
      try (ResultSet rows = query.executeQuery()) {
        List<T> page = new ArrayList<>();
        while (rows.next()) {
          page.add(reader.read(rows));
        }
        return page;
      }
    } catch (SQLException e) {
      throw new MigrationException(
          "cannot read the old events of " + persistenceId + ": " + e.getMessage(), e);
    }
  }

  private OldEvent event(String persistenceId, ResultSet row) throws SQLException {
    long sequence = row.getLong(1);
    Object event = event(persistenceId, sequence, row.getInt(3), row.getString(4), row.getBytes(5));
    return new OldEvent(persistenceId, sequence, row.getLong(2), event);
  }

  private Object event(
      String persistenceId, long sequence, int serializer, String manifest, byte[] payload) {
    try {
      return payloads.read(serializer, manifest, payload);
    } catch (Exception e) {
      throw new MigrationException(
          "event "
              + sequence
              + " of "
              + persistenceId
              + " cannot be read by serializer "
              + serializer
              + " (manifest '"
              + manifest
              + "'): "
              + e
              + "; configure the serializers of the old application",
          e);
    }
  }
}
