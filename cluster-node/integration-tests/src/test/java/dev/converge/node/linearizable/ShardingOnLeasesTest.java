package dev.converge.node.linearizable;

import static dev.converge.node.testing.Waits.await;
import static dev.converge.node.testing.Waits.done;
import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.node.testkit.ClusterTestKit;
import java.io.IOException;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.pekko.actor.AbstractActor;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Props;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.MemberStatus;
import org.apache.pekko.cluster.sharding.ClusterSharding;
import org.apache.pekko.cluster.sharding.ClusterShardingSettings;
import org.apache.pekko.cluster.sharding.ShardRegion;
import org.apache.pekko.remote.RemoteActorRefProvider;
import org.apache.pekko.remote.transport.ThrottlerTransportAdapter;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import scala.jdk.javaapi.FutureConverters;

/**
 * Cluster Sharding and the split brain resolver on {@code ConvergeLease}. The application has two
 * members: the older one uses node 1 of Converge, and the other one nodes 2 and 3.
 */
@Tag("integration")
@Tag("blocked-common-pool")
class ShardingOnLeasesTest {
  private static final int ENTITIES = 4;

  /** The system in which each entity runs. */
  private final Map<String, ActorSystem> running = new ConcurrentHashMap<>();

  private final Queue<String> duplicates = new ConcurrentLinkedQueue<>();
  private final List<ActorSystem> members = new ArrayList<>();
  private ClusterTestKit converge;
  private ActorSystem older;
  private ActorSystem younger;

  private final class Entity extends AbstractActor {
    private final String id = getSelf().path().name();

    @Override
    public void preStart() {
      if (running.put(id, getContext().getSystem()) != null) {
        duplicates.add(id);
      }
    }

    @Override
    public void postStop() {
      running.remove(id, getContext().getSystem());
    }

    @Override
    public Receive createReceive() {
      return receiveBuilder().matchAny(message -> {}).build();
    }
  }

  @BeforeEach
  void start() throws IOException {
    converge = ClusterTestKit.builder(3).start();
    older = member(converge.uri(1));
    younger = member(converge.uri(2), converge.uri(3));
    await("both members")
        .until(() -> Cluster.get(younger).selfMember().status() == MemberStatus.up());
    members.forEach(this::startSharding);
    awaitAllEntitiesAt(members);
    assertThat(running.values()).contains(older, younger);
  }

  @AfterEach
  void stop() {
    members.forEach(ActorSystem::terminate);
    members.forEach(member -> done(member.getWhenTerminated()));
    converge.close();
  }

  private ActorSystem member(URI... nodes) throws IOException {
    // The resolver's timeout outlasts the leases, so only they stop the losing side's shards.
    String settings =
        """
        converge-lease { nodes = [%s], heartbeat-timeout = 15s, heartbeat-interval = 3s }
        converge-lease.lease-operation-timeout = 25s
        pekko.remote.artery.advanced.test-mode = on
        pekko.cluster {
          split-brain-resolver { stable-after = 3s, down-all-when-unstable = off }
          sharding { lease-retry-interval = 200ms, retry-interval = 500ms }
        }
        pekko.cluster.min-nr-of-members = 2
        """
            .formatted(
                Stream.of(nodes).map(it -> "\"" + it + "\"").collect(Collectors.joining(",")));
    ActorSystem system = ActorSystem.create("shop", LeaseUsers.config(settings));
    members.add(system);
    Cluster.get(system).join(Cluster.get(members.getFirst()).selfAddress());
    return system;
  }

  private void startSharding(ActorSystem system) {
    ClusterSharding.get(system)
        .start(
            "cart",
            Props.create(Entity.class, Entity::new),
            ClusterShardingSettings.create(system),
            new ShardRegion.HashCodeMessageExtractor(ENTITIES) {
              @Override
              public String entityId(Object message) {
                return message.toString();
              }
            });
  }

  /** Keeps sending to all entities from all members that run, as their users would. */
  private void awaitAllEntitiesAt(List<ActorSystem> hosts) {
    await("all entities")
        .until(() -> {
          for (ActorSystem member : members) {
            ActorRef region = ClusterSharding.get(member).shardRegion("cart");
            IntStream.range(0, ENTITIES).forEach(id -> region.tell(id, ActorRef.noSender()));
          }
          return running.size() == ENTITIES && hosts.containsAll(running.values());
        });
  }

  @SuppressWarnings("deprecation") // Artery has only the commands of the classic transport.
  private static void drop(ActorSystem from, ActorSystem to) {
    var command =
        new ThrottlerTransportAdapter.SetThrottle(
            Cluster.get(to).selfAddress(),
            ThrottlerTransportAdapter.bothDirection(),
            ThrottlerTransportAdapter.blackholeThrottleMode());
    var provider = (RemoteActorRefProvider) ((ExtendedActorSystem) from).provider();
    done(FutureConverters.asJava(provider.transport().managementCommand(command)));
  }

  @Test
  void theSideWithConvergesMajorityTakesOverAllShards() {
    converge.partition(1);
    drop(older, younger);
    drop(younger, older);

    awaitAllEntitiesAt(List.of(younger));
    done(older.getWhenTerminated());
    assertThat(Cluster.get(younger).selfMember().status()).isEqualTo(MemberStatus.up());
    assertThat(duplicates).isEmpty();
  }

  @Test
  void oneSideSurvivesIfBothReachConverge() {
    drop(older, younger);
    drop(younger, older);

    await("a decision").until(() -> members.stream().anyMatch(ShardingOnLeasesTest::hasEnded));
    ActorSystem survivor = hasEnded(older) ? younger : older;
    awaitAllEntitiesAt(List.of(survivor));
    assertThat(Cluster.get(survivor).selfMember().status()).isEqualTo(MemberStatus.up());
    assertThat(duplicates).isEmpty();
  }

  private static boolean hasEnded(ActorSystem system) {
    return system.whenTerminated().isCompleted();
  }
}
