package dev.converge.examples.shoppingcart;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.converge.examples.Await;
import dev.converge.node.lifecycle.StartupException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.ddata.typed.javadsl.DistributedData;
import org.apache.pekko.cluster.ddata.typed.javadsl.Replicator;
import org.apache.pekko.cluster.typed.Cluster;
import org.apache.pekko.cluster.typed.Join;
import org.apache.pekko.remote.RemoteActorRefProvider;
import org.apache.pekko.remote.transport.ThrottlerTransportAdapter;
import scala.jdk.javaapi.FutureConverters;

/** A Pekko cluster of three members in this JVM, without any Converge node. Not thread-safe. */
final class StockCluster implements AutoCloseable {
  private static final Duration LIMIT = Duration.ofSeconds(60);
  private static final List<String> NAMES = List.of("node-1", "node-2", "node-3");

  /** Distributed Data has its default settings. The test mode allows network partitions. */
  private static final String SETTINGS =
      """
      pekko {
        loglevel = ERROR
        stdout-loglevel = OFF
        actor.provider = cluster
        coordinated-shutdown { run-by-jvm-shutdown-hook = off, run-by-actor-system-terminate = off }
        remote.artery { canonical { hostname = "127.0.0.1", port = 0 }, advanced.test-mode = on }
        cluster.jmx.enabled = off
      }
      """;

  private final Map<String, ActorSystem<Void>> members = new LinkedHashMap<>();

  /** Starts the members, and waits until each replicator knows all of them. */
  void start() throws StartupException, InterruptedException {
    Config config = ConfigFactory.parseString(SETTINGS).withFallback(ConfigFactory.load());
    for (String name : NAMES) {
      ActorSystem<Void> member = ActorSystem.create(Behaviors.empty(), "shop", config);
      members.put(name, member);
      Cluster.get(member).manager().tell(Join.create(address(NAMES.get(0))));
    }
    for (ActorSystem<Void> member : members.values()) {
      if (Await.until(LIMIT, () -> replicas(member), count -> count == NAMES.size())
          != NAMES.size()) {
        throw new StartupException(
            "The Pekko cluster did not form within " + LIMIT.toSeconds() + " seconds.");
      }
    }
  }

  private static int replicas(ActorSystem<Void> member) {
    CompletionStage<Replicator.ReplicaCount> count =
        AskPattern.ask(
            DistributedData.get(member).replicator(),
            Replicator.GetReplicaCount::new,
            LIMIT,
            member.scheduler());
    return join(count).n();
  }

  /** Starts a cart actor for the key on each member. */
  Stream<SharedSet> sets(String key) {
    return NAMES.stream()
        .map(name ->
            new ActorSet(
                name,
                member(name),
                StockCartActor.create(key),
                others -> others.forEach(other -> block(name, other, true)),
                () -> NAMES.forEach(other -> block(name, other, false))));
  }

  /** Sends Artery the command behind the Multi-Node TestKit's blackhole and passThrough. */
  @SuppressWarnings("deprecation") // Artery has only the commands of the classic transport.
  private void block(String name, String other, boolean isBlocked) {
    var system = (ExtendedActorSystem) member(name).classicSystem();
    var command =
        new ThrottlerTransportAdapter.SetThrottle(
            address(other),
            ThrottlerTransportAdapter.bothDirection(),
            isBlocked
                ? ThrottlerTransportAdapter.blackholeThrottleMode()
                : ThrottlerTransportAdapter.unthrottledThrottleMode());
    var transport = ((RemoteActorRefProvider) system.provider()).transport();
    join(FutureConverters.asJava(transport.managementCommand(command)));
  }

  private ActorSystem<Void> member(String name) {
    return Objects.requireNonNull(members.get(name), name);
  }

  private Address address(String name) {
    return member(name).address();
  }

  private static <T> T join(CompletionStage<T> stage) {
    return stage.toCompletableFuture().orTimeout(LIMIT.toSeconds(), TimeUnit.SECONDS).join();
  }

  @Override
  public void close() {
    members.values().forEach(ActorSystem::terminate);
    members.values().forEach(member -> join(member.getWhenTerminated()));
  }
}
