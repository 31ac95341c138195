package dev.converge.sharding;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.Address;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.cluster.sharding.ShardCoordinator;
import org.apache.pekko.cluster.sharding.ShardCoordinator.ActorSystemDependentAllocationStrategy;
import org.apache.pekko.cluster.sharding.ShardCoordinator.ShardAllocationStrategy;
import org.apache.pekko.util.Version;
import scala.collection.immutable.IndexedSeq;
import scala.concurrent.Future;
import scala.jdk.javaapi.CollectionConverters;

/**
 * Pekko's least-shard allocation, except that partitions move only to the new workers while workers
 * differ in {@code pekko.cluster.app-version}.
 *
 * <p>The new version is the one that joined last, not the highest, so that a hash or a rollback
 * works too. And where Pekko would stop rebalancing, a new worker gets its share at once: one that
 * cannot open the data must fail while the old workers still run.
 */
final class RolloutAllocation implements ActorSystemDependentAllocationStrategy {
  /** How many partitions a rebalance moves at a time. */
  private static final int MOVES = 4;

  private final ShardAllocationStrategy least =
      ShardCoordinator.leastShardAllocationStrategy(MOVES, 1.0);
  private final Cluster cluster;

  RolloutAllocation(ActorSystem system) {
    this.cluster = Cluster.get(system);
  }

  @Override
  public void start(ActorSystem system) {
    ((ActorSystemDependentAllocationStrategy) least).start(system);
  }

  @Override
  public Future<ActorRef> allocateShard(
      ActorRef requester,
      String shard,
      scala.collection.immutable.Map<ActorRef, IndexedSeq<String>> shards) {
    return least.allocateShard(
        requester, shard, shards.removedAll(CollectionConverters.asScala(outdated(shards))));
  }

  @Override
  public Future<scala.collection.immutable.Set<String>> rebalance(
      scala.collection.immutable.Map<ActorRef, IndexedSeq<String>> shards,
      scala.collection.immutable.Set<String> moving) {
    Set<ActorRef> outdated = outdated(shards);
    if (outdated.isEmpty()) {
      return least.rebalance(shards, moving);
    }
    List<List<String>> older = new ArrayList<>();
    List<List<String>> newer = new ArrayList<>();
    CollectionConverters.asJava(shards)
        .forEach((worker, own) ->
            (outdated.contains(worker) ? older : newer).add(CollectionConverters.asJava(own)));
    boolean isCalm = moving.isEmpty() && cluster.state().getUnreachable().isEmpty();
    Set<String> moves = isCalm ? toMove(older, newer) : Set.of();
    return Future.successful(
        scala.collection.immutable.Set.from(CollectionConverters.asScala(moves)));
  }

  /** Returns partitions of the busiest old workers, as many as the new ones lack of their share. */
  static Set<String> toMove(List<List<String>> older, List<List<String>> newer) {
    List<List<String>> left = new ArrayList<>(older);
    int ofOlder = older.stream().mapToInt(List::size).sum();
    int ofNewer = newer.stream().mapToInt(List::size).sum();
    int share = Math.max(1, (ofOlder + ofNewer) / (older.size() + newer.size()));
    int lacking = newer.stream().mapToInt(own -> Math.max(0, share - own.size())).sum();
    Set<String> moves = new HashSet<>();
    for (int count = Math.min(MOVES, Math.min(lacking, ofOlder)); count > 0; count--) {
      left.sort(Comparator.comparingInt(own -> -own.size()));
      List<String> busiest = left.get(0);
      moves.add(busiest.get(0));
      left.set(0, busiest.subList(1, busiest.size()));
    }
    return moves;
  }

  /** Returns the shard regions whose version is not the one whose oldest member is the youngest. */
  private Set<ActorRef> outdated(scala.collection.immutable.Map<ActorRef, ?> shards) {
    Map<Address, Member> members = new HashMap<>();
    cluster.state().getMembers().forEach(member -> members.put(member.address(), member));
    Map<ActorRef, Version> versions = new HashMap<>();
    Map<Version, Member> oldest = new HashMap<>();
    for (ActorRef worker : CollectionConverters.asJava(shards).keySet()) {
      Address address = worker.path().address();
      Member member = members.get(address.hasLocalScope() ? cluster.selfAddress() : address);
      if (member != null) {
        versions.put(worker, member.appVersion());
        oldest.merge(member.appVersion(), member, (a, b) -> a.isOlderThan(b) ? a : b);
      }
    }
    oldest.values().stream()
        .reduce((a, b) -> a.isOlderThan(b) ? b : a)
        .ifPresent(newest -> versions.values().removeIf(newest.appVersion()::equals));
    return versions.keySet();
  }
}
