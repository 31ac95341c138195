package dev.converge.node.sync;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.edge.protocol.Filter;
import dev.converge.node.config.NodeConfig;
import dev.converge.node.entity.HostedType;
import dev.converge.node.security.access.AccessRules;
import dev.converge.node.security.access.User;
import dev.converge.node.storage.NodeStorage;
import dev.converge.node.sync.GroupReads.Grants;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.EntityUnavailableException;
import dev.converge.pekko.Partition;
import dev.converge.pekko.PartitionUnavailableException;
import dev.converge.pekko.Partitions;
import dev.converge.pekko.partition.PartitionLayout;
import dev.converge.pekko.peer.Keys;
import dev.converge.pekko.threads.Worker;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The groups of users and the entities of groups, from an index in each partition. Without access
 * rules it has no threads and no files. Requests fail with {@link EntityUnavailableException} if a
 * partition that they need is closed, its index is behind, or the node exceeds {@code max-lag}.
 * Thread-safe; nothing blocks.
 */
public final class UserGroups implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(UserGroups.class);
  private static final long PENDING_BYTES = 8 << 20;
  private static final long CACHED_GROUPS = 20_000;

  /** How long a request waits for memberships that its device has seen at another node. */
  private static final long WAIT_NANOS = TimeUnit.SECONDS.toNanos(2);

  private static final long PAUSE_MILLIS = 25;

  /**
   * A user with all groups.
   *
   * @param at positions that cover the events which the groups result from
   */
  record Member(User user, VersionVector at) {}

  private record Cached(long version, Grants grants) {}

  private final AccessRules rules;
  private final PartitionLayout layout;
  private final GroupNews news;
  private final Worker updates;
  private final Worker queries;
  private final Map<Integer, GroupFollower> followers = new ConcurrentHashMap<>();
  private final Cache<String, Cached> cache =
      Caffeine.newBuilder()
          .executor(Runnable::run)
          .maximumWeight(CACHED_GROUPS)
          .<String, Cached>weigher((user, cached) -> 2 + cached.grants().groups().size())
          .build();

  /**
   * Attaches to every partition that is open or opens later.
   *
   * @param executor for short work that follows updates
   * @param ended is given an error that ends one of the threads
   */
  public UserGroups(
      NodeConfig config,
      Partitions partitions,
      Collection<HostedType<?, ?, ?>> hosted,
      AccessRules rules,
      Executor executor,
      CompletableFuture<Throwable> ended) {
    this.rules = rules;
    this.layout = partitions.layout();
    this.news = new GroupNews(executor);
    this.updates = new Worker("group-index", 1, ended);
    this.queries = new Worker("group-queries", 2, ended);
    updates.setRemoveOnCancelPolicy(true);
    updates.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
    NavigableMap<String, EntityType<?, ?, ?>> types = new TreeMap<>();
    for (HostedType<?, ?, ?> type : hosted) {
      if (rules.types().contains(type.type().name())) {
        types.put(type.type().name(), type.type());
      }
    }
    partitions.onOpen(
        partition -> attach(partition, NodeStorage.localDir(config, partition.id()), types));
  }

  private void attach(
      Partition partition, Path folder, NavigableMap<String, EntityType<?, ?, ?>> types) {
    if (!rules.isEnabled()) {
      try {
        GroupFile.delete(folder); // erasures would no longer reach it
      } catch (IOException e) {
        LOG.warn("the unused groups.db in {} cannot be deleted; delete it by hand", folder, e);
      }
      return;
    }
    int number = partition.id().number();
    GroupFollower follower =
        new GroupFollower(
            partition, folder, rules, types, news, updates, PENDING_BYTES / layout.count());
    follower.start();
    followers.put(number, follower);
    partition.onClose(
        () -> {
          followers.remove(number, follower);
          follower.close();
        });
  }

  /** Returns the rules that the index applies. */
  public AccessRules rules() {
    return rules;
  }

  GroupNews news() {
    return news;
  }

  /** Returns a user with the groups of every membership that this node had before the call. */
  public CompletionStage<User> of(User user) {
    return member(user, List.of()).thenApply(Member::user);
  }

  /**
   * Works like {@link #of(User)}, at a node that has what the user's device has seen.
   *
   * @param seen the stamps of the device's access token
   */
  CompletionStage<Member> member(User user, List<Stamp> seen) {
    return CompletableFuture.allOf()
        .thenCompose(now -> await(seen, System.nanoTime() + WAIT_NANOS))
        .thenCompose(present -> grants(user.id()))
        .thenApply(grants -> new Member(user.with(grants.groups()), grants.at()));
  }

  private void requireContact() {
    if (rules.isLagging()) {
      throw new EntityUnavailableException(
          "this node has been out of contact with a majority for longer than"
              + " converge.access.max-lag; use another node",
          null);
    }
  }

  private CompletionStage<Boolean> await(List<Stamp> seen, long deadline) {
    requireContact();
    if (seen.stream().allMatch(this::has)) {
      return completedFuture(true);
    }
    if (System.nanoTime() - deadline >= 0) {
      throw new EntityUnavailableException(
          "this node has not received the user's latest memberships yet; retry, or use another"
              + " node",
          null);
    }
    return new CompletableFuture<Boolean>()
        .completeOnTimeout(true, PAUSE_MILLIS, TimeUnit.MILLISECONDS)
        .thenCompose(later -> await(seen, deadline));
  }

  /** Returns whether rows are here, or will never come because their time is final. */
  private boolean has(Stamp stamp) {
    for (Map.Entry<Integer, VersionVector> rows :
        Logs.byPartition(layout, stamp.rows()).entrySet()) {
      Partition partition = follower(rows.getKey()).partition();
      if (!partition.database().held().covers(partition.replicas().reachable(rows.getValue()))
          && partition.entities().finalTime().millis() <= stamp.time()) {
        partition.replicas().requestFinality();
        return false;
      }
    }
    return true;
  }

  private CompletionStage<Grants> grants(String user) {
    Grants none = new Grants(Set.of(), VersionVector.empty());
    if (rules.grantingTypes().isEmpty()) {
      return completedFuture(none);
    }
    List<GroupFollower> all = IntStream.range(0, layout.count()).mapToObj(this::follower).toList();
    return CompletableFuture.allOf(
            all.stream()
                .map(one -> one.catchUpWithGrants().toCompletableFuture())
                .toArray(CompletableFuture[]::new))
        .thenCompose(
            done -> {
              long version = news.grantsVersion();
              Cached cached = cache.getIfPresent(user);
              return cached != null && cached.version() == version
                  ? completedFuture(cached.grants())
                  : CompletableFuture.supplyAsync(() -> readGrants(user, all, version), queries);
            });
  }

  private Grants readGrants(String user, List<GroupFollower> all, long version) {
    Set<String> groups = new HashSet<>();
    VersionVector at = VersionVector.empty();
    for (GroupFollower follower : all) {
      Grants some = follower.read(reads -> reads.grants(user));
      groups.addAll(some.groups());
      at = at.merge(some.at());
    }
    Grants grants = new Grants(Set.copyOf(groups), at);
    cache.put(user, new Cached(version, grants));
    return grants;
  }

  /**
   * Lists the ids of a type that are in any of these groups, sorted. It includes every change that
   * this node had before the call. A state may have changed since, so check its readers.
   *
   * @param after only ids after this one; empty for all
   */
  public CompletionStage<List<String>> ids(
      Set<String> groups, String type, String prefix, String after, int limit) {
    if (limit <= 0) {
      return completedFuture(List.of());
    }
    Wanted want = Wanted.of(List.of(Filter.all(type, prefix)));
    String start = Keys.key(type, after);
    CompletionStage<Listing> all = completedFuture(Listing.EMPTY);
    for (int number : layout.partitionsOf(prefix)) {
      all =
          all.thenCombine(
              catchUp(number)
                  .thenCompose(upTo -> read(number, in -> in.all(groups, want, start, limit))),
              Listing::and);
    }
    return all.thenApply(found -> found.keys().stream().limit(limit).map(Keys::idOf).toList());
  }

  /** Works like {@link GroupFollower#catchUp}. */
  CompletionStage<VersionVector> catchUp(int partition) {
    return in(partition, GroupFollower::catchUp);
  }

  /** Queries the index of a partition as it is. */
  <T> CompletionStage<T> read(int partition, GroupFile.Query<T> query) {
    return in(partition, one -> CompletableFuture.supplyAsync(() -> one.read(query), queries));
  }

  private <T> CompletionStage<T> in(
      int partition, Function<GroupFollower, CompletionStage<T>> request) {
    return CompletableFuture.allOf().thenCompose(now -> request.apply(follower(partition)));
  }

  private GroupFollower follower(int partition) {
    GroupFollower follower = followers.get(partition);
    if (follower == null) {
      throw new PartitionUnavailableException(partition, "it is not open on this node");
    }
    return follower;
  }

  @Override
  public void close() {
    followers.values().forEach(GroupFollower::close);
    followers.clear();
    updates.shutdown();
    queries.shutdown();
  }
}
