package dev.converge.replica.journal;

import dev.converge.replica.journal.LogTransaction.Outcome;
import dev.converge.replica.journal.LogTransaction.Plan;
import dev.converge.replica.journal.database.Rollback;
import dev.converge.replica.journal.database.Statements;
import dev.converge.replica.journal.database.Timeline;
import dev.converge.replica.journal.database.WriteAccess;
import dev.converge.replica.journal.database.WriteLock;
import dev.converge.replica.journal.write.HeadRow;
import dev.converge.replica.journal.write.Job;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import javax.sql.DataSource;

/**
 * The transactions that write to several journals on one PostgreSQL server. One takes three round
 * trips, however many journals take part: one locks the heads, one writes the rows and heads, and
 * one commits. Rarer writes, such as snapshots, add their own statements.
 *
 * <p>Thread-safe, but a journal must be passed in by one thread only. Blocks on the database.
 */
final class SharedTransaction {
  /** The SQLSTATE "transaction resolution unknown". */
  private static final String UNKNOWN = "08007";

  private final DataSource source;

  SharedTransaction(DataSource source) {
    this.source = source;
  }

  /** Returns a guard under which a committer's other transactions wait only briefly for locks. */
  static WriteAccess.Guard brief(WriteAccess.Guard guard) {
    return connection -> {
      Statements.update(connection, SharedStatements.BRIEF_LOCKS);
      guard.check(connection);
    };
  }

  /** Returns the reason why a journal was left out. */
  static SQLException locked() {
    return new SQLException(
        "the row of table log_head is locked by another transaction, or missing", WriteLock.LOCKED);
  }

  /**
   * Runs the jobs of several journals as one transaction.
   *
   * @return the outcomes; none for a journal whose head is locked, which is left out
   * @throws SQLException if nothing was written, or that is unknown. The latter is always {@link
   *     JournalConnections#isOfServer an error of the server}, and must not be retried
   */
  Map<LogTransaction, Outcome> commit(Map<LogTransaction, List<Job>> work) throws SQLException {
    List<Plan> plans = new ArrayList<>();
    List<Plan> sent = new ArrayList<>();
    try {
      for (Map.Entry<LogTransaction, List<Job>> part : work.entrySet()) {
        part.getKey().number(part.getValue());
      }
      try (Connection connection = source.getConnection()) {
        run(connection, work, plans, sent);
      }
    } catch (SQLException | RuntimeException e) {
      SQLException error = e instanceof SQLException sql ? sql : new SQLException(e.toString(), e);
      if (sent.isEmpty()) {
        throw error;
      }
      requireCommitted(sent, error);
    }
    Map<LogTransaction, Outcome> outcomes = new HashMap<>();
    plans.forEach(plan -> outcomes.put(plan.log(), plan.log().committed(plan)));
    return outcomes;
  }

  /**
   * Runs the transaction.
   *
   * @param plans receives the plans of the journals that were not locked
   * @param sent receives those that change something, once the commit may have taken place
   */
  private static void run(
      Connection connection, Map<LogTransaction, List<Job>> work, List<Plan> plans, List<Plan> sent)
      throws SQLException {
    List<LogTransaction> logs = List.copyOf(work.keySet());
    Connection driver = connection.unwrap(Connection.class);
    if (logs.stream().anyMatch(log -> log.isNew(driver))) {
      String timeline = Timeline.orStart(connection);
      logs.forEach(log -> log.useTimeline(timeline));
    }
    logs.forEach(LogTransaction::checking);
    connection.setAutoCommit(false);
    try {
      Map<LogTransaction, HeadRow> heads = lock(connection, logs);
      for (Map.Entry<LogTransaction, List<Job>> part : work.entrySet()) {
        LogTransaction log = part.getKey();
        HeadRow head = heads.get(log);
        if (head != null) {
          plans.add(log.plan(log.inSchema(connection), driver, head, part.getValue()));
        }
      }
      List<Plan> changes = plans.stream().filter(Plan::isChange).toList();
      if (changes.isEmpty()) {
        connection.rollback();
        return;
      }
      SharedStatements.write(connection, changes);
      for (Plan plan : changes) {
        plan.log().writeRest(plan.log().inSchema(connection), plan);
      }
      sent.addAll(changes);
      connection.commit();
    } catch (SQLException | RuntimeException e) {
      Rollback.after(e, connection);
      throw e;
    }
  }

  private static Map<LogTransaction, HeadRow> lock(Connection connection, List<LogTransaction> logs)
      throws SQLException {
    Map<LogTransaction, HeadRow> heads = SharedStatements.lock(connection, logs);
    for (Map.Entry<LogTransaction, HeadRow> head : heads.entrySet()) {
      if (head.getKey().replicate(connection, head.getValue())) {
        return lock(connection, logs);
      }
    }
    return heads;
  }

  /**
   * Resolves a failed commit. It is atomic, so one journal can answer for all. Otherwise each
   * journal rereads its head in its next transaction, and announces the rows that it then finds.
   */
  private static void requireCommitted(List<Plan> sent, SQLException why) throws SQLException {
    sent.forEach(plan -> plan.log().doubt());
    if (!sent.get(0).log().isCommitted(why)) {
      throw new SQLException(why.getMessage(), UNKNOWN, why);
    }
  }
}
