package dev.converge.node.cli.transfer;

import java.io.IOException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.HexFormat;

/**
 * Gives each row an id that is a hash of its content, and numbers the repetitions of a row. A row
 * therefore has the same id in every import, also from a longer file that contains it. Users store
 * these ids, so the derivation must never change.
 */
record GeneratedIds(RowSource source, String prefix) implements RowSource {
  private static final int HASH_BYTES = 12;
  private static final String COUNT =
      "INSERT INTO seen VALUES (?, 1) ON CONFLICT DO UPDATE SET count = count + 1 RETURNING count";

  @Override
  public void read(OriginConsumer consumer) throws IOException {
    // The hashes need not fit the heap.
    try (Connection database = DriverManager.getConnection("jdbc:sqlite:");
        Statement create = database.createStatement()) {
      database.setAutoCommit(false);
      create.execute("CREATE TABLE seen (hash TEXT PRIMARY KEY, count INTEGER) WITHOUT ROWID");
      try (PreparedStatement count = database.prepareStatement(COUNT)) {
        source.read(origin -> consumer.accept(origin.withId(id(origin, count))));
      }
    } catch (SQLException e) {
      throw RepeatedIds.failure(e);
    }
  }

  private String id(Origin origin, PreparedStatement count) throws IOException {
    String hash = HexFormat.of().formatHex(Survey.sha256().digest(content(origin)), 0, HASH_BYTES);
    try {
      count.setString(1, hash);
      try (ResultSet result = count.executeQuery()) {
        result.next();
        long occurrence = result.getLong(1);
        return prefix + hash + (occurrence == 1 ? "" : "-" + occurrence);
      }
    } catch (SQLException e) {
      throw RepeatedIds.failure(e);
    }
  }

  @Override
  public byte[] content(Origin origin) {
    return source.content(origin);
  }

  @Override
  public Row parse(Origin origin) throws InvalidRowException {
    return source.parse(origin);
  }

  @Override
  public String extension() {
    return source.extension();
  }

  @Override
  public String rejectsHeader() {
    return source.rejectsHeader();
  }

  @Override
  public String rejection(Origin origin, String reason) {
    return source.rejection(origin, reason);
  }

  @Override
  public void close() throws IOException {
    source.close();
  }
}
