package dev.converge.node.store.internal;

import dev.converge.node.store.Writer;
import dev.converge.node.store.internal.bucket.Buckets;
import dev.converge.node.store.internal.bucket.Digest;
import dev.converge.node.store.internal.bucket.IdleKeys;
import dev.converge.node.store.internal.share.StoreResources;
import dev.converge.replica.journal.JournalException;
import dev.converge.replica.logging.Loggers;
import dev.converge.replica.threads.SerialExecutor;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Deletes the keys that have not been written for their expiry time. Every node runs one. For each
 * key, rendezvous hashing (Thaler, Ravishankar 1996) ranks the nodes, and each node waits longer
 * than those ahead of it. Usually only the first node deletes the key, and the next one steps in if
 * it does not.
 */
final class KeyExpirer implements AutoCloseable {
  private static final Logger LOG = Loggers.of(KeyExpirer.class);
  private static final int MOST_AT_ONCE = 10_000;

  /** The longest step that is not treated as a pause during which peers went unheard. */
  private static final long LONGEST_STEP_MILLIS = 2_000;

  private static final long LEAST_GRACE_MILLIS = 1_000;
  private static final long MOST_GRACE_MILLIS = 60_000;
  private static final long MOST_BETWEEN_STORES_MILLIS = 600_000;

  private final LocalStore store;
  private final Writer writer;
  private final @Nullable StoreDatabase database;
  private final LongSupplier millis;
  private final CompletableFuture<Throwable> ended = new CompletableFuture<>();
  private final SerialExecutor timer;

  private Set<String> others;
  private long lookedAt;
  private long storedAt;

  /**
   * Creates an expirer for a store that has been loaded.
   *
   * @param database the store's database; null for an in-memory store
   * @param millis a monotonic clock
   */
  public KeyExpirer(
      LocalStore store, Writer writer, @Nullable StoreDatabase database, LongSupplier millis) {
    this(store, writer, database, millis, StoreResources.OWN);
  }

  KeyExpirer(
      LocalStore store,
      Writer writer,
      @Nullable StoreDatabase database,
      LongSupplier millis,
      StoreResources resources) {
    this.timer = resources.database("converge-store-expiry", ended);
    this.store = store;
    this.writer = writer;
    this.others = store.peerTracker().awaited();
    this.database = database;
    this.millis = millis;
    this.lookedAt = millis.getAsLong();
    this.storedAt = lookedAt;
  }

  /** Starts the periodic checks. */
  public void start() {
    Duration tick =
        Duration.ofMillis(Math.max(50, Math.min(1_000, store.idle().time(Math::min) / 20)));
    timer.repeat(tick, tick, this::tick);
  }

  /** Completes if the expirer's thread fails with an {@link Error}. */
  public CompletionStage<Throwable> ended() {
    return ended;
  }

  /**
   * Advances the expiry clock, deletes the expired keys, and periodically saves the write times.
   */
  synchronized void tick() {
    long now = millis.getAsLong();
    long passed = now - lookedAt;
    lookedAt = now;
    others = store.peerTracker().awaited();
    IdleKeys idle = store.idle();
    boolean isInContactWithAll = store.peerTracker().isInContactWithAll(now);
    if (isInContactWithAll) {
      idle.countTo(idle.count() + Math.min(passed, LONGEST_STEP_MILLIS));
      // A peer may have written the key since its last message, so that time does not count.
      long silence = store.peerTracker().silence(now);
      for (IdleKeys.Idle one :
          idle.idle((key, after) -> grace(key, after) + silence, MOST_AT_ONCE)) {
        if (store.peerTracker().isUpToDate(Buckets.of(one.key()))) {
          store.expire(one.key(), writer, () -> idle.isIdle(one.key(), one.grace()));
        }
      }
    }
    long between = Math.min(MOST_BETWEEN_STORES_MILLIS, idle.time(Math::min) / 16);
    if (now - storedAt >= Math.max(1_000, between)) {
      storedAt = now;
      save();
    }
  }

  private void save() {
    if (database == null) {
      return;
    }
    IdleKeys idle = store.idle();
    long knownTo = database.nextNumber();
    long counted = idle.count();
    List<String> changed = idle.takeFresh();
    long oldest = counted - 2 * (idle.time(Math::max) + MOST_GRACE_MILLIS * (others.size() + 1));
    try {
      database.idle().write(counted, knownTo, changed, oldest);
    } catch (SQLException | JournalException e) {
      idle.notStored(changed);
      LOG.warn("cannot store the last-write times of expiring keys: {}", e.getMessage());
    }
  }

  /** Returns a key's grace time, which grows with each node that ranks ahead of this one. */
  private long grace(String key, Duration after) {
    long own = weight(writer.replica().name(), key);
    long before = others.stream().filter(name -> weight(name, key) > own).count();
    long grace = Math.clamp(after.toMillis() / 10, LEAST_GRACE_MILLIS, MOST_GRACE_MILLIS);
    return before * grace;
  }

  private static long weight(String name, String key) {
    return Digest.mix(name.hashCode() * 0x9E3779B97F4A7C15L + key.hashCode());
  }

  /** Stops deleting keys. */
  public void stop() {
    timer.close();
    if (!timer.awaitIdle(Duration.ofSeconds(10))) {
      LOG.warn("the key expiry thread did not stop in time");
    }
  }

  /** Stops, and saves the write times. Call it after everything else has been saved. */
  @Override
  public void close() {
    stop();
    synchronized (this) {
      save();
    }
  }
}
