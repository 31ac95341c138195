package dev.converge.node.access;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.node.access.GroupReads.Grants;
import dev.converge.node.changes.TimedPositions;
import dev.converge.node.changes.remote.CoalescedCall;
import dev.converge.node.changes.remote.SyncServices;
import dev.converge.node.index.internal.SortedCandidates;
import dev.converge.replica.remote.Empty;
import dev.converge.replica.remote.Region;
import dev.converge.replica.remote.Subscription;
import dev.converge.replica.threads.Scheduler;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;

/**
 * The groups of a region, as one worker sees them. Before it uses cached grants, it asks every
 * partition whether any have changed, so a removal holds at once on all workers. Concurrent
 * requests share those calls. Thread-safe; nothing blocks.
 */
final class RegionGroups implements GroupIndex {
  private static final long CACHED_GROUPS = 50_000;

  /** A user's grants in each partition, and the versions that they are not older than. */
  private record Cached(List<Long> versions, List<Grants> parts, Grants all) {}

  private final Region region;
  private final GroupNotifier notifier;
  private final List<Followed> partitions;
  private final Cache<String, Cached> cache =
      Caffeine.newBuilder()
          .executor(Runnable::run)
          .maximumWeight(CACHED_GROUPS)
          .<String, Cached>weigher(
              (_, cached) -> 2 + 2 * cached.parts().size() + 2 * cached.all().groups().size())
          .build();

  RegionGroups(Region region, int partitionCount, Executor executor) {
    this.region = region;
    this.notifier = new GroupNotifier(executor);
    this.partitions =
        IntStream.range(0, partitionCount).mapToObj(it -> new Followed(it, executor)).toList();
  }

  /** What this worker knows of one partition's index. */
  private final class Followed {
    private final int number;
    private final CoalescedCall<Long> version;
    private final Subscription subscription;
    private final AtomicLong index = new AtomicLong();
    private volatile GroupLog.Token token = GroupLog.Token.NONE;
    private volatile VersionVector held = VersionVector.empty();

    Followed(int number, Executor executor) {
      this.number = number;
      this.version = new CoalescedCall<>(this::fetchVersion, executor);
      this.subscription =
          new Subscription(this::poll, SyncServices.POLLING, Scheduler.on(executor));
    }

    private CompletionStage<Long> fetchVersion() {
      return GroupServices.VERSION
          .call(region, number, Empty.VALUE)
          .thenApply(present -> {
            held = present.held();
            return present.grants();
          });
    }

    private CompletionStage<?> poll() {
      return GroupServices.CHANGES
          .call(region, number, token)
          .thenAccept(page -> {
            token = page.token();
            noteIndex(token.index());
            GroupChanges changes = page.changes();
            if (changes == null) {
              notifier.allChanged();
            } else {
              notifier.changed(changes);
              notifier.signal(changes.groups());
            }
          });
    }

    /** A new index lacks the earlier departures, so sessions have to compare sums. */
    void noteIndex(long present) {
      long before = index.getAndSet(present);
      if (before != 0 && before != present) {
        notifier.reopened();
      }
    }
  }

  @Override
  public GroupNotifier notifier() {
    return notifier;
  }

  @Override
  public void follow() {
    partitions.forEach(partition -> partition.subscription.start());
  }

  @Override
  public CompletionStage<VersionVector> catchUp(int partition) {
    return GroupServices.CATCH_UP
        .call(region, partition, Empty.VALUE)
        .thenApply(reached -> {
          partitions.get(partition).noteIndex(reached.index());
          return reached.upTo();
        });
  }

  @Override
  public CompletionStage<Boolean> has(int partition, TimedPositions stamp) {
    return partitions.get(partition).held.covers(stamp.rows())
        ? CompletableFuture.completedFuture(true)
        : GroupServices.HAS.call(region, partition, stamp);
  }

  @Override
  public CompletionStage<Grants> grants(String user) {
    return all(partitions.stream().map(partition -> partition.version.next()).toList())
        .thenCompose(versions -> grants(user, versions));
  }

  private CompletionStage<Grants> grants(String user, List<Long> versions) {
    Cached cached = cache.getIfPresent(user);
    if (cached != null && cached.versions().equals(versions)) {
      return CompletableFuture.completedFuture(cached.all());
    }
    List<CompletionStage<Grants>> parts = new ArrayList<>();
    for (int number = 0; number < versions.size(); number++) {
      parts.add(
          cached != null && cached.versions().get(number).equals(versions.get(number))
              ? CompletableFuture.completedFuture(cached.parts().get(number))
              : read(number, new GroupQuery.OfUser(user)));
    }
    return all(parts)
        .thenApply(found -> {
          Grants union = Grants.union(found);
          cache.put(user, new Cached(versions, found, union));
          return union;
        });
  }

  private static <T> CompletionStage<List<T>> all(List<CompletionStage<T>> stages) {
    List<CompletableFuture<T>> each =
        stages.stream().map(CompletionStage::toCompletableFuture).toList();
    return CompletableFuture.allOf(each.toArray(CompletableFuture[]::new))
        .thenApply(_ -> each.stream().map(CompletableFuture::join).toList());
  }

  @Override
  @SuppressWarnings("unchecked") // the response is read in the format of the query's result
  public <T> CompletionStage<T> read(int partition, GroupQuery<T> query) {
    return (CompletionStage<T>) GroupServices.QUERY.call(region, partition, query);
  }

  @Override
  public CompletionStage<Optional<SortedCandidates>> sorted(int partition, SortedQuery query) {
    return GroupServices.SORTED.call(region, partition, query);
  }

  @Override
  public void close() {
    partitions.forEach(partition -> partition.subscription.close());
  }
}
