package dev.converge.replica.journal;

import dev.converge.crdt.binary.BinaryReader;
import dev.converge.crdt.binary.BinaryWriter;
import dev.converge.crdt.binary.DecodingLimits;
import dev.converge.replica.journal.ActorDataTransfer.Table;
import dev.converge.replica.journal.database.Statements;
import java.io.IOException;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Types;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.ActorSystem;

/**
 * The events and snapshots of the persistent actors in a node's own journal. A row of a page is the
 * index of its table, and for each column whether it has a value, and that value.
 */
public final class ActorBackup implements BackupPart {
  private static final long OPENING_SECONDS = 30;

  private final ActorSystem system;

  /**
   * Creates the part for the journal that {@code system} is {@linkplain JournalBinding bound} to.
   */
  public ActorBackup(ActorSystem system) {
    this.system = system;
  }

  @Override
  public boolean isEmpty() {
    return actors().isEmpty();
  }

  /**
   * Writes an actor's snapshots after its events, so that they cover those that it deletes
   * meanwhile.
   */
  @Override
  public void export(Pages out) throws IOException {
    BinaryWriter page = new BinaryWriter();
    for (String actor : actors()) {
      for (Table table : ActorDataTransfer.TABLES) {
        long last = -1;
        do {
          last = read(table, actor, last, page);
          if (page.size() >= PAGE_BYTES) {
            out.add(page.toByteArray());
            page = new BinaryWriter();
          }
        } while (last >= 0);
      }
    }
    if (page.size() > 0) {
      out.add(page.toByteArray());
    }
  }

  private Set<String> actors() {
    try (Connection connection = connect()) {
      return ActorDataTransfer.actorsIn(connection);
    } catch (SQLException e) {
      throw failure("read", e);
    }
  }

  private Connection connect() throws SQLException {
    try {
      return JournalBinding.of(system)
          .database()
          .toCompletableFuture()
          .copy()
          .orTimeout(OPENING_SECONDS, TimeUnit.SECONDS)
          .join()
          .connections()
          .pool()
          .getConnection();
    } catch (CompletionException e) {
      throw new SQLException("their journal does not open; see the node's log", e);
    }
  }

  /** Adds the next rows, and returns the last one's sequence number, or -1 if no more follow. */
  private long read(Table table, String actor, long after, BinaryWriter page) {
    try (Connection connection = connect();
        PreparedStatement query = connection.prepareStatement(table.select())) {
      query.setString(1, actor);
      query.setLong(2, after);
      query.setInt(3, table.pageSize());
      long last = after;
      int count = 0;
      try (ResultSet rows = query.executeQuery()) {
        for (; rows.next(); count++) {
          last = rows.getLong(2);
          page.writeByte(ActorDataTransfer.TABLES.indexOf(table));
          for (int i = 1; i <= table.columns().size(); i++) {
            write(rows, i, typeOf(table, i), page);
          }
        }
      }
      return count == table.pageSize() ? last : -1;
    } catch (SQLException e) {
      throw failure("read", e);
    }
  }

  private static void write(ResultSet row, int column, int type, BinaryWriter out)
      throws SQLException {
    boolean isPresent = row.getObject(column) != null;
    out.writeBoolean(isPresent);
    if (isPresent) {
      switch (type) {
        case Types.BINARY -> out.writeBytes32(row.getBytes(column));
        case Types.BOOLEAN -> out.writeBoolean(row.getBoolean(column));
        case Types.VARCHAR -> out.writeString(row.getString(column));
        default -> out.writeZigZag(row.getLong(column));
      }
    }
  }

  /** Returns one type for all databases, so that a backup of one fits another. */
  private static int typeOf(Table table, int column) {
    return switch (table.columns().get(column - 1)) {
      case "event_payload", "snapshot_payload" -> Types.BINARY;
      case "deleted" -> Types.BOOLEAN;
      case "persistence_id", "writer" -> Types.VARCHAR;
      case String name -> name.endsWith("_manifest") ? Types.VARCHAR : Types.BIGINT;
    };
  }

  /**
   * Deletes the rows that an interrupted restore has left, and returns the receiver of new ones.
   */
  public static Pages restoreTo(JournalDatabase journal) {
    try {
      journal
          .connections()
          .writing()
          .transaction(connection -> {
            for (Table table : ActorDataTransfer.TABLES) {
              Statements.update(
                  connection,
                  "DELETE FROM \"%s\" WHERE %s".formatted(table.name(), table.condition()));
            }
            return 0;
          });
    } catch (SQLException e) {
      throw failure("restore", e);
    }
    return page -> {
      try {
        journal.connections().writing().transaction(connection -> insert(page, connection));
      } catch (SQLException e) {
        throw failure("restore", e);
      }
    };
  }

  private static int insert(byte[] page, Connection connection) throws SQLException {
    BinaryReader in = new BinaryReader(page, DecodingLimits.INPUT_SIZE);
    int count = 0;
    while (in.remaining() > 0) {
      Table table = ActorDataTransfer.TABLES.get(in.readInt(ActorDataTransfer.TABLES.size() - 1));
      try (PreparedStatement insert = connection.prepareStatement(table.insert())) {
        for (int i = 1; i <= table.columns().size(); i++) {
          int type = typeOf(table, i);
          if (!in.readBoolean()) {
            insert.setNull(i, type);
            continue;
          }
          switch (type) {
            case Types.BINARY -> insert.setBytes(i, in.readBytes32());
            case Types.BOOLEAN -> insert.setBoolean(i, in.readBoolean());
            case Types.VARCHAR -> insert.setString(i, in.readString());
            default -> insert.setLong(i, in.readZigZag());
          }
        }
        count += insert.executeUpdate();
      }
    }
    return count;
  }

  public static JournalException failure(String verb, SQLException cause) {
    return new JournalException(
        "cannot " + verb + " the data of persistent actors: " + cause.getMessage(), cause);
  }
}
