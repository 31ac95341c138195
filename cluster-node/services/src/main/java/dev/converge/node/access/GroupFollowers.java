package dev.converge.node.access;

import dev.converge.entity.internal.types.Keys;
import dev.converge.node.changes.TimedPositions;
import dev.converge.node.config.NodeConfig;
import dev.converge.node.derived.DerivedFile;
import dev.converge.node.derived.IndexHandover;
import dev.converge.node.derived.JournalFollower.Setup;
import dev.converge.node.entity.HostedType;
import dev.converge.node.index.internal.IndexDefinition;
import dev.converge.node.security.access.AccessRules;
import dev.converge.node.storage.NodeStorage;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.EntityUnavailableException;
import dev.converge.pekko.PartitionUnavailableException;
import dev.converge.replica.Partition;
import dev.converge.replica.threads.ThreadScheduler;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** The indexes of groups in the partitions that are open here, and their threads. Thread-safe. */
final class GroupFollowers implements AutoCloseable {
  private static final long PENDING_BYTES = 8 << 20;

  /** Callers retry after this, so that the requests of a large team do not pile up. */
  private static final Duration REWRITE_WAIT = Duration.ofSeconds(1);

  private static final long REWRITE_PAUSE_MILLIS = 50;

  private final NodeConfig config;
  private final AccessRules rules;
  private final Optional<Path> sharedDir;
  private final NavigableMap<String, EntityType<?, ?, ?>> types = new TreeMap<>();
  private final Map<String, IndexDefinition> indexes = new HashMap<>();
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
      List<IndexDefinition> definitions,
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
    for (IndexDefinition index : definitions) {
      if (index.isSorted() && types.containsKey(index.type().name())) {
        indexes.put(index.id(), index);
      }
    }
  }

  /** Indexes a partition until it closes, and reports its changes to {@code notifier}. */
  void attach(Partition partition, GroupNotifier notifier) {
    DerivedFile file = GroupFile.in(NodeStorage.localDir(config, partition.id()));
    int number = partition.id().number();
    Optional<IndexHandover> handover =
        sharedDir.map(shared -> new IndexHandover(shared, number, file));
    if (!rules.isEnabled()) {
      file.deleteUnused();
      handover.ifPresent(IndexHandover::discard);
      return;
    }
    long pendingBytes = PENDING_BYTES / partition.id().count();
    Setup setup = new Setup(partition, file, handover, updates, pendingBytes);
    GroupFollower follower = new GroupFollower(setup, rules, types, indexes, notifier);
    try {
      follower.takeOver(); // on the thread of the updates, the copy would delay other partitions
    } catch (IOException e) {
      throw new UncheckedIOException(
          "the outdated groups.db in " + file.directory() + " cannot be deleted; delete it by hand",
          e);
    }
    follower.start();
    followers.put(number, follower);
    partition.onClose(() -> {
      followers.remove(number, follower);
      follower.close();
    });
  }

  /** Returns the index of a partition, or throws if that is closed. */
  GroupFollower of(int partition) {
    GroupFollower follower = followers.get(partition);
    if (follower == null) {
      throw unavailable(partition);
    }
    return follower;
  }

  /** See {@link UserGroups#routed}. */
  CompletableFuture<?> routed() {
    return CompletableFuture.allOf(
        followers.values().stream()
            .map(GroupFollower::routed)
            .toArray(CompletableFuture<?>[]::new));
  }

  static PartitionUnavailableException unavailable(int partition) {
    return new PartitionUnavailableException(partition, "it is not open on this node");
  }

  /** Returns whether rows are in a partition, or will never come because their time is final. */
  boolean has(int number, TimedPositions stamp) {
    Partition partition = of(number).partition();
    if (partition.database().held().covers(partition.replicas().reachable(stamp.rows()))
        || partition.entities().finalTime().millis() > stamp.time()) {
      return true;
    }
    partition.replicas().requestFinality();
    return false;
  }

  /** Queries an index, once no descendants are being rewritten in the query's groups. */
  <T> CompletionStage<T> read(int partition, GroupFile.Query<T> query) {
    return read(partition, query, System.nanoTime() + REWRITE_WAIT.toNanos());
  }

  private <T> CompletionStage<T> read(int partition, GroupFile.Query<T> query, long deadline) {
    Set<String> groups = isOfTopTypes(query) ? Set.of() : query.groups();
    GroupFile.Query<Optional<T>> ifComplete =
        reads ->
            reads.links().isRewriting(groups) ? Optional.empty() : Optional.of(query.run(reads));
    return CompletableFuture.allOf()
        .thenApply(_ -> of(partition))
        .thenApplyAsync(follower -> follower.read(ifComplete), queries)
        .thenCompose(result -> {
          if (result.isPresent()) {
            return CompletableFuture.completedFuture(result.get());
          }
          if (System.nanoTime() - deadline >= 0) {
            throw new EntityUnavailableException(
                "this node is still indexing the descendants of a parent whose readers have"
                    + " changed; retry",
                null);
          }
          return new CompletableFuture<Boolean>()
              .completeOnTimeout(true, REWRITE_PAUSE_MILLIS, TimeUnit.MILLISECONDS)
              .thenCompose(_ -> read(partition, query, deadline));
        });
  }

  /** A list of a type without parents is complete during any rewrite. */
  private boolean isOfTopTypes(GroupFile.Query<?> query) {
    if (query instanceof SortedQuery sorted) {
      return rules.parent(sorted.type()).isEmpty();
    }
    return query instanceof GroupQuery.All all
        && Stream.concat(all.want().keys().stream(), all.want().prefixes().stream())
            .allMatch(key -> rules.parent(Keys.typeOf(key)).isEmpty());
  }

  /** Returns the executor for {@link GroupFollower#read}. */
  Executor queries() {
    return queries;
  }

  @Override
  public void close() {
    // A repair may still follow, so only the closing partition passes its file on.
    followers.values().forEach(GroupFollower::stop);
    followers.clear();
    updates.shutdown();
    queries.shutdown();
  }
}
