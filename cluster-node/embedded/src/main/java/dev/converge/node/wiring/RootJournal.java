package dev.converge.node.wiring;

import dev.converge.node.ConvergeNode;
import dev.converge.node.storage.NodeStorage;
import dev.converge.replica.journal.FencedException;
import dev.converge.replica.journal.JournalBinding;
import dev.converge.replica.journal.JournalDatabase;
import dev.converge.replica.journal.JournalException;
import dev.converge.replica.journal.JournalGroup;
import dev.converge.replica.logging.Loggers;
import dev.converge.replica.threads.ThreadScheduler;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The journal of the application's own persistent actors on a node with several partitions, any of
 * which can close. It is opened on first use, because few nodes need it. Thread-safe.
 */
final class RootJournal implements AutoCloseable {
  private static final Logger LOG = Loggers.of(ConvergeNode.class);
  private static final Duration RETRY = Duration.ofSeconds(5);

  private final NodeSetup setup;
  private final JournalGroup group;
  private final CompletableFuture<Void> over;
  private final CompletableFuture<Throwable> ended;
  private final ThreadScheduler worker;
  private @Nullable JournalDatabase database;

  /**
   * Creates the journal, closed.
   *
   * @param over is completed if the database loses commits, which the actors' state then contains
   */
  RootJournal(
      NodeSetup setup,
      JournalGroup group,
      CompletableFuture<Void> over,
      CompletableFuture<Throwable> ended) {
    this.setup = setup;
    this.group = group;
    this.over = over;
    this.ended = ended;
    this.worker = new ThreadScheduler("converge-root-journal", 1, ended);
  }

  void serve(JournalBinding binding) {
    binding.requested().thenRun(() -> worker.repeat(Duration.ZERO, RETRY, () -> open(binding)));
  }

  private synchronized void open(JournalBinding binding) {
    if (worker.isShutdown()) {
      return;
    }
    try {
      JournalDatabase opened = NodeStorage.openRoot(setup.config(), group);
      database = opened;
      opened.ended().thenAccept(ended::complete);
      opened.wentBack().thenAccept(over::complete);
      binding.bind(opened);
      worker.shutdown();
    } catch (FencedException e) {
      worker.shutdown();
      ended.complete(e);
    } catch (JournalException e) {
      LOG.error("persistent actors are waiting for their journal: {}", e.getMessage());
    }
  }

  @Override
  public synchronized void close() {
    worker.shutdown();
    if (database != null) {
      database.close();
    }
  }
}
