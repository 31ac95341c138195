package dev.converge.replica.lifecycle;

import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.internal.frontier.Retention;
import dev.converge.pekko.Entities;
import dev.converge.replica.SharedResources;
import dev.converge.replica.journal.JournalDatabase;
import dev.converge.replica.journal.JournalException;
import dev.converge.replica.journal.history.CompactionReport;
import dev.converge.replica.journal.history.JournalArchive;
import dev.converge.replica.logging.Loggers;
import dev.converge.replica.replication.ReplicaState.Frontier;
import dev.converge.replica.threads.TaskGroup;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiPredicate;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * A node's periodic background work: journal compaction and state comparison with peers. It runs in
 * small steps so as not to disturb other work. Thread-safe.
 */
public final class Housekeeping implements AutoCloseable {
  private static final Logger LOG = Loggers.of(Housekeeping.class);
  private static final Duration STEP = Duration.ofSeconds(5);

  /** The pause between steps while compaction works off a backlog. */
  private static final Duration CATCHING_UP = Duration.ofMillis(500);

  /** The most steps that all idle partitions of a node take together in each {@link #STEP}. */
  private static final int IDLE_STEPS = 4;

  private static final int ENTITIES_A_STEP = 50;
  private static final long ARCHIVE_FILE_BYTES = 64L * 1024 * 1024;

  private final Replication replication;
  private final JournalDatabase database;
  private final Entities entities;
  private final Duration retention;
  private final BiPredicate<String, Long> release;
  private final Set<String> lifetimes;
  private final LongSupplier wallMillis;
  private final @Nullable JournalArchive archive;
  private final CompletableFuture<Throwable> ended = new CompletableFuture<>();
  private final TaskGroup steps;
  private final String label;
  private final long idlePauseMillis;
  private volatile Runnable stopPolling = () -> {};
  private volatile boolean isStepping;
  private volatile boolean isBehind;
  private volatile long steppedMillis;

  /** The log positions at the start of the last step, if that had nothing to do; otherwise null. */
  private volatile @Nullable VersionVector idleAt;

  /** Only in a step. */
  private String last = "";

  private CompletableFuture<Void> batch = CompletableFuture.completedFuture(null);

  private Housekeeping(
      Replication replication,
      Entities entities,
      Duration retention,
      Optional<Path> archive,
      Set<Path> formerArchives,
      BiPredicate<String, Long> release,
      SharedResources shared) {
    this.release = release;
    this.replication = replication;
    this.database = replication.home().database();
    this.entities = entities;
    this.retention = retention;
    this.lifetimes = shared.entities().lifetimes().keySet();
    this.wallMillis = entities.clock().wallMillis();
    this.steppedMillis = wallMillis.getAsLong();
    this.steps = shared.housekeeping(database.self(), ended);
    this.label = shared.label(database.self());
    this.idlePauseMillis = STEP.toMillis() * Math.max(1, shared.layout().count() / IDLE_STEPS);
    this.archive =
        archive
            .map(folder ->
                new JournalArchive(folder, formerArchives, ARCHIVE_FILE_BYTES, wallMillis))
            .orElse(null);
  }

  /**
   * Starts the background work.
   *
   * @param retention how long rows that are eligible for compaction stay in the journal
   * @param archive the directory to which compacted rows are moved; if empty, they are deleted
   */
  public static Housekeeping start(
      Replication replication, Entities entities, Duration retention, Optional<Path> archive) {
    return start(replication, entities, retention, archive, (_, _) -> true);
  }

  /**
   * Starts the background work, with a callback that can veto compaction.
   *
   * @param release called with an entity's key and a position before the rows up to that position
   *     are compacted; may block
   */
  public static Housekeeping start(
      Replication replication,
      Entities entities,
      Duration retention,
      Optional<Path> archive,
      BiPredicate<String, Long> release) {
    return start(
        replication, entities, retention, archive, Set.of(), release, replication.shared());
  }

  /**
   * Starts the background work of a partition, on the node's threads.
   *
   * @param formerArchives the directories in which its entities may have been archived before a
   *     split
   */
  public static Housekeeping start(
      Replication replication,
      Entities entities,
      Duration retention,
      Optional<Path> archive,
      Set<Path> formerArchives,
      BiPredicate<String, Long> release,
      SharedResources shared) {
    Housekeeping housekeeping =
        new Housekeeping(
            replication, entities, retention, archive, formerArchives, release, shared);
    housekeeping.stopPolling = shared.poll(housekeeping::stepIfDue);
    return housekeeping;
  }

