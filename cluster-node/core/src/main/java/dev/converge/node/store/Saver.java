package dev.converge.node.store;

import dev.converge.crdt.ORMap;
import dev.converge.crdt.Variant;
import dev.converge.node.store.disk.SaveWaiters;
import dev.converge.node.store.sync.StoreMessage.Part;
import dev.converge.pekko.journal.CommitFailure;
import dev.converge.pekko.journal.CommitPace;
import dev.converge.pekko.journal.FencedException;
import dev.converge.pekko.threads.Daemon;
import java.sql.SQLException;
import java.sql.SQLTransientException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The thread that saves what changes in a store: all that has come during one transaction goes into
 * the next. What cannot be saved stays in memory, is tried again, and leaves the node only then.
 */
final class Saver implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Saver.class);
  private static final long RETRY_MILLIS = 1_000;
  private static final long CLOSE_MILLIS = 10_000;

  /** The interval at which an idle saver checks that the database still has the saved data. */
  private static final long LOOK_MILLIS = 1_000;

  private final LocalStore store;
  private final StoreDatabase database;
  private final Consumer<List<Part>> tell;
  private final Thread thread;
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition woken = lock.newCondition();
  private final CountDownLatch closing = new CountDownLatch(1);
  private final CompletableFuture<Throwable> ended = new CompletableFuture<>();
  private final CommitPace pace = new CommitPace();
  private final SaveWaiters waiters = new SaveWaiters();
  private volatile @Nullable CommitFailure failure;
  private volatile boolean isWoken;
  private volatile boolean isClosing;

  /**
   * Starts.
   *
   * @param name of the node
   * @param tell is told of writes of this node when they are saved
   */
  public Saver(LocalStore store, StoreDatabase database, String name, Consumer<List<Part>> tell) {
    this.store = store;
    this.database = database;
    this.tell = tell;
    this.thread = Daemon.thread("converge-store-saver-" + name, this::run);
    thread.start();
  }

  /** Signals that there is something to save. Cheap if already signalled. */
  public void wake() {
    if (!isWoken) {
      lock.lock();
      try {
        isWoken = true;
        woken.signal();
      } finally {
        lock.unlock();
      }
    }
  }

  /**
   * Completes when nothing is saved any more: by an {@link Error}, or a {@link FencedException} if
   * another process has the database now.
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
    return waiters.watch(saved);
  }

  private void run() {
    try {
      saveAll();
    } catch (FencedException | Error e) {
      ended.complete(e);
    }
  }

  private void saveAll() {
    Purger purger = new Purger(store, database, () -> System.nanoTime() / 1_000_000);
    boolean isFine = true;
    while (true) {
      boolean isLast = isClosing;
      if (isFine) {
        boolean isIdle = !await();
        isFine = look(isIdle);
      }
      pace.await(() -> isClosing);
      isWoken = false;
      List<LocalStore.Taken> taken = store.takeChanged();
      pace.begin(taken.size());
      isFine = taken.isEmpty() ? isFine : save(taken, isFine);
      if (isLast) {
        if (isFine) {
          purger.finish();
        }
        return;
      }
      if (isFine) {
        purger.run(() -> taken.isEmpty() && !isWoken && !isClosing);
      }
    }
  }

  /** Waits for something to save; returns false if it is time to check the database instead. */
  private boolean await() {
    lock.lock();
    try {
      long left = TimeUnit.MILLISECONDS.toNanos(LOOK_MILLIS);
      while (!isWoken && !isClosing && left > 0) {
        left = woken.awaitNanos(left);
      }
      return left > 0;
    } catch (InterruptedException e) {
      isClosing = true;
      return true;
    } finally {
      lock.unlock();
    }
  }

  private boolean look(boolean isIdle) {
    try {
      if (database.takeLost(isIdle)) {
        LOG.error("The store's database has lost committed data; saving the entire store again");
        store.saveAgain();
      }
      if (isIdle) {
        recovered();
      }
      return true;
    } catch (SQLException e) {
      failed(e);
      return true; // the next write or look tries again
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

  private boolean save(List<LocalStore.Taken> taken, boolean isFirstAttempt) {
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
      // A dead connection has been replaced by now, so callers need not hear of it.
      if (!isFirstAttempt || e instanceof SQLTransientException) {
        failed(e);
        pause();
      }
      return false;
    }
    recovered();
    taken.forEach(each -> store.bucket(each.bucket()).saved(each.unsaved()));
    if (!own.isEmpty()) {
      tell.accept(own);
    }
    return true;
  }

  /**
   * @param own gets what others are to be told
   */
  private static StoreDatabase.Change change(LocalStore.Taken each, List<Part> own) {
    List<byte[]> deltas = new ArrayList<>(2);
    List<ORMap<String, Variant>> large = new ArrayList<>(0);
    ORMap<String, Variant> mine = each.unsaved().own();
    if (mine != null && StoreDatabase.isLarge(mine)) {
      large.add(mine); // others find it by comparison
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
    try {
      boolean unused = closing.await(RETRY_MILLIS, TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      isClosing = true;
    }
  }

  /** Saves what is left, once, and ends. */
  public void stop() {
    closing.countDown();
    lock.lock();
    try {
      isClosing = true;
      woken.signalAll();
    } finally {
      lock.unlock();
    }
    try {
      thread.join(CLOSE_MILLIS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Stops, and closes the database. */
  @Override
  public void close() {
    stop();
    database.close();
  }
}
