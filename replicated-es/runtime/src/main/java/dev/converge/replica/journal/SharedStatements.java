package dev.converge.replica.journal;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.replica.journal.LogTransaction.Plan;
import dev.converge.replica.journal.database.SchemaTables;
import dev.converge.replica.journal.database.WriteLock;
import dev.converge.replica.journal.row.Columns;
import dev.converge.replica.journal.row.DependencyCodec;
import dev.converge.replica.journal.row.PositionedRow;
import dev.converge.replica.journal.row.ReplicaTable;
import dev.converge.replica.journal.row.RowChecksum;
import dev.converge.replica.journal.write.HeadRow;
import dev.converge.replica.journal.write.LogHead;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;

/**
 * The PostgreSQL statements that lock and write several journals at once. Rows travel as arrays, so
 * a statement's text depends on the journals that take part and not on their row counts. Under load
 * it therefore repeats, and the server reuses its plan.
 *
 * <p>An instance encodes the rows of one journal, and is used by one thread.
 */
final class SharedStatements {
  static final String BRIEF_LOCKS = "SET LOCAL lock_timeout = " + WriteLock.BRIEF_MILLIS;

  private static final String LOCK = HeadRow.SELECT + " FOR NO KEY UPDATE SKIP LOCKED";
  private static final String EVENTS =
      "INSERT INTO \"event_log\" ("
          + Columns.EVENT
          + ") SELECT p, i, k, NULLIF(o, 0), NULLIF(l, 0), NULLIF(t, 0), NULLIF(a, ''::bytea), c, e"
          + " FROM unnest(?::int8[], ?::varchar[], ?::int4[], ?::int4[], ?::int8[], ?::int8[],"
          + " ?::bytea[], ?::int4[], ?::bytea[]) AS r (p, i, k, o, l, t, a, c, e)";
  private static final String HELD =
      "INSERT INTO \"log_held\" (\"origin\", \"next_lsn\") SELECT o, l"
          + " FROM unnest(?::int4[], ?::int8[]) AS r (o, l)"
          + " ON CONFLICT (\"origin\") DO UPDATE SET \"next_lsn\" = EXCLUDED.\"next_lsn\"";

  private final SchemaTables tables;
  private final ReplicaTable replicas;
  private final DependencyCodec dependencyCodec = new DependencyCodec();

  SharedStatements(SchemaTables tables, ReplicaTable replicas) {
    this.tables = tables;
    this.replicas = replicas;
  }

  /**
   * Locks and returns the heads that no other transaction has locked. From then on, the transaction
   * waits only briefly for any lock.
   */
  static Map<LogTransaction, HeadRow> lock(Connection connection, List<LogTransaction> logs)
      throws SQLException {
    List<String> locks = new ArrayList<>();
    StringJoiner select = new StringJoiner(" UNION ALL ");
    for (int i = 0; i < logs.size(); i++) {
      locks.add(logs.get(i).statements().tables.qualify(LOCK));
      select.add("SELECT *, " + i + " FROM s" + i);
    }
    Map<LogTransaction, HeadRow> heads = new HashMap<>();
    try (PreparedStatement query =
        connection.prepareStatement(BRIEF_LOCKS + "; " + with(locks) + select)) {
      query.execute();
      if (!query.getMoreResults()) {
        throw new SQLException("the server returned no result for table log_head");
      }
      try (ResultSet rows = query.getResultSet()) {
        while (rows.next()) {
          heads.put(logs.get(rows.getInt(HeadRow.COLUMNS + 1)), HeadRow.of(rows));
        }
      }
    }
    return heads;
  }

  /** Writes the log rows and the ends of all logs. */
  static void write(Connection connection, List<Plan> plans) throws SQLException {
    // Decided for all journals together: fewer distinct texts are worth a few empty arrays.
    boolean hasRows = plans.stream().anyMatch(plan -> !plan.batch().rows().isEmpty());
    boolean hasHeld =
        plans.stream()
            .anyMatch(plan -> !plan.batch().head().others().equals(plan.start().others()));
    List<String> writes = new ArrayList<>();
    List<Object> values = new ArrayList<>();
    for (Plan plan : plans) {
      SharedStatements journal = plan.log().statements();
      if (hasRows) {
        writes.add(journal.tables.qualify(EVENTS));
        Collections.addAll(values, journal.events(plan.batch().rows()));
      }
      if (hasHeld) {
        writes.add(journal.tables.qualify(HELD));
        Collections.addAll(values, journal.held(plan.start(), plan.batch().head()));
      }
      writes.add(journal.tables.qualify(HeadRow.UPDATE));
      Collections.addAll(values, HeadRow.values(plan.number(), plan.batch().head()));
    }
    try (PreparedStatement statement = connection.prepareStatement(with(writes) + "SELECT 1")) {
      for (int i = 0; i < values.size(); i++) {
        statement.setObject(i + 1, values.get(i));
      }
      statement.execute();
    }
  }

  /** Returns a WITH clause that names the statements s0, s1 and so on. */
  private static String with(List<String> statements) {
    StringBuilder sql = new StringBuilder("WITH ");
    for (int i = 0; i < statements.size(); i++) {
      sql.append(i == 0 ? "s" : ", s").append(i).append(" AS (");
      sql.append(statements.get(i)).append(')');
    }
    return sql.append(' ').toString();
  }

  /** Returns the parameters of {@link #EVENTS}: the values that {@code LogInserts} binds. */
  private Object[] events(List<PositionedRow> all) {
    List<PositionedRow> rows = all.stream().filter(row -> row.plain() == null).toList();
    int count = rows.size();
    long[] positions = new long[count];
    String[] keys = new String[count];
    int[] kinds = new int[count];
    int[] origins = new int[count];
    long[] lsns = new long[count];
    long[] times = new long[count];
    byte[][] afters = new byte[count][];
    int[] checks = new int[count];
    byte[][] payloads = new byte[count][];
    for (int i = 0; i < count; i++) {
      PositionedRow row = rows.get(i);
      ReplicaId origin = row.origin();
      positions[i] = row.position();
      keys[i] = row.key();
      kinds[i] = row.kind().code();
      origins[i] = origin == null ? 0 : replicas.numberOf(origin);
      lsns[i] = row.lsn();
      times[i] = row.time().packed();
      afters[i] = dependencyCodec.bytes(row.after(), replicas::numberOf);
      payloads[i] = row.payload();
      checks[i] =
          RowChecksum.of(
              keys[i], row.kind(), origins[i], lsns[i], times[i], afters[i], payloads[i]);
    }
    return new Object[] {positions, keys, kinds, origins, lsns, times, afters, checks, payloads};
  }

  /** Returns the parameters of {@link #HELD}. */
  private Object[] held(LogHead before, LogHead after) {
    List<Map.Entry<ReplicaId, Long>> grown =
        after.others().entries().entrySet().stream()
            .filter(log -> log.getValue() > before.others().get(log.getKey()))
            .toList();
    return new Object[] {
      grown.stream().mapToInt(log -> replicas.numberOf(log.getKey())).toArray(),
      grown.stream().mapToLong(log -> log.getValue() + 1).toArray()
    };
  }
}