  /** Paces the work by the node's clock, which also measures retention and may jump either way. */
  private void stepIfDue() {
    if (isStepping) {
      return;
    }
    boolean isIdle = Objects.equals(database.held(), idleAt);
    long pause = isIdle ? idlePauseMillis : (isBehind ? CATCHING_UP : STEP).toMillis();
    if (Math.abs(wallMillis.getAsLong() - steppedMillis) >= pause) {
      isStepping = true;
      steps.execute(this::step);
    }
  }

  private void step() {
    VersionVector held = database.held();
    boolean isIdle = false;
    isBehind = false;
    try {
      boolean isErased = eraseFromArchive();
      boolean hasCompacted = typesExchanged() && compact();
      entities.compareNext();
      if (batch.isDone()) {
        batch = entities.compareBatch().toCompletableFuture();
      }
      isIdle = isErased && !hasCompacted && !isBehind && batch.isDone();
    } catch (JournalException | UncheckedIOException e) {
      LOG.warn("housekeeping{} failed and will be retried: {}", label, e.getMessage());
    } finally {
      idleAt = isIdle ? held : null;
      steppedMillis = wallMillis.getAsLong();
      isStepping = false;
    }
  }

  /** Asks the members for their types, right before compaction relies on them. */
  private boolean typesExchanged() {
    try {
      entities.exchangeTypes().toCompletableFuture().get(STEP.toMillis(), TimeUnit.MILLISECONDS);
      return true;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    } catch (ExecutionException | TimeoutException e) {
      LOG.warn(
          "compaction{} is postponed because the members' entity types are unknown: {}",
          label,
          e.toString());
      return false;
    }
  }

  /**
   * Removes erased entities from the archive. Runs on the compaction thread, so any archiving of
   * them is already done.
   *
   * @return false if the next step must try again
   */
  private boolean eraseFromArchive() {
    Set<String> keys = archive == null ? Set.of() : database.toEraseInArchive();
    if (archive != null && !keys.isEmpty()) {
      if (!archive.erase(keys)) {
        LOG.info("erasure from the archive{} is postponed while a shared file is locked", label);
        return false;
      }
      database.archiveErased(keys);
      LOG.info("removed {} erased entities from the archive{}", keys.size(), label);
    }
    return true;
  }

  /** Returns whether rows were removed. */
  private boolean compact() {

    Frontier frontier = replication.replicas().frontier();
    long keep = Math.max(0, entities.clock().provenMillis() - retention.toMillis());
    Retention lets =
        new Retention(
            frontier.finalTime(),
            frontier.stable(),
            frontier.floor(),
            new HybridTimestamp(keep, 0));
    CompactionRule rule = new CompactionRule(entities, database, release, lifetimes, frontier);
    CompactionReport report = database.compact(lets, rule, archive, last, ENTITIES_A_STEP);
    last = report.last().orElse("");
    if (report.rows() > 0) {
      LOG.info(
          "compaction removed {} rows of {} entities from the journal{}",
          report.rows(),
          report.compacted(),
          label);
    }
    return (!lifetimes.isEmpty() && compactIdle(lets, rule)) || report.rows() > 0;
  }

  private boolean compactIdle(Retention lets, CompactionRule rule) {
    long before = database.compactionBacklog();
    long rows = database.compactIdle(lets, rule, archive);
    long backlog = database.compactionBacklog();
    // A backlog that stays the same is that of a pause, which more steps would not shorten.
    isBehind = backlog > 0 && backlog != before;
    LOG.debug("compaction removed {} rows of idle entities{}; up to {} wait", rows, label, backlog);
    return rows > 0;
  }

  /** Completes if the housekeeping thread fails with an {@link Error}. */
  public CompletionStage<Throwable> ended() {
    return ended;
  }

  @Override
  public void close() {
    stopPolling.run();
    steps.close();
    steps.interrupt();
    if (!steps.awaitIdle(Duration.ofSeconds(5))) {
      LOG.warn("timed out waiting for housekeeping{} to stop", label);
    }
    if (archive != null) {
      archive.close();
    }
  }
}
