package dev.converge.node.health;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.engine.internal.membership.ReplicaSet;
import dev.converge.node.store.internal.StoreCondition;
import dev.converge.replica.Partition;
import dev.converge.replica.Partitions;
import dev.converge.replica.clock.ClockLimit;
import dev.converge.replica.connection.PeerConnections;
import dev.converge.replica.journal.CommitFailure;
import dev.converge.replica.journal.DatabaseAddress;
import dev.converge.replica.logging.Loggers;
import dev.converge.replica.membership.Replicas;
import dev.converge.replica.partition.PartitionLayout;
import dev.converge.replica.threads.ThreadScheduler;
import java.io.File;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The source of a node's {@link Health}. The journal and the store probe their databases
 * themselves; this class samples the disk and the heap, and suspends client writes before the disk
 * is completely full. Thread-safe.
 *
 * <p>A node with several partitions is ready while one of them accepts writes. A fault in one
 * partition can affect it on all nodes, and must not take them all out of a load balancer.
 */
public final class HealthMonitor implements AutoCloseable {
  private static final Logger LOG = Loggers.of(HealthMonitor.class);
  private static final Duration INTERVAL = Duration.ofMillis(500);

  /** A heap that is full for fewer samples in a row is a burst of load. */
  private static final int HEAP_SAMPLES = 6;

  /** How long a starting node waits for all its open partitions to accept writes: 30 seconds. */
  private static final int START_SAMPLES = 60;

  private final Optional<Path> folder;
  private final Partitions partitions;
  private final IntFunction<String> closedBecause;
  private final Placement placement;
  private final PeerConnections connections;
  private final StoreCondition store;
  private final StoreMemory memory;
  private final CompletableFuture<Throwable> ended;
  private final ThreadScheduler worker;
  private volatile Optional<DiskSpace> disk = Optional.empty();
  private volatile boolean isDiskFull;
  private volatile boolean isHeapFull;
  private volatile boolean hasStarted;
  private boolean wasDuplicate;
  private int fullHeapSamples;
  private int startSamples;

  /**
   * Which partitions a process must serve to be healthy.
   *
   * @param isElsewhere says whether another worker serves a partition
   * @param hasFailed says whether a closed partition waits for its database, and not for a host
   * @param isPlaced says whether a starting process with these open partitions waits for no others
   * @param listsPartitions whether the health names the unavailable partitions
   */
  public record Placement(
      IntPredicate isElsewhere,
      IntPredicate hasFailed,
      Predicate<List<Partition>> isPlaced,
      boolean listsPartitions) {
    public static Placement local(PartitionLayout layout) {
      return new Placement(_ -> false, _ -> true, open -> !open.isEmpty(), layout.isPartitioned());
    }

    public static Placement inRegion(
        Partitions partitions, IntPredicate isElsewhere, IntPredicate hasFailed) {
      IntPredicate isServed = isElsewhere.or(number -> partitions.find(number).isPresent());
      return new Placement(
          isElsewhere,
          hasFailed,
          _ -> IntStream.range(0, partitions.layout().count()).allMatch(isServed),
          true);
    }
  }

  /**
   * Takes a first sample and starts sampling.
   *
   * @param folder where the database files are; empty if the databases are on a server
   * @param closedBecause says why a partition is closed, with the details for an operator
   * @param ended completes when the node cannot continue, as when another process has its database
   */
  public HealthMonitor(
      Optional<Path> folder,
      Partitions partitions,
      IntFunction<String> closedBecause,
      Placement placement,
      PeerConnections connections,
      StoreCondition store,
      StoreMemory memory,
      CompletableFuture<Throwable> ended) {
    this.placement = placement;
    this.connections = connections;
    this.folder = folder;
    this.partitions = partitions;
    this.closedBecause = closedBecause;
    this.store = store;
    this.memory = memory;
    this.ended = ended;
    this.worker = new ThreadScheduler("converge-health", 1, ended);
    sample();
    partitions.onOpen(partition -> partition.replicas().suspendWrites(refusal()));
    worker.repeat(INTERVAL, INTERVAL, this::sample);
    worker.repeat(INTERVAL, INTERVAL, memory::sample);
  }

  private void sample() {
    folder.ifPresent(this::sampleDisk);
    String refusal = refusal();
    partitions.open().forEach(partition -> partition.replicas().suspendWrites(refusal));
    Optional<String> duplicate = connections.duplicate();
    if (!wasDuplicate) {
      duplicate.ifPresent(LOG::error);
    }
    wasDuplicate = duplicate.isPresent();
    if (!hasStarted && (++startSamples > START_SAMPLES || allOpenAcceptWrites())) {
      hasStarted = true;
    }
    fullHeapSamples = store.isHeapFull() ? Math.min(fullHeapSamples + 1, HEAP_SAMPLES) : 0;
    boolean isFull = fullHeapSamples == HEAP_SAMPLES;
    if (isFull && !isHeapFull) {
      LOG.warn(Cause.MEMORY_EXHAUSTED.summary());
    } else if (isHeapFull && !isFull) {
      LOG.info("heap usage is below the limit again");
    }
    isHeapFull = isFull;
  }

  private void sampleDisk(Path path) {
    File file = path.toFile();
    DiskSpace now = new DiskSpace(file.getUsableSpace(), file.getTotalSpace());
    boolean isFull = now.isFull(isDiskFull);
    if (isFull && !isDiskFull) {
      LOG.error("the disk is full; writes are rejected until space is freed: {} ({})", now, path);
    } else if (isDiskFull && !isFull) {
      LOG.info("accepting writes again: {}", now);
    } else if (now.isLow() && disk.filter(DiskSpace::isLow).isEmpty()) {
      LOG.warn("the disk is almost full: {} ({})", now, path);
    }
    store.suspendWrites(isFull ? Cause.DISK_FULL.summary() : null);
    disk = now.total() > 0 ? Optional.of(now) : Optional.empty();
    isDiskFull = isFull;
  }

