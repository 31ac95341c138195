package dev.converge.node.sync;

import dev.converge.node.config.NodeConfig;
import dev.converge.node.entity.HostedType;
import dev.converge.node.index.IndexHandover;
import dev.converge.node.security.access.AccessRules;
import dev.converge.node.storage.NodeStorage;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.Partition;
import dev.converge.pekko.PartitionUnavailableException;
import dev.converge.pekko.threads.ThreadScheduler;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The indexes of groups in the partitions that are open here, and their threads. Thread-safe. */
final class GroupFollowers implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(UserGroups.class);
  private static final long PENDING_BYTES = 8 << 20;

  private final NodeConfig config;
  private final AccessRules rules;
  private final Optional<Path> sharedDir;
  private final NavigableMap<String, EntityType<?, ?, ?>> types = new TreeMap<>();
  private final ThreadScheduler updates;
  private final ThreadScheduler queries;
  private final Map<Integer, GroupFollower> followers = new ConcurrentHashMap<>();

  /**
   * Creates the threads' pools.
   *
   * @param sharedDir present on a worker, which passes each file on to the next host
   */
  GroupFollowers(
      NodeConfig config,
      Collection<HostedType<?, ?, ?>> hosted,
      AccessRules rules,
      Optional<Path> sharedDir,
      CompletableFuture<Throwable> ended) {
    this.config = config;
    this.rules = rules;
    this.sharedDir = sharedDir;
    this.updates = new ThreadScheduler("group-index", 1, ended);
    this.queries = new ThreadScheduler("group-queries", 2, ended);
    updates.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
    for (HostedType<?, ?, ?> type : hosted) {
      if (rules.types().contains(type.type().name())) {
        types.put(type.type().name(), type.type());
      }
    }
  }

  /** Indexes a partition until it closes, and reports its changes to {@code news}. */
  void attach(Partition partition, GroupNews news) {
    Path folder = NodeStorage.localDir(config, partition.id());
    int number = partition.id().number();
    Optional<IndexHandover> handover =
        sharedDir.map(shared -> new IndexHandover(shared, GroupFile.NAME, number, folder));
    if (!rules.isEnabled()) {
      discard(folder); // erasures would no longer reach it
      handover.ifPresent(IndexHandover::discard);
      return;
    }
    handover.ifPresent(it -> take(it, folder));
    long pendingBytes = PENDING_BYTES / partition.id().count();
    GroupFollower follower =
        new GroupFollower(partition, folder, rules, types, news, updates, pendingBytes);
    follower.start();
    followers.put(number, follower);
    partition.onClose(
        () -> {
          followers.remove(number, follower);
          follower.close();
          handover.ifPresent(it -> it.leave(partition.database()::isConfirmed));
        });
  }

  /** No log records the repairs at another host, so a file from before could grant too much. */
  private static void take(IndexHandover handover, Path folder) {
    try {
      Files.createDirectories(folder);
      handover.take();
    } catch (IOException e) {
      throw new UncheckedIOException(
          "the outdated groups.db in " + folder + " cannot be deleted; delete it by hand", e);
    }
  }

  private static void discard(Path folder) {
    try {
      GroupFile.delete(folder);
    } catch (IOException e) {
      LOG.warn("the unused groups.db in {} cannot be deleted; delete it by hand", folder, e);
    }
  }

  /** Returns the index of a partition, or throws if that is closed. */
  GroupFollower of(int partition) {
    GroupFollower follower = followers.get(partition);
    if (follower == null) {
      throw unavailable(partition);
    }
    return follower;
  }

  static PartitionUnavailableException unavailable(int partition) {
    return new PartitionUnavailableException(partition, "it is not open on this node");
  }

  /** Returns whether rows are in a partition, or will never come because their time is final. */
  boolean has(int number, Stamp stamp) {
    Partition partition = of(number).partition();
    if (partition.database().held().covers(partition.replicas().reachable(stamp.rows()))
        || partition.entities().finalTime().millis() > stamp.time()) {
      return true;
    }
    partition.replicas().requestFinality();
    return false;
  }

  <T> CompletionStage<T> read(int partition, GroupFile.Query<T> query) {
    return CompletableFuture.allOf()
        .thenApply(now -> of(partition))
        .thenApplyAsync(follower -> follower.read(query), queries);
  }

  /** Returns the executor for {@link GroupFollower#read}. */
  Executor queries() {
    return queries;
  }

  @Override
  public void close() {
    followers.values().forEach(GroupFollower::close);
    followers.clear();
    updates.shutdown();
    queries.shutdown();
  }
}
