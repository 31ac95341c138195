package dev.converge.node.storage;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Collections;
import java.util.List;
import java.util.stream.Collectors;

/**
 * The copy of a table between PostgreSQL servers, in bounded memory. Each connection is in a
 * transaction, and finds the table through its search path.
 */
record TableCopy(Connection from, Connection to, String table) {
  private static final long BATCH_BYTES = 16 << 20;
  private static final int BATCH_ROWS = 2_000;

  private static final String COLUMNS =
      """
      SELECT quote_ident(attname) || ' ' || format_type(atttypid, atttypmod)
        || coalesce(' COLLATE ' || (SELECT quote_ident(collname) FROM pg_collation
             WHERE oid = attcollation AND collname <> 'default'), '')
        || coalesce(' DEFAULT ' || pg_get_expr(adbin, adrelid), '')
        || CASE WHEN attnotnull THEN ' NOT NULL' ELSE '' END
      FROM pg_attribute LEFT JOIN pg_attrdef ON adrelid = attrelid AND adnum = attnum
      WHERE attrelid = ?::regclass AND attnum > 0 AND NOT attisdropped ORDER BY attnum\
      """;

  private static final String BINARY_COLUMNS =
      """
      SELECT quote_ident(attname) FROM pg_attribute
      WHERE attrelid = ?::regclass AND atttypid = 'bytea'::regtype\
      """;

  private static final String CONSTRAINTS =
      """
      SELECT 'ADD CONSTRAINT ' || quote_ident(conname) || ' ' || pg_get_constraintdef(oid)
      FROM pg_constraint WHERE conrelid = ?::regclass AND contype IN ('p', 'u', 'c')\
      """;

  private static final String INDEXES =
      """
      SELECT pg_get_indexdef(indexrelid, 0, true) FROM pg_index WHERE indrelid = ?::regclass
        AND NOT EXISTS (SELECT 1 FROM pg_constraint WHERE conindid = indexrelid)\
      """;

  /** The number of rows, and a sum of their hashes, which does not depend on their order. */
  private static final String DIGEST =
      """
      SELECT count(*) || ' rows with the checksum ' || coalesce(sum(('x' || left(encode(sha256(
        convert_to(ROW(t.*)::text, 'UTF8')), 'hex'), 15))::bit(60)::bigint), 0) FROM %s t\
      """;

  private String name() {
    return Sql.quoted(table);
  }

  /** Creates and fills the table. Indexes come last, which is several times faster. */
  void run() throws SQLException {
    List<String> columns = Sql.strings(from, COLUMNS, name());
    Sql.execute(to, "CREATE TABLE " + name() + " (" + String.join(", ", columns) + ")");
    copyRows(columns.size());
    for (String constraint : Sql.strings(from, CONSTRAINTS, name())) {
      Sql.execute(to, "ALTER TABLE " + name() + " " + constraint);
    }
    for (String index : Sql.strings(from, INDEXES, name())) {
      Sql.execute(to, index);
    }
    Sql.execute(to, "ANALYZE " + name());
  }

  private void copyRows(int columns) throws SQLException {
    int batch = batchSize();
    String values = String.join(", ", Collections.nCopies(columns, "?"));
    try (PreparedStatement query = from.prepareStatement("SELECT * FROM " + name());
        PreparedStatement insert =
            to.prepareStatement("INSERT INTO " + name() + " VALUES (" + values + ")")) {
      query.setFetchSize(batch);
      try (ResultSet rows = query.executeQuery()) {
        int[] types = new int[columns];
        for (int i = 0; i < columns; i++) {
          types[i] = rows.getMetaData().getColumnType(i + 1);
        }
        for (long count = 1; rows.next(); count++) {
          for (int i = 0; i < columns; i++) {
            insert.setObject(i + 1, rows.getObject(i + 1), types[i]);
          }
          insert.addBatch();
          if (count % batch == 0) {
            insert.executeBatch();
          }
        }
        insert.executeBatch();
      }
    }
  }

  /** Returns how many of the largest rows fit in a batch. */
  private int batchSize() throws SQLException {
    String bytes =
        Sql.strings(from, BINARY_COLUMNS, name()).stream()
            .map(column -> " + coalesce(octet_length(" + column + "), 0)")
            .collect(Collectors.joining());
    String sql = "SELECT coalesce(max(1::bigint" + bytes + "), 1) FROM " + name();
    long largest = Long.parseLong(Sql.strings(from, sql).get(0));
    return Math.clamp(BATCH_BYTES / largest, 1, BATCH_ROWS);
  }

  /**
   * Compares the copy with the original.
   *
   * @throws SQLException if they differ
   */
  void verify() throws SQLException {
    String original = digest(from);
    String copy = digest(to);
    if (!original.equals(copy)) {
      throw new SQLException(
          "the table %s has %s, but its copy has %s".formatted(table, original, copy));
    }
  }

  private String digest(Connection connection) throws SQLException {
    Sql.execute(connection, "SET LOCAL bytea_output = hex");
    return Sql.strings(connection, DIGEST.formatted(name())).get(0);
  }
}
