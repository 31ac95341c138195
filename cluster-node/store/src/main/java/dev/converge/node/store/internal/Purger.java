package dev.converge.node.store.internal;

import dev.converge.replica.journal.FencedException;
import dev.converge.replica.logging.Loggers;
import java.sql.SQLException;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.slf4j.Logger;

/**
 * Removes the values of deleted keys from the store's database, where they would stay until their
 * bucket happens to be rewritten. A round rewrites those buckets, deletes the obsolete rows of the
 * log, and has the file scrubbed. It proceeds in small steps on the saver's thread, and one round
 * serves all deletions since the previous one. Not thread-safe.
 */
final class Purger {
  private static final Logger LOG = Loggers.of(Purger.class);
  private static final int STEP_BUCKETS = 16;
  private static final int STEP_ROWS = 2_000;
  private static final long BETWEEN_ROUNDS_MILLIS = 60_000;

  /** The pause after a step as a multiple of its duration: writes keep 95 % of the time. */
  private static final int PAUSE_FACTOR = 19;

  private final LocalStore store;
  private final StoreDatabase database;
  private final LongSupplier millis;

  /** Buckets with removals that may be unsaved, that are saved, and that this round rewrites. */
  private final BitSet noticed = new BitSet();

  private final BitSet saved = new BitSet();
  private final BitSet round = new BitSet();

  /** The rows of the log that this round has yet to look at are between these two numbers. */
  private long logDone;

  private long logEnd;
  private boolean isInRound;
  private long nextRoundAt;
  private long nextStepAt;
  private CompletableFuture<Void> scrubbed = CompletableFuture.allOf();

  /**
   * Creates a purger for a store that has been loaded.
   *
   * @param millis a monotonic clock
   */
  Purger(LocalStore store, StoreDatabase database, LongSupplier millis) {
    this.store = store;
    this.database = database;
    this.millis = millis;
    this.nextRoundAt = millis.getAsLong();
    this.nextStepAt = nextRoundAt;
    store.takeRemovals(round);
    this.logEnd = database.nextNumber();
    this.isInRound = !round.isEmpty() || (logEnd > 1 && !isPurged(database));
  }

  private static boolean isPurged(StoreDatabase database) {
    try {
      return database.isPurged();
    } catch (SQLException | RuntimeException e) {
      LOG.debug("Cannot read the purge mark; starting a purge", e);
      return false;
    }
  }

  /** Spares the next start its round if nothing is left to purge. Call it after the last write. */
  void finish() {
    store.takeRemovals(noticed);
    if (isInRound || !noticed.isEmpty() || !saved.isEmpty() || !scrubbed.isDone()) {
      return;
    }
    try {
      database.markPurged();
    } catch (SQLException | RuntimeException e) {
      LOG.debug("Cannot write the purge mark; the purge will be repeated at the next start", e);
    }
  }

  /**
   * Does the work that is due. Call it whenever all changes that were taken have been saved.
   *
   * @param isIdle whether no write waits, so that there is no need to pause between steps
   */
  void run(BooleanSupplier isIdle) {
    saved.or(noticed);
    noticed.clear();
    store.takeRemovals(noticed);
    if (!isInRound && !saved.isEmpty() && millis.getAsLong() >= nextRoundAt) {
      round.or(saved);
      saved.clear();
      nextRoundAt = millis.getAsLong() + BETWEEN_ROUNDS_MILLIS;
      logDone = 0;
      logEnd = database.nextNumber();
      isInRound = true;
    }
    while (isInRound && (isIdle.getAsBoolean() || millis.getAsLong() >= nextStepAt)) {
      long began = millis.getAsLong();
      try {
        step();
      } catch (FencedException e) {
        throw e;
      } catch (SQLException | RuntimeException e) {
        // the next write reports the failure
        LOG.debug("Purging deleted keys failed and will be retried", e);
        nextStepAt = millis.getAsLong() + BETWEEN_ROUNDS_MILLIS;
        return;
      }
      long now = millis.getAsLong();
      nextStepAt = now + PAUSE_FACTOR * Math.max(1, now - began);
    }
  }

  private void step() throws SQLException {
    if (!round.isEmpty()) {
      List<Integer> buckets = round.stream().limit(STEP_BUCKETS).boxed().toList();
      database.rewrite(buckets);
      buckets.forEach(round::clear);
      return;
    }
    long before = logDone;
    logDone = database.deleteObsolete(before, STEP_ROWS);
    if (logDone == before || logDone >= logEnd) {
      scrubbed = database.scrub().toCompletableFuture();
      isInRound = false;
    }
  }
}