  private @Nullable String refusal() {
    if (connections.duplicate().isPresent()) {
      return Cause.DUPLICATE_NAME.summary();
    }
    return isDiskFull ? Cause.DISK_FULL.summary() : null;
  }

  /**
   * Returns the present health. Does not block.
   *
   * @param transition {@link Cause#STARTING} or {@link Cause#DRAINING} if the node does either
   */
  public Health health(Optional<Cause> transition) {
    Map<Cause, String> causes = new EnumMap<>(Cause.class);
    Optional<DiskSpace> space = disk;
    transition.ifPresent(cause -> causes.put(cause, cause.summary()));
    connections.duplicate().ifPresent(detail -> causes.put(Cause.DUPLICATE_NAME, detail));
    if (connections.isNameInUse()) {
      causes.putIfAbsent(
          Cause.STARTING, "a peer is still connected to another process of this name");
    }
    if (isDiskFull) {
      causes.put(Cause.DISK_FULL, space.map(DiskSpace::toString).orElse(""));
    }
    Map<Integer, String> unavailable = addPartitions(causes);
    addFailure(causes, "the store", store.failure());
    if (ended.isDone()) {
      causes.put(Cause.FENCED, String.valueOf(ended.join().getMessage()));
    }
    if (isHeapFull) {
      causes.put(Cause.MEMORY_EXHAUSTED, Cause.MEMORY_EXHAUSTED.summary());
    }
    return new Health(
        causes, space, placement.listsPartitions() ? unavailable : Map.of(), memory.warning());
  }

  /** Adds the causes that make the whole node unready, and returns the unavailable partitions. */
  private Map<Integer, String> addPartitions(Map<Cause, String> causes) {
    if (!hasStarted && allOpenAcceptWrites()) {
      hasStarted = true;
    }
    int count = partitions.layout().count();
    Map<Cause, String> found = new EnumMap<>(Cause.class);
    Map<Integer, String> unavailable = new TreeMap<>();
    int unready = 0;
    for (int number = 0; number < count; number++) {
      Optional<Partition> partition = partitions.find(number);
      if (partition.isEmpty() && placement.isElsewhere().test(number)) {
        continue;
      }
      Map<Cause, String> own =
          partition.isPresent()
              ? causesOf(partition.get())
              : Map.of(
                  placement.hasFailed().test(number) ? Cause.DATABASE_UNAVAILABLE : Cause.JOINING,
                  closedBecause.apply(number));
      String prefix = count == 1 ? "" : "partition " + number + ": ";
      own.forEach((cause, detail) -> found.putIfAbsent(cause, prefix + detail));
      unready += own.isEmpty() ? 0 : 1;
      if (own.keySet().stream().anyMatch(Cause::refusesWrites)) {
        unavailable.put(number, String.join("; ", own.values()));
      }
    }
    if (!hasStarted || unready == count) {
      found.forEach(causes::putIfAbsent);
    }
    return unavailable;
  }

  private boolean allOpenAcceptWrites() {
    List<Partition> open = partitions.open();
    return placement.isPlaced().test(open)
        && open.stream().allMatch(partition -> causesOf(partition).isEmpty());
  }

  private Map<Cause, String> causesOf(Partition partition) {
    Map<Cause, String> causes = new EnumMap<>(Cause.class);
    DatabaseAddress address = partition.database().connections().address();
    String server = address.dialect().isFile() ? "" : " at " + address;
    addFailure(causes, "the journal" + server, partition.database().failure());
    String refusal = partition.replicas().membershipRefusal();
    ClockLimit clock = partition.entities().clock().limit();
    if (clock.isContradicted()) {
      causes.put(Cause.CLOCK_AHEAD, String.valueOf(clock.refusal()));
    } else if (refusal != null) {
      causes.put(membershipCause(partition.replicas()), refusal);
    } else if (isSuspendedAmongPeers(partition)) {
      causes.put(Cause.SUSPENDED, Cause.SUSPENDED.summary());
    }
    return causes;
  }

  /**
   * Returns whether the replica is suspended and reaches a majority. Other nodes can then serve its
   * clients, and each write here would have to be recovered. An isolated site has no other node.
   */
  private boolean isSuspendedAmongPeers(Partition partition) {
    ReplicaId self = partition.database().self();
    ReplicaSet set = partition.replicas().set();
    return set != null
        && partition.replicas().suspended().contains(self)
        && set.isMajority(
            set.voters().stream()
                .filter(
                    it -> it.equals(self) || connections.isUp(partition.id().nodeName(it.name())))
                .toList());
  }

  private void addFailure(Map<Cause, String> causes, String part, @Nullable CommitFailure failure) {
    if (failure != null) {
      causes.putIfAbsent(
          failure.isDiskFull() || isDiskFull ? Cause.DISK_FULL : Cause.DATABASE_UNAVAILABLE,
          part + " cannot commit: " + failure.message());
    }
  }

  private static Cause membershipCause(Replicas replicas) {
    return switch (replicas.phase()) {
      case OVER -> Cause.FENCED;
      case CHECKING, FETCHING -> Cause.CHECKING;
      case JOINING, ACTIVE -> Cause.JOINING;
    };
  }

  @Override
  public void close() {
    worker.shutdownNow();
  }
}
