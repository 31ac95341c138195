package dev.converge.node.access;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.node.access.GroupReads.Grants;
import dev.converge.node.changes.TimedPositions;
import dev.converge.node.index.internal.SortedCandidates;
import dev.converge.replica.Partitions;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;

/** The groups of a node that hosts all its partitions. Thread-safe; nothing blocks. */
final class LocalGroups implements GroupIndex {
  private static final long CACHED_GROUPS = 20_000;

  private record Cached(long version, Grants grants) {}

  private final GroupFollowers followers;
  private final int partitionCount;
  private final GroupNotifier notifier;
  private final Cache<String, Cached> cache =
      Caffeine.newBuilder()
          .executor(Runnable::run)
          .maximumWeight(CACHED_GROUPS)
          .<String, Cached>weigher((_, cached) -> 2 + cached.grants().groups().size())
          .build();

  LocalGroups(Partitions partitions, GroupFollowers followers, Executor executor) {
    this.followers = followers;
    this.partitionCount = partitions.layout().count();
    this.notifier = new GroupNotifier(executor, partitionCount);
    partitions.onOpen(partition -> followers.attach(partition, notifier));
  }

  @Override
  public GroupNotifier notifier() {
    return notifier;
  }

  @Override
  public CompletionStage<VersionVector> catchUp(int partition) {
    return CompletableFuture.allOf().thenCompose(_ -> followers.of(partition).catchUp());
  }

  @Override
  public CompletionStage<Boolean> has(int partition, TimedPositions stamp) {
    return CompletableFuture.completedFuture(followers.has(partition, stamp));
  }

  @Override
  public CompletionStage<Grants> grants(String user) {
    List<GroupFollower> all = new ArrayList<>(partitionCount);
    CompletableFuture<?>[] caughtUp = new CompletableFuture<?>[partitionCount];
    for (int i = 0; i < partitionCount; i++) {
      all.add(followers.of(i));
      caughtUp[i] = all.get(i).catchUpWithGrants().toCompletableFuture();
    }
    return CompletableFuture.allOf(caughtUp)
        .thenCompose(_ -> {
          long version = notifier.grantsVersion();
          Cached cached = cache.getIfPresent(user);
          return cached != null && cached.version() == version
              ? CompletableFuture.completedFuture(cached.grants())
              : CompletableFuture.supplyAsync(
                  () -> readGrants(user, all, version), followers.queries());
        });
  }

  private Grants readGrants(String user, List<GroupFollower> all, long version) {
    Grants grants =
        Grants.union(all.stream().map(one -> one.read(new GroupQuery.OfUser(user))).toList());
    cache.put(user, new Cached(version, grants));
    return grants;
  }

  @Override
  public <T> CompletionStage<T> read(int partition, GroupQuery<T> query) {
    return followers.read(partition, query);
  }

  @Override
  public CompletionStage<Optional<SortedCandidates>> sorted(int partition, SortedQuery query) {
    return followers.read(partition, query);
  }
}
