package dev.converge.replica.journal;

import com.zaxxer.hikari.HikariDataSource;
import com.zaxxer.hikari.HikariPoolMXBean;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.replica.journal.database.Backend;
import dev.converge.replica.journal.database.JournalSchema;
import dev.converge.replica.journal.database.JournalSource;
import dev.converge.replica.journal.database.SchemaTables;
import dev.converge.replica.journal.database.Standby;
import dev.converge.replica.journal.database.WriteAccess;
import dev.converge.replica.journal.database.WriteLock;
import dev.converge.replica.journal.row.ReplicaTable;
import dev.converge.replica.wire.SharedReplicaIds;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLTransientException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import javax.sql.DataSource;

/**
 * The access of a journal to its database: opens it, creates its tables and the replica's identity,
 * and replaces dead connections. Every write transaction checks the owner. Thread-safe.
 */
public final class JournalConnections implements AutoCloseable {
  private final DatabaseAddress address;
  private final JournalPools pools;
  private final boolean isPartition;
  private final SchemaTables tables;
  private final JournalSource readers;
  private final JournalSource writers;
  private final Ownership ownership;
  private final WriteAccess writing;
  private final WriteAccess committing;
  private final AtomicBoolean isClosed = new AtomicBoolean();

  /** The constructor of the object that uses and closes the connections. */
  interface Owner<T> {
    T take(JournalConnections connections, ReplicaId self, ReplicaTable replicas)
        throws SQLException;
  }

  private JournalConnections(DatabaseAddress address, JournalGroup group) {
    this.address = address;
    this.pools = address.dialect().isFile() ? group.openFile(address) : group.server(address);
    this.isPartition = group.partitions() > 1;
    this.tables = new SchemaTables(address.schema());
    this.readers = new JournalSource(pools.readers(), tables);
    this.writers = new JournalSource(pools.writers(), tables);
    this.ownership = new Ownership(address, group.claims(), pools.pauses());
    WriteLock turns = address.backend().newLock(address.flushed());
    if (isPartition && turns.isAtServer()) {
      // Upkeep that waits for a lock must not occupy a connection of the shared committers.
      this.writing = new WriteAccess(turns, readers, ownership::guard);
      this.committing = new WriteAccess(turns, writers, SharedTransaction.brief(ownership::guard));
    } else {
      this.writing = new WriteAccess(turns, writers, ownership::guard);
      this.committing = writing;
    }
  }

  /**
   * Opens the database and hands it to {@code owner}; closes it again if either step fails.
   *
   * @throws FencedException if this process has lost the journal to another one
   */
  static <T> T open(
      DatabaseAddress address,
      JournalGroup group,
      String what,
      String name,
      LongSupplier newIncarnation,
      Owner<T> owner) {
    Backend backend = address.backend();
    address.prepare(connection -> JournalSchema.createIfMissing(connection, backend.types()));
    JournalConnections connections = null;
    try {
      connections = new JournalConnections(group.resolve(address), group);
      ReplicaTable replicas = connections.setUp();
      ReplicaId self = identity(connections.writing, replicas, name, newIncarnation);
      return owner.take(connections, SharedReplicaIds.of(self), replicas);
    } catch (SQLException | RuntimeException e) {
      if (connections != null) {
        connections.release();
      }
      String message = "cannot open " + what + ": " + Standby.describe(e);
      throw e instanceof FencedException
          ? new FencedException(message)
          : new JournalException(message, e);
    }
  }

  private ReplicaTable setUp() throws SQLException {
    try (Connection connection = readers.getConnection()) {
      backend().unlimited(connection);
      FormerSchemas.createForPartition(address, connection);
      JournalSchema.createIfMissing(connection, backend().types());
      ownership.begin(connection);
      return ReplicaTable.read(connection);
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

  public DatabaseAddress address() {
    return address;
  }

  public Backend backend() {
    return address.backend();
  }

  /** Returns the connections for reading. */
  public DataSource pool() {
    return readers;
  }

  /** Returns the access for writes beside the committer, such as compaction. */
  public WriteAccess writing() {
    return writing;
  }

  /** Returns the access for the committer. */
  WriteAccess committing() {
    return committing;
  }

  Committers committers() {
    return pools.committers();
  }

  SchemaTables tables() {
    return tables;
  }

  Ownership ownership() {
    return ownership;
  }

  /** Returns whether other partitions depend on this journal's committer. */
  boolean isPartition() {
    return isPartition;
  }

  boolean isClosed() {
    return isClosed.get();
  }

  /** A database query. */
  interface Query<T> {
    T run() throws SQLException;
  }

  /**
   * Runs a query, and converts its errors to a {@link JournalException}. Retries once if the
   * connection may have been dead, but not after a timeout in obtaining one.
   */
  <T> T read(String what, Query<T> query) {
    try {
      return query.run();
    } catch (SQLException e) {
      if (needsRenewal(e)) {
        renew(pools.readers());
      }
      if (e instanceof SQLTransientException) {
        throw failed(what, e);
      }
      return once(what, query);
    }
  }

  /** Runs a query once, for work that must not be repeated. */
  static <T> T once(String what, Query<T> query) {
    try {
      return query.run();
    } catch (SQLException e) {
      throw failed(what, e);
    }
  }

  private static JournalException failed(String what, SQLException why) {
    return new JournalException("cannot read " + what + ": " + why.getMessage(), why);
  }

  /**
   * Returns whether an error concerns the server or the connection, and so no journal in
   * particular. The classes of SQLSTATE: connection, transaction state (which includes a read-only
   * server), authorization, shutdown.
   */
  public static boolean isOfServer(SQLException error) {
    String state = error.getSQLState();
    return error instanceof SQLTransientException
        || (state != null && Stream.of("08", "25", "28", "57P").anyMatch(state::startsWith));
  }

  /** One failing partition must not keep replacing the connections of all. */
  private boolean needsRenewal(SQLException why) {
    return !isPartition || backend().isFile() || isOfServer(why);
  }

  /** The pool does not see that a connection in steady use is dead. */
  private static void renew(HikariDataSource pool) {
    HikariPoolMXBean bean = pool.getHikariPoolMXBean();
    if (bean != null) {
      bean.softEvictConnections();
    }
  }

  /** Replaces all connections once they are idle, if they may be the cause of an error. */
  public void renew(Exception why) {
    if (!(why instanceof SQLException sql) || needsRenewal(sql)) {
      renew(pools.writers());
      renew(pools.readers());
    }
  }

  @Override
  public void close() {
    if (!isClosed.getAndSet(true)) {
      release();
    }
  }

  private void release() {
    readers.close();
    writers.close();
    if (backend().isFile()) {
      pools.close();
    }
  }
}
