package dev.converge.node.actors;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.converge.replica.PeerQuestions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.LockSupport;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.ConfigValidation;
import org.apache.pekko.cluster.JoinConfigCompatChecker;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.cluster.MemberStatus;
import org.apache.pekko.cluster.Valid$;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import scala.collection.immutable.Seq;
import scala.jdk.javaapi.CollectionConverters;

/** Three parts of an actor cluster in this JVM, which ask each other without a network. */
@Tag("integration")
class ActorClusterTest {
  private static final Duration LIMIT = Duration.ofSeconds(60);
  private static final Config SETTINGS =
      ConfigFactory.parseString(
          """
          pekko.remote.artery.canonical.hostname = "127.0.0.1"
          pekko.cluster { gossip-interval = 200ms, leader-actions-interval = 200ms }
          """);

  private final Map<String, PeerQuestions.Answerer> answerers = new ConcurrentHashMap<>();
  private final List<ActorCluster> clusters = new ArrayList<>();
  private final CompletableFuture<Throwable> ended = new CompletableFuture<>();

  private final class Questions implements PeerQuestions {
    private final String self;

    Questions(String self) {
      this.self = self;
    }

    @Override
    public Set<String> peers() {
      Set<String> peers = new TreeSet<>(answerers.keySet());
      peers.remove(self);
      return peers;
    }

    @Override
    public CompletionStage<byte[]> ask(String peer, String topic, byte[] ask, Duration limit) {
      return answerers.getOrDefault(peer, q -> new CompletableFuture<>()).answer(ask);
    }

    @Override
    public void answer(String topic, Answerer answerer) {
      answerers.put(self, answerer);
    }
  }

  /** Makes a member take longer for a request to join than a node takes to look for members. */
  public static final class SlowCheck extends JoinConfigCompatChecker {
    @Override
    public Seq<String> requiredKeys() {
      return CollectionConverters.asScala(List.<String>of()).toList();
    }

    @Override
    public ConfigValidation check(Config toCheck, Config actual) {
      LockSupport.parkNanos(Duration.ofMillis(700).toNanos());
      return Valid$.MODULE$;
    }
  }

  private List<ActorSystem<Void>> start(String node) {
    return start(node, SETTINGS);
  }

  private List<ActorSystem<Void>> start(String node, Config settings) {
    List<ActorSystem<Void>> systems = new CopyOnWriteArrayList<>();
    clusters.add(
        ActorCluster.start(node, new Questions(node), () -> 3, settings, systems::add, ended));
    return systems;
  }

  private static long up(ActorCluster cluster) {
    long count = 0;
    for (Member member : Cluster.get(cluster.system().classicSystem()).state().getMembers()) {
      count += member.status().equals(MemberStatus.up()) ? 1 : 0;
    }
    return count;
  }

  private void awaitOneCluster() {
    await().atMost(LIMIT).until(() -> clusters.stream().allMatch(cluster -> up(cluster) == 3));
  }

  @AfterEach
  void stop() {
    clusters.forEach(ActorCluster::close);
    assertThat(ended).isNotDone();
  }

  @Test
  void nodes_find_each_other_and_one_that_was_removed_comes_back_with_a_new_system() {
    List<ActorSystem<Void>> first = start("node-1");
    start("node-2");
    List<ActorSystem<Void>> third = start("node-3");
    awaitOneCluster();

    // What the split-brain resolver does to a node that is cut off.
    Cluster survivor = Cluster.get(clusters.get(0).system().classicSystem());
    survivor.down(Cluster.get(third.get(0).classicSystem()).selfAddress());

    await().atMost(LIMIT).until(() -> third.size() == 2);
    awaitOneCluster();
    assertThat(first).hasSize(1);
    assertThat(third.get(0).getWhenTerminated()).isCompleted();
  }

  @Test
  void nodes_join_a_member_that_responds_slowly() {
    String checker = "pekko.cluster.configuration-compatibility-check.checkers.slow";
    Config slow = ConfigFactory.parseMap(Map.of(checker, SlowCheck.class.getName()));
    start("node-1", slow.withFallback(SETTINGS));
    start("node-2");
    start("node-3");
    awaitOneCluster();
  }
}
