package dev.converge.node.store.internal;

import dev.converge.crdt.ORMap;
import dev.converge.crdt.Variant;
import dev.converge.node.store.internal.disk.SaveWaiters;
import dev.converge.node.store.internal.share.StoreResources;
import dev.converge.node.store.internal.sync.StoreMessage.Part;
import dev.converge.replica.journal.CommitFailure;
import dev.converge.replica.journal.FencedException;
import dev.converge.replica.logging.Loggers;
import dev.converge.replica.threads.CommitPace;
import dev.converge.replica.threads.SerialExecutor;
import java.sql.SQLException;
import java.sql.SQLTransientException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Saves the store's changes to its database with group commit: all changes that arrive during one
 * transaction go into the next. Changes that cannot be saved stay in memory and are retried, and
 * are not replicated until they are saved.
 */
final class StoreSaver implements AutoCloseable {
  private static final Logger LOG = Loggers.of(StoreSaver.class);
  private static final Duration RETRY = Duration.ofSeconds(1);
  private static final long CLOSE_MILLIS = 10_000;

  /** The interval at which an idle saver purges, and may check the database. */
  private static final Duration IDLE = Duration.ofSeconds(1);

  private final LocalStore store;
  private final StoreDatabase database;
  private final Consumer<List<Part>> sender;
  private final Consumer<Runnable> together;
  private final Duration checkInterval;
  private final SerialExecutor executor;
  private final CompletableFuture<Throwable> ended = new CompletableFuture<>();
  private final CountDownLatch stopped = new CountDownLatch(1);
  private final CommitPace pace = new CommitPace();
  private final SaveWaiters waiters = new SaveWaiters();
  private final AtomicInteger writers = new AtomicInteger();
  private final AtomicBoolean isWoken = new AtomicBoolean();
  private volatile @Nullable CommitFailure failure;
  private volatile CompletableFuture<Void> handedOver = CompletableFuture.allOf();
  private volatile boolean isClosing;

  // The following fields are confined to the executor.

  private @Nullable Purger purger;
  private boolean isFine = true;
  private boolean isPaused;
  private long savedAt;
  private long checkedAt;

  /**
   * Starts saving.
   *
   * @param name the node's name
   * @param sender receives this node's writes once they are saved, to send them to peers
   */
  public StoreSaver(
      LocalStore store, StoreDatabase database, String name, Consumer<List<Part>> sender) {
    this(store, database, name, sender, Runnable::run, StoreResources.OWN);
  }

  /** Starts saving; {@code together} runs all that follows from one commit. */
  StoreSaver(
      LocalStore store,
      StoreDatabase database,
      String name,
      Consumer<List<Part>> sender,
      Consumer<Runnable> together,
      StoreResources resources) {
    this.store = store;
    this.database = database;
    this.sender = sender;
    this.together = together;
    this.checkInterval = resources.checkInterval();
    this.executor = resources.database("converge-store-saver-" + name, ended);
    this.savedAt = executor.millis();
    this.checkedAt = savedAt;
    executor.execute(() -> run(this::purger));
    executor.repeat(IDLE, IDLE, () -> run(this::idle));
  }

  /** Signals that there is something to save. Cheap if already signalled. */
  public void wake() {
    if (!isWoken.get() && isWoken.compareAndSet(false, true)) {
      executor.execute(() -> run(() -> round(false)));
    }
  }

  /**
   * Counts a local write for the pacing of commits. Pushes do not count: their sender has already
   * gathered them, and sends no more before the acknowledgement.
   */
  void written() {
    writers.incrementAndGet();
    pace.arrived();
  }

  /**
   * Completes when saving has stopped permanently: with an {@link Error}, or with a {@link
   * FencedException} if another process has opened the database.
   */
  public CompletionStage<Throwable> ended() {
    return ended;
  }

  /** Returns why the database does not commit; null if it does. */
  public @Nullable CommitFailure failure() {
    return failure;
  }

  /** Completes with true when {@code saved} does, or with false if saving fails before. */
  public CompletableFuture<Boolean> outcomeOf(CompletableFuture<Void> saved) {
    CompletableFuture<Boolean> outcome = waiters.watch(saved);
    if (stopped.getCount() == 0) {
      waiters.fail();
    }
    return outcome;
  }

  /** Completes when the writes that are saved now have been passed on to be sent. */
  CompletionStage<Void> handedOver() {
    return handedOver;
  }

  private void run(Runnable step) {
    try {
      step.run();
    } catch (FencedException | Error e) {
      ended.complete(e);
      end();
    }
  }

  private void end() {
    executor.close();
    stopped.countDown();
    waiters.fail();
  }

