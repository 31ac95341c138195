package dev.converge.node.region;

import dev.converge.node.config.internal.TimeFactor;
import dev.converge.replica.journal.DatabaseAddress;
import dev.converge.replica.journal.FencedException;
import dev.converge.replica.journal.JournalException;
import dev.converge.replica.journal.JournalGroup;
import dev.converge.replica.journal.JournalLease;
import dev.converge.replica.journal.Servers;
import dev.converge.replica.partition.PartitionLayout;
import dev.converge.replica.threads.Scheduler;
import dev.converge.replica.threads.ThreadScheduler;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BinaryOperator;
import java.util.function.BooleanSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The leases of the partitions that a worker hosts. Cluster Sharding decides where a partition
 * belongs; its lease keeps a worker that has missed such a decision from serving it. Thread-safe.
 */
public final class PartitionLeases implements JournalLease, AutoCloseable {
  /** A partition's lease also covers the schemas of its former and next incarnations. */
  private static final Pattern SCHEMA =
      Pattern.compile(".+_p(\\d+)(_attic_\\d+|_next_incarnation)?");

  private final String worker;
  private final String owner;
  private final TimeFactor time;
  private final CompletableFuture<Throwable> ended;
  private final List<ThreadScheduler> threads = new CopyOnWriteArrayList<>();
  private final Map<String, Leases> servers = new ConcurrentHashMap<>();
  private final Map<Integer, Leases.Held> held = new ConcurrentHashMap<>();
  private final boolean isSingle;

  /** Thrown while another worker, or a move to another server, has a partition's lease. */
  public static final class TakenException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private TakenException() {
      super("its previous host or a move still holds its lease");
    }
  }

  /** Creates the leases of one run of a worker. */
  public PartitionLeases(
      String worker, PartitionLayout layout, TimeFactor time, CompletableFuture<Throwable> ended) {
    this.worker = worker;
    this.owner = worker + " " + UUID.randomUUID();
    this.isSingle = !layout.isPartitioned();
    this.time = time;
    this.ended = ended;
  }

  /** Returns all leases of this worker on a server. */
  public Leases at(DatabaseAddress server) {
    return servers.computeIfAbsent(
        server.url(), _ -> new Leases(Servers.named(server, worker), owner, time, newThread()));
  }

  /** Includes a server in {@link #reached}. */
  public void watch(DatabaseAddress server) {
    at(server).watch();
  }

  /** Returns the watched servers that respond, each as a hash, because a URL may hold a secret. */
  public Set<String> reached() {
    Set<String> hashes = new TreeSet<>();
    servers.forEach((url, leases) -> {
      if (leases.isReached()) {
        hashes.add(Integer.toHexString(url.hashCode()));
      }
    });
    return hashes;
  }

  /** Returns the age of the oldest partition lease on each server, or zero. Does not block. */
  public Map<String, Duration> ages() {
    Map<String, Duration> ages = new HashMap<>();
    servers.values().forEach(leases -> ages.put(leases.server(), Duration.ZERO));
    BinaryOperator<Duration> older = BinaryOperator.maxBy(Comparator.naturalOrder());
    held.values().forEach(lease -> ages.merge(lease.server(), lease.age(), older));
    return ages;
  }

  /** Returns the number of failed renewals and releases on each server. Does not block. */
  public Map<String, Long> failures() {
    return servers.values().stream()
        .collect(Collectors.toMap(Leases::server, Leases::failures, Long::sum));
  }

  /** Returns the server of a partition's lease, without secrets; empty if this worker has none. */
  public Optional<String> serverOf(int partition) {
    return Optional.ofNullable(held.get(partition)).map(Leases.Held::server);
  }

  /** Starts one for each server, so that a stalled server does not delay the leases on others. */
  private Scheduler newThread() {
    ThreadScheduler thread = new ThreadScheduler("converge-leases", 1, ended);
    threads.add(thread);
    return thread;
  }

  /**
   * Takes a partition's lease. Blocks.
   *
   * @throws TakenException if another owner has it
   * @throws JournalException if the server does not respond
   */
  public void acquire(int partition, DatabaseAddress server) {
    try {
      held.put(
          partition,
          at(server).acquire(LeaseTable.ofPartition(partition)).orElseThrow(TakenException::new));
    } catch (SQLException e) {
      throw JournalGroup.cannotOpen(server, e, "");
    }
  }

  /** Frees a partition's lease, if this worker has it. Blocks. */
  public void release(int partition) {
    Leases.Held lease = held.remove(partition);
    if (lease != null) {
      lease.release();
    }
  }

  /** Returns whether this worker may serve a partition now. */
  public boolean isValid(int partition) {
    Leases.Held lease = held.get(partition);
    return lease != null && lease.isValid();
  }

  /** Completes when the lease that was last acquired for a partition turns out to be lost. */
  public CompletionStage<Void> lost(int partition) {
    return Objects.requireNonNull(held.get(partition)).lost();
  }

  @Override
  public void require(DatabaseAddress journal, Connection connection) throws SQLException {
    Leases.Held lease = leaseOf(journal);
    if (lease == null || !lease.isRecorded(connection)) {
      throw new FencedException("another worker has taken the lease of " + journal);
    }
  }

  @Override
  public BooleanSupplier validity(DatabaseAddress journal) {
    Leases.Held lease = leaseOf(journal);
    return () -> lease != null && lease.isValid();
  }

  private Leases.@Nullable Held leaseOf(DatabaseAddress journal) {
    if (isSingle) {
      return held.get(0);
    }
    String schema = Objects.requireNonNull(journal.schema());
    Matcher name = SCHEMA.matcher(schema);
    return name.matches() ? held.get(Integer.parseInt(name.group(1))) : null;
  }

  @Override
  public void close() {
    threads.forEach(ThreadScheduler::shutdown);
    servers.values().forEach(Leases::close);
  }
}
