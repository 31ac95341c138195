package dev.converge.pekko.migration;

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
          + " \"event_ser_manifest\", \"event_payload\" FROM %s WHERE \"persistence_id\" = ?"
          + " AND \"sequence_number\" > ? AND \"deleted\" = FALSE"
          + " ORDER BY \"sequence_number\" LIMIT ?";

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
   * Creates a reader for the table {@code event_journal}.
   *
   * @param source the data source of the old database
   */
  public JdbcOldEvents(DataSource source, PayloadReader payloads) {
    this(source, payloads, "event_journal");
  }

  /**
   * Creates a reader for a table with a custom name.
   *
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
    try (Connection connection = source.getConnection();
        PreparedStatement query = connection.prepareStatement(EVENTS.formatted(table))) {
      query.setString(1, persistenceId);
      query.setLong(2, after);
      query.setInt(3, limit);
      try (ResultSet rows = query.executeQuery()) {
        List<OldEvent> events = new ArrayList<>();
        while (rows.next()) {
          long sequence = rows.getLong(1);
          events.add(
              new OldEvent(
                  persistenceId,
                  sequence,
                  rows.getLong(2),
                  event(
                      persistenceId,
                      sequence,
                      rows.getInt(3),
                      rows.getString(4),
                      rows.getBytes(5))));
        }
        return events;
      }
    } catch (SQLException e) {
      throw new MigrationException(
          "cannot read the old events of " + persistenceId + ": " + e.getMessage(), e);
    }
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
