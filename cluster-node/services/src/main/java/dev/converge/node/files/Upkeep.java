package dev.converge.node.files;

import dev.converge.pekko.EntityKey;
import dev.converge.pekko.EntityUnavailableException;
import dev.converge.replica.logging.Loggers;
import dev.converge.replica.threads.Failures;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;

/**
 * Decides when the {@link Collector} reviews an entity: soon after it changes, and in a periodic
 * sweep of all files, which also measures the usage. Only {@link #changed} is thread-safe.
 */
final class Upkeep {
  private static final Logger LOG = Loggers.of(Upkeep.class);

  private static final Duration SWEEP_INTERVAL = Duration.ofHours(1);
  private static final Duration RETRY_INTERVAL = Duration.ofMinutes(1);
  private static final Duration PARTIAL_LIFETIME = Duration.ofDays(7);
  private static final int MAX_CHANGED = 50_000;

  private final FileStore store;
  private final List<DirectoryStore> former;
  private final Supplier<Custody> custodies;
  private final WorkDirectory work;
  private final LocalFiles local;
  private final Collector collector;
  private final FileStatistics statistics;
  private final long intervalMillis;
  private final LongSupplier wallMillis;
  private final Set<EntityKey> changed = ConcurrentHashMap.newKeySet();

  /** Whether an entity was left out since the last sweep began. */
  private final AtomicBoolean isBehind = new AtomicBoolean();

  private Custody custody = Custody.NONE;
  private boolean hasGained;
  private long sweptAt;
  private String lastFailure = "";

  /**
   * Creates the schedule.
   *
   * @param former stores whose files are moved into {@code store}
   */
  Upkeep(
      FileStore store,
      List<DirectoryStore> former,
      Supplier<Custody> custodies,
      WorkDirectory work,
      LocalFiles local,
      Collector collector,
      FileStatistics statistics,
      Duration keepUnused,
      LongSupplier wallMillis) {
    this.store = store;
    this.former = former;
    this.custodies = custodies;
    this.work = work;
    this.local = local;
    this.collector = collector;
    this.statistics = statistics;
    this.intervalMillis = Math.min(SWEEP_INTERVAL.toMillis(), keepUnused.toMillis());
    this.wallMillis = wallMillis;
  }

  /** Notes that an entity has a new event. Does not block. */
  void changed(EntityKey entity) {
    if (changed.size() < MAX_CHANGED) {
      changed.add(entity);
    } else {
      isBehind.set(true);
    }
  }

  /** Does the work that is due. */
  void run() {
    followCustody();
    reviewChanged();
    long age = Math.abs(wallMillis.getAsLong() - sweptAt);
    if (hasGained
        || age >= intervalMillis
        || (isBehind.get() && age >= RETRY_INTERVAL.toMillis())) {
      isBehind.set(false);
      hasGained = false;
      eachShard(this::sweep);
      sweptAt = wallMillis.getAsLong();
    }
  }

  private void followCustody() {
    Custody earlier = custody;
    custody = custodies.get();
    if (!custody.equals(earlier)) {
      hasGained |= custody.hasGainedSince(earlier);
      // The quota needs the usage long before all entities have been read.
      eachShard(this::measure);
    }
  }

  private interface ShardTask {
    void run(int shard) throws IOException;
  }

  private void eachShard(ShardTask task) {
    for (int shard = 0; shard < FileStore.SHARDS && !isStopping(); shard++) {
      try {
        task.run(shard);
      } catch (IOException | RuntimeException e) {
        isBehind.set(true);
        report("the file directory", e);
      }
      reviewChanged();
    }
  }

  private void reviewChanged() {
    for (EntityKey entity : List.copyOf(changed)) {
      changed.remove(entity);
      review(entity);
    }
  }

  private void sweep(int shard) throws IOException {
    followCustody();
    for (DirectoryStore other : former) {
      other.moveTo(store, shard);
    }
    // Modification times come from the operating system's clock, not from the node's.
    long abandonedBefore = System.currentTimeMillis() - PARTIAL_LIFETIME.toMillis();
    for (EntityKey entity : entities(shard)) {
      if (review(entity)) {
        collector.tidy(entity, abandonedBefore);
      }
    }
    measure(shard);
  }

  private void measure(int shard) throws IOException {
    long bytes = 0;
    for (EntityKey entity : entities(shard)) {
      bytes += local.usedBy(entity);
    }
    statistics.setUsed(shard, bytes);
  }

  private Set<EntityKey> entities(int shard) throws IOException {
    Set<EntityKey> entities = new TreeSet<>(store.entities(shard));
    entities.addAll(work.entities(shard));
    entities.removeIf(entity -> !custody.includes(entity));
    return entities;
  }

  private boolean review(EntityKey entity) {
    if (isStopping() || !custody.includes(entity)) {
      return false;
    }
    try {
      collector.review(entity);
      return true;
    } catch (IOException | RuntimeException e) {
      if (Failures.cause(e) instanceof EntityUnavailableException) {
        isBehind.set(true);
      } else {
        report("the files of " + entity, e);
      }
      return false;
    }
  }

  private static boolean isStopping() {
    return Thread.currentThread().isInterrupted();
  }

  private void report(String subject, Exception error) {
    String failure = Failures.cause(error).toString();
    if (!isStopping() && !failure.equals(lastFailure)) {
      lastFailure = failure;
      LOG.warn("Cannot clean up {}, which will be retried: {}", subject, failure);
    }
  }
}
