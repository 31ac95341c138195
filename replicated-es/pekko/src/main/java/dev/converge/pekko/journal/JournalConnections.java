package dev.converge.pekko.journal;

import com.zaxxer.hikari.HikariDataSource;
import com.zaxxer.hikari.HikariPoolMXBean;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.pekko.journal.database.Backend;
import dev.converge.pekko.journal.database.JournalSchema;
import dev.converge.pekko.journal.database.Standby;
import dev.converge.pekko.journal.database.WriteAccess;
import dev.converge.pekko.journal.row.ReplicaTable;
import dev.converge.pekko.wire.SharedReplicaIds;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLTransientException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The connection pools of a journal: opens the database, creates its tables and the replica's
 * identity, and replaces dead connections. Thread-safe.
 *
 * @param pool connections for reading
 * @param writers connections for writing, used through {@code writing}
 */
record JournalConnections(
    Backend backend, HikariDataSource pool, HikariDataSource writers, WriteAccess writing)
    implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(JournalConnections.class);

  /** The constructor of the object that uses and closes the connections. */
  interface Owner<T> {
    T take(JournalConnections connections, ReplicaId self, ReplicaTable replicas)
        throws SQLException;
  }

  /** Opens the database and hands it to {@code owner}; closes it again if either step fails. */
  static <T> T open(
      DatabaseAddress address,
      String what,
      String name,
      LongSupplier newIncarnation,
      Owner<T> owner) {
    Backend backend = address.backend();
    address.prepare(connection -> JournalSchema.createIfMissing(connection, backend.types()));
    List<HikariDataSource> pools = new ArrayList<>();
    try {
      HikariDataSource pool = new HikariDataSource(address.readers());
      pools.add(pool);
      ReplicaTable replicas;
      ReplicaId self;
      // H2 uses no space again before the first turn of the writer below, so this needs none.
      try (Connection connection = pool.getConnection()) {
        backend.unlimited(connection);
        JournalSchema.createIfMissing(connection, backend.types());
        replicas = ReplicaTable.read(connection);
      }
      HikariDataSource writers = new HikariDataSource(address.writers());
      pools.add(writers);
      WriteAccess writing = new WriteAccess(backend.newLock(address.flushed()), writers);
      self = identity(writing, replicas, name, newIncarnation);
      return owner.take(
          new JournalConnections(backend, pool, writers, writing),
          SharedReplicaIds.of(self),
          replicas);
    } catch (SQLException | RuntimeException e) {
      pools.forEach(HikariDataSource::close);
      throw new JournalException("cannot open " + what + ": " + Standby.said(e), e);
    }
  }

  private static ReplicaId identity(
      WriteAccess writing, ReplicaTable replicas, String name, LongSupplier newIncarnation)
      throws SQLException {
    ReplicaId found = replicas.own();
    if (found == null) {
      ReplicaId created = new ReplicaId(name, newIncarnation.getAsLong());
      replicas.setOwn(writing, created);
      return created;
    }
    if (!found.name().equals(name)) {
      throw new IllegalStateException(
          "it belongs to replica '"
              + found.name()
              + "', but this node is '"
              + name
              + "'; point the node at its own data directory");
    }
    return found;
  }

  /** A question to the database. */
  interface Query<T> {
    T ask() throws SQLException;
  }

  /**
   * Asks, and turns what may go wrong into a {@link JournalException}. Once more if the connection
   * may have been a dead one; not if the server gave none for so long.
   */
  <T> T read(String what, Query<T> query) {
    try {
      return query.ask();
    } catch (SQLException e) {
      renew(pool);
      if (e instanceof SQLTransientException) {
        if (!backend.canLockOutReaders()) {
          throw failed(what, e);
        }
        renew(writers);
      }
      return once(what, query);
    }
  }

  /** Asks once, for work that must not be repeated. */
  static <T> T once(String what, Query<T> query) {
    try {
      return query.ask();
    } catch (SQLException e) {
      throw failed(what, e);
    }
  }

  private static JournalException failed(String what, SQLException why) {
    return new JournalException("cannot read " + what + ": " + why.getMessage(), why);
  }

  /**
   * The pool does not see that a connection in steady use is dead: H2's errors mean nothing to it.
   */
  private static void renew(HikariDataSource pool) {
    HikariPoolMXBean bean = pool.getHikariPoolMXBean();
    if (bean != null) {
      bean.softEvictConnections();
    }
  }

  /** Replaces all connections once they are idle. */
  void renew() {
    renew(writers);
    renew(pool);
  }

  @Override
  public void close() {
    try (Connection connection = writers.getConnection()) {
      writing.turns().closing(connection);
    } catch (SQLException e) {
      LOG.warn("the database was unavailable while it was being closed: {}", e.getMessage());
    }
    writers.close();
    pool.close();
  }
}
