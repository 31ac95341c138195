package dev.converge.node.files;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.converge.entity.internal.types.Keys;
import dev.converge.node.config.internal.FileSettings;
import dev.converge.node.entity.HostedType;
import dev.converge.node.files.FileException.Reason;
import dev.converge.pekko.EntityKey;
import dev.converge.replica.Partitions;
import dev.converge.replica.PeerQuestions;
import dev.converge.replica.logging.Loggers;
import dev.converge.replica.threads.Daemon;
import dev.converge.replica.threads.Failures;
import dev.converge.replica.threads.ThreadScheduler;
import dev.converge.replica.wire.LogEntry;
import dev.converge.replica.wire.LogRow;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;

/**
 * The files of a node. On a worker, uploads and downloads must run at the host of their entity.
 * Thread-safe; only {@link #start} and {@link #close} block.
 */
public final class FileService implements AutoCloseable {
  private static final Logger LOG = Loggers.of(FileService.class);

  /** How long a download waits for the copy from a peer, which continues afterwards. */
  private static final Duration FETCH_WAIT = Duration.ofSeconds(20);

  private final FileStatistics statistics = new FileStatistics();
  private final ExecutorService disk = Daemon.pool("files", 4);
  private final ExecutorService transfers = Daemon.pool("files-transfer", 4);
  private final ExecutorService offers = Daemon.pool("files-offer", 2);
  private final ThreadScheduler timer =
      new ThreadScheduler("files-upkeep", 2, new CompletableFuture<>());
  private final FileSettings settings;
  private final FilePlacement placement;
  private final FileStore store;
  private final WorkDirectory work;
  private final EntityCatalog catalog;
  private final LocalFiles local;
  private final PeerFiles peers;
  private final Replicator replicator;

  /**
   * The state of an upload.
   *
   * @param offset the number of bytes that this node has
   * @param isSafe whether a majority of the nodes has the whole file
   */
  public record Progress(long offset, boolean isSafe) {}

  /**
   * Starts the service if files are enabled.
   *
   * @param members the names of the cluster's nodes
   * @throws UncheckedIOException if the directory cannot be created
   */
  public static Optional<FileService> start(
      FileSettings settings,
      FilePlacement placement,
      Path dataDir,
      String node,
      List<HostedType<?, ?, ?>> hosted,
      Partitions partitions,
      PeerQuestions questions,
      Supplier<Set<String>> members,
      LongSupplier wallMillis) {
    if (!settings.isEnabled()) {
      return Optional.empty();
    }
    FileDirectories places = placement.prepare(settings, dataDir);
    FileService service =
        new FileService(settings, placement, places, hosted, partitions, questions, node, members);
    service.begin(places.former(), partitions, questions, wallMillis);
    return Optional.of(service);
  }

  private FileService(
      FileSettings settings,
      FilePlacement placement,
      FileDirectories places,
      List<HostedType<?, ?, ?>> hosted,
      Partitions partitions,
      PeerQuestions questions,
      String node,
      Supplier<Set<String>> members) {
    this.settings = settings;
    this.placement = placement;
    this.store = new DirectoryStore(places.files());
    this.work = new WorkDirectory(places.work());
    this.catalog = new EntityCatalog(hosted, partitions);
    this.peers = new PeerFiles(questions);
    this.local = new LocalFiles(settings, store, work, catalog, statistics);
    this.replicator =
        new Replicator(
            node, members, peers, local, catalog, statistics, transfers, offers, timer::nanoTime);
  }

  private void begin(
      List<DirectoryStore> former,
      Partitions partitions,
      PeerQuestions questions,
      LongSupplier wallMillis) {
    Duration keep = settings.keepUnused();
    Collector collector = new Collector(store, work, local, catalog, statistics, keep, wallMillis);
    Supplier<Custody> custody = placement::custody;
    Upkeep upkeep =
        new Upkeep(store, former, custody, work, local, collector, statistics, keep, wallMillis);
    CatchUp catchUp = new CatchUp(store, custody, catalog, peers, replicator);
    partitions.onOpen(partition ->
        partition.database().addRowListener(rows -> committed(rows, collector, upkeep)));
    peers.serve(
        store, disk, placement.start(questions, this::isErased, replicator::offered, statistics));
    timer.repeat(Duration.ZERO, Duration.ofSeconds(1), upkeep::run);
    timer.repeat(Duration.ZERO, Duration.ofSeconds(1), () -> catchUp.run(timer));
  }