  private Purger purger() {
    if (purger == null) {
      purger = new Purger(store, database, executor::millis);
    }
    return purger;
  }

  private void idle() {
    long now = executor.millis();
    if (!isWoken.get() && now - savedAt >= IDLE.toMillis() / 2) {
      round(failure != null || now - checkedAt >= checkInterval.toMillis());
    }
  }

  /** Saves all changes in one transaction; {@code withCheck} adds a check of the database. */
  private void round(boolean withCheck) {
    if (isPaused) {
      return;
    }
    if (isFine) {
      checkDatabase(withCheck);
    }
    pace.await(() -> isClosing);
    isWoken.set(false);
    List<LocalStore.BucketChanges> taken = store.takeChanged();
    pace.begin(writers.getAndSet(0));
    isFine = taken.isEmpty() || save(taken, isFine);
    if (!isFine) {
      wake();
    } else if (!isClosing) {
      purger().run(() -> taken.isEmpty() && !isWoken.get() && !isClosing);
    }
  }

  private void checkDatabase(boolean withCheck) {
    try {
      if (database.takeLost(withCheck)) {
        LOG.error("The store's database has lost committed data; saving the entire store again");
        store.saveAgain();
      }
      if (withCheck) {
        checkedAt = executor.millis();
        recovered();
      }
    } catch (SQLException e) {
      failed(e); // the next write or check retries
    }
  }

  private void failed(Exception error) {
    CommitFailure now = CommitFailure.of(error);
    if (!now.repeats(failure)) {
      LOG.error(
          "Cannot save the store; writes are rejected until the database recovers: {}",
          now.message());
    }
    failure = now;
    waiters.fail();
  }

  private void recovered() {
    if (failure != null) {
      failure = null;
      LOG.info("The store's database accepts writes again");
    }
  }

  private boolean save(List<LocalStore.BucketChanges> taken, boolean isFirstAttempt) {
    List<StoreDatabase.Change> changes = new ArrayList<>(taken.size());
    List<Part> own = new ArrayList<>();
    try {
      taken.forEach(each -> changes.add(change(each, own)));
      database.write(changes);
    } catch (FencedException e) {
      store.notSaved(taken);
      throw e;
    } catch (SQLException | RuntimeException e) {
      store.notSaved(taken);
      // A dead connection has been replaced by now, so callers need not see the failure.
      if (!isFirstAttempt || e instanceof SQLTransientException) {
        failed(e);
        pause();
      }
      return false;
    }
    recovered();
    savedAt = executor.millis();
    together.accept(() -> release(taken, own));
    return true;
  }

  private void release(List<LocalStore.BucketChanges> taken, List<Part> own) {
    CompletableFuture<Void> handover = new CompletableFuture<>();
    handedOver = handover;
    taken.forEach(each -> store.bucket(each.bucket()).saved(each.unsaved()));
    if (!own.isEmpty()) {
      sender.accept(own);
    }
    handover.complete(null);
  }

  /** Encodes a bucket's changes, and adds the deltas to send to {@code own}. */
  private static StoreDatabase.Change change(LocalStore.BucketChanges each, List<Part> own) {
    List<byte[]> deltas = new ArrayList<>(2);
    List<ORMap<String, Variant>> large = new ArrayList<>(0);
    ORMap<String, Variant> mine = each.unsaved().own();
    if (mine != null && StoreDatabase.isLarge(mine)) {
      large.add(mine); // peers get it through anti-entropy
    } else if (mine != null) {
      byte[] bytes = BucketCodec.encode(mine);
      deltas.add(bytes);
      own.add(new Part(each.bucket(), each.unsaved().base(), ByteString.fromArrayUnsafe(bytes)));
    }
    ORMap<String, Variant> other = each.unsaved().other();
    if (other != null && StoreDatabase.isLarge(other)) {
      large.add(other);
    } else if (other != null) {
      deltas.add(BucketCodec.encode(other));
    }
    return new StoreDatabase.Change(each, deltas, large);
  }

  private void pause() {
    isPaused = true;
    executor.later(
        RETRY,
        () -> {
          isPaused = false;
          run(() -> round(false));
        });
  }

  /** Makes one last attempt to save the remaining changes, and stops. */
  public void stop() {
    isClosing = true;
    executor.execute(() -> run(this::lastRound));
    try {
      boolean unused = stopped.await(CLOSE_MILLIS, TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void lastRound() {
    try {
      isPaused = false;
      round(false);
      if (isFine) {
        purger().finish();
      }
    } finally {
      end();
    }
  }

  /** Stops, and closes the database. */
  @Override
  public void close() {
    stop();
    database.close();
  }
}
