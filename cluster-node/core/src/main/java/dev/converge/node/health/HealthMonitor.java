package dev.converge.node.health;

import dev.converge.node.store.StoreCondition;
import dev.converge.pekko.journal.CommitFailure;
import dev.converge.pekko.journal.JournalDatabase;
import dev.converge.pekko.membership.Replicas;
import dev.converge.pekko.threads.Worker;
import java.io.File;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The source of a node's {@link Health}. The journal and the store probe their databases
 * themselves; this class samples the disk and the heap, and suspends client writes before the disk
 * is completely full. Thread-safe.
 */
public final class HealthMonitor implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(HealthMonitor.class);
  private static final Duration INTERVAL = Duration.ofMillis(500);

  /** A heap that is full for fewer samples in a row is a burst of load. */
  private static final int HEAP_SAMPLES = 6;

  private final Optional<Path> folder;
  private final JournalDatabase journal;
  private final Replicas replicas;
  private final StoreCondition store;
  private final CompletableFuture<Throwable> ended;
  private final Worker worker;
  private volatile Optional<DiskSpace> disk = Optional.empty();
  private volatile boolean isDiskFull;
  private volatile boolean isHeapFull;
  private int fullHeapSamples;

  /**
   * Takes a first sample and starts sampling.
   *
   * @param folder where the database files are; empty if the databases are on a server
   * @param ended completes when the node cannot continue, as when another process has its database
   */
  public HealthMonitor(
      Optional<Path> folder,
      JournalDatabase journal,
      Replicas replicas,
      StoreCondition store,
      CompletableFuture<Throwable> ended) {
    this.folder = folder;
    this.journal = journal;
    this.replicas = replicas;
    this.store = store;
    this.ended = ended;
    this.worker = new Worker("converge-health", 1, ended);
    sample();
    worker.repeat(INTERVAL, INTERVAL, this::sample);
  }

  private void sample() {
    folder.ifPresent(this::sampleDisk);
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
    String refusal = isFull ? Cause.DISK_FULL.summary() : null;
    replicas.suspendWrites(refusal);
    store.suspendWrites(refusal);
    disk = now.total() > 0 ? Optional.of(now) : Optional.empty();
    isDiskFull = isFull;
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
    if (isDiskFull) {
      causes.put(Cause.DISK_FULL, space.map(DiskSpace::toString).orElse(""));
    }
    addFailure(causes, "the journal", journal.failure());
    addFailure(causes, "the store", store.failure());
    if (ended.isDone()) {
      causes.put(Cause.FENCED, String.valueOf(ended.join().getMessage()));
    }
    String refusal = replicas.membershipRefusal();
    if (refusal != null) {
      causes.putIfAbsent(membershipCause(), refusal);
    }
    if (isHeapFull) {
      causes.put(Cause.MEMORY_EXHAUSTED, Cause.MEMORY_EXHAUSTED.summary());
    }
    return new Health(causes, space);
  }

  private void addFailure(Map<Cause, String> causes, String part, @Nullable CommitFailure failure) {
    if (failure != null) {
      causes.putIfAbsent(
          failure.isDiskFull() || isDiskFull ? Cause.DISK_FULL : Cause.DATABASE_UNAVAILABLE,
          part + " cannot commit: " + failure.message());
    }
  }

  private Cause membershipCause() {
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
