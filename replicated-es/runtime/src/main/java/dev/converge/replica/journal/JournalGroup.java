package dev.converge.replica.journal;

import dev.converge.replica.journal.database.Standby;
import dev.converge.replica.journal.database.UpkeepThreads;
import dev.converge.replica.partition.PartitionLayout;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.LongSupplier;

/**
 * The resources that the journals of one node share: committers, background threads, and one pair
 * of connection pools for each database server. A journal owns no thread, and no connection to a
 * server. Its caches get the share of one partition.
 *
 * <p>A group also stands for its process in fencing: it never takes back a journal that another
 * group has opened since.
 *
 * <p>Thread-safe. Threads and connections are created on demand. Close it after its journals.
 */
public final class JournalGroup implements AutoCloseable {
  private final int partitions;
  private final Claims claims;
  private final LongSupplier nanos;
  private final LongSupplier wallMillis;
  private final UpkeepThreads threads = new UpkeepThreads();
  private final Committers ofFiles = new Committers(null);

  /** Changed while holding this. Reading must not wait for a server that is being connected. */
  private final List<JournalPools> servers = new CopyOnWriteArrayList<>();

  private volatile String client = "";
  private volatile boolean isClosed;

  /**
   * The state of one connection pool.
   *
   * @param server its URL without secrets
   * @param waiting the threads that wait for a connection
   */
  public record PoolUse(String server, String pool, int open, int busy, int limit, int waiting) {}

  /** Creates a group for the journals of a node with this layout. */
  public JournalGroup(PartitionLayout layout) {
    this(layout, System::currentTimeMillis);
  }

  /** Creates a group whose journals date their snapshots by {@code wallMillis}. */
  public JournalGroup(PartitionLayout layout, LongSupplier wallMillis) {
    this(layout, new Claims((_, _) -> {}, /* isExclusive= */ true), System::nanoTime, wallMillis);
  }

  /**
   * Creates a group whose claims depend on a lease.
   *
   * @param nanos the monotonic clock by which pauses of the process are detected
   */
  JournalGroup(PartitionLayout layout, JournalLease lease, LongSupplier nanos) {
    this(layout, new Claims(lease, /* isExclusive= */ true), nanos, System::currentTimeMillis);
  }

  private JournalGroup(
      PartitionLayout layout, Claims claims, LongSupplier nanos, LongSupplier wallMillis) {
    this.partitions = layout.count();
    this.claims = claims;
    this.nanos = nanos;
    this.wallMillis = wallMillis;
  }

  /** Returns the group of a worker, which takes back any journal whose lease it holds. */
  public static JournalGroup leased(
      PartitionLayout layout, JournalLease lease, LongSupplier wallMillis) {
    return new JournalGroup(
        layout, new Claims(lease, /* isExclusive= */ false), System::nanoTime, wallMillis);
  }

  /** Sets the name that servers show for the pools that open later; see {@link Servers#named}. */
  public void nameConnections(String name) {
    client = name;
  }

  /** Returns the state of the pools on servers. Does not block. */
  public List<PoolUse> poolUse() {
    return servers.stream().flatMap(JournalPools::use).toList();
  }

  public int partitions() {
    return partitions;
  }

  LongSupplier wallMillis() {
    return wallMillis;
  }

  Claims claims() {
    return claims;
  }

  UpkeepThreads threads() {
    return threads;
  }

  /**
   * Returns the address under which a journal is opened. Among partitions, a journal in the node's
   * own schema names that schema too, so that it can share their connections.
   */
  DatabaseAddress resolve(DatabaseAddress address) {
    String schema =
        partitions == 1 || address.dialect().isFile() ? null : SchemaUrl.named(address.url());
    return schema == null ? address : address.inSchema(schema);
  }

  /** Opens pools for a file, which the caller must close. */
  JournalPools openFile(DatabaseAddress address) {
    requireOpen();
    return JournalPools.ofFile(address, partitions, threads.timers(), ofFiles);
  }

  /** Returns the pools of a journal's server, which stay open as long as the group. */
  JournalPools server(DatabaseAddress address) {
    return find(address).orElseGet(() -> connect(address));
  }

  private Optional<JournalPools> find(DatabaseAddress address) {
    requireOpen();
    return servers.stream().filter(server -> server.serves(address)).findFirst();
  }

  private synchronized JournalPools connect(DatabaseAddress address) {
    Optional<JournalPools> found = find(address);
    if (found.isPresent()) {
      return found.get();
    }
    JournalPools server =
        JournalPools.ofServer(address, client, partitions, threads.timers(), nanos);
    servers.add(server);
    return server;
  }

  /**
   * Returns whether the schema of a partition exists. It uses the pools, so partitions that open at
   * the same time add no connections.
   *
   * @param partition from {@link DatabaseAddress#ofPartition}, for one of several on a server
   * @throws JournalException if the server does not respond
   */
  public boolean hasSchema(DatabaseAddress partition) {
    String schema = Objects.requireNonNull(partition.schema());
    try (Connection connection = server(partition).readers().getConnection()) {
      return FormerSchemas.exists(connection, schema);
    } catch (SQLException | RuntimeException e) {
      throw cannotOpen(partition, e, "");
    }
  }

  /** Returns the exception for a server that cannot be used; {@code remedy} ends its message. */
  public static JournalException cannotOpen(
      DatabaseAddress address, Exception cause, String remedy) {
    return new JournalException(
        "cannot open the database at " + address + ": " + Standby.describe(cause) + remedy, cause);
  }

  private void requireOpen() {
    if (isClosed) {
      throw new JournalException("the node's journals are closed", null);
    }
  }

  /** Stops the threads and closes the connections to servers. */
  @Override
  public void close() {
    List<JournalPools> open;
    synchronized (this) {
      isClosed = true;
      open = List.copyOf(servers);
      servers.clear();
    }
    ofFiles.close();
    for (JournalPools server : open) {
      server.committers().close();
      server.close();
    }
    threads.close();
  }
}