  private void committed(List<LogRow> rows, Collector collector, Upkeep upkeep) {
    for (LogRow row : rows) {
      if (row.entry() instanceof LogEntry.Event event) {
        EntityKey entity = new EntityKey(Keys.typeOf(event.key()), Keys.idOf(event.key()));
        collector.committed(entity, event.encoded());
        if (catalog.isHosted(entity.type())) {
          upkeep.changed(entity);
        }
      }
    }
  }

  public FileSettings settings() {
    return settings;
  }

  public FileStore store() {
    return store;
  }

  /** Returns the files of the reachable peers. */
  public RemoteFiles remote() {
    return placement.remote(peers, this::isErased);
  }

  private boolean isErased(EntityKey entity) {
    return catalog.isHosted(entity.type()) && catalog.isErased(entity);
  }

  public FileStatistics statistics() {
    return statistics;
  }

  /**
   * Returns a file's size if the state or an open conflict of its entity references it.
   *
   * @param includesDeleted whether the fields of a deleted document count
   */
  public CompletionStage<Optional<Long>> referencedSize(
      HostedType<?, ?, ?> type, FileKey key, boolean includesDeleted) {
    return catalog.size(type, key, includesDeleted, disk);
  }

  /** Returns whether a file is referenced, and a recent event of this author references it. */
  public CompletionStage<Boolean> isAttachedBy(
      HostedType<?, ?, ?> type, FileKey key, String author) {
    return referencedSize(type, key, true)
        .thenCompose(size ->
            size.isEmpty()
                ? completedFuture(false)
                : catalog.isAttachedBy(type, key, author, disk));
  }

  /**
   * Appends to a caller's upload of a referenced file; without bytes, only reports its progress.
   *
   * @return fails with a {@link FileException} if the bytes are rejected
   */
  public CompletionStage<Progress> upload(
      FileKey key, long size, String caller, long offset, byte[] bytes) {
    CompletionStage<Long> received =
        onDisk(key, () -> local.upload(key, size, sender(caller), offset, bytes));
    return received.thenCompose(end -> progress(key, size, end));
  }

  private CompletionStage<Progress> progress(FileKey key, long size, long end) {
    if (end < size) {
      return completedFuture(new Progress(end, false));
    }
    return replicator.offer(key).thenApply(isSafe -> new Progress(end, isSafe));
  }

  /**
   * Ensures that this node has a referenced file, by copying it from a peer if necessary.
   *
   * @return its stored size. Fails with a {@link FileException} if it cannot be served
   */
  public CompletionStage<Long> obtain(FileKey key, long size, String caller) {
    CompletionStage<Long> stored = onDisk(key, () -> store.size(key).orElse(-1));
    return stored.thenCompose(actual -> {
      if (actual >= 0) {
        return completedFuture(actual);
      }
      return fetch(key, size).thenCompose(_ -> require(key, caller));
    });
  }

  private CompletionStage<Boolean> fetch(FileKey key, long size) {
    return replicator
        .fetch(key, size)
        .orTimeout(FETCH_WAIT.toMillis(), TimeUnit.MILLISECONDS)
        .exceptionallyCompose(error ->
            CompletableFuture.failedFuture(
                Failures.cause(error) instanceof TimeoutException
                    ? new FileException(
                        Reason.UNAVAILABLE,
                        key + " is still being copied to this node; retry later")
                    : error));
  }

  private CompletionStage<Long> require(FileKey key, String caller) {
    return onDisk(
        key,
        () ->
            store
                .size(key)
                .orElseThrow(() ->
                    new FileException(
                        Reason.MISSING,
                        key + " is not uploaded yet; retry once its author has synced",
                        work.offset(key, sender(caller)))));
  }

  private static String sender(String caller) {
    return "caller:" + caller;
  }

  private CompletionStage<Long> onDisk(FileKey key, LocalFiles.Change<Long> task) {
    return CompletableFuture.supplyAsync(
        () -> {
          try {
            return task.run();
          } catch (IOException e) {
            LOG.warn("Cannot access {}: {}", key, e.toString());
            throw new FileException(
                Reason.UNAVAILABLE,
                "this node cannot access " + key + "; see its log, or use another node");
          }
        },
        disk);
  }

  /** Stops all transfers, which resume after the next start. */
  @Override
  public void close() {
    List<ExecutorService> executors = List.of(timer, offers, transfers, disk);
    executors.forEach(ExecutorService::shutdownNow);
    try {
      for (ExecutorService executor : executors) {
        if (!executor.awaitTermination(2, TimeUnit.SECONDS)) {
          LOG.debug("A file task is still running after the stop");
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
