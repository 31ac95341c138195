package dev.converge.benchmarks;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.converge.pekko.Entities;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.NodeClock;
import dev.converge.pekko.javadsl.ReplicatedEventSourcing;
import dev.converge.pekko.javadsl.internal.EntitiesExtension;
import dev.converge.replica.NodeParts;
import dev.converge.replica.journal.JournalDatabase;
import dev.converge.replica.lifecycle.ReplicaHome;
import dev.converge.replica.lifecycle.Replication;
import dev.converge.replica.requests.LinkRequests;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/** Converge's side: three nodes without HTTP and cluster, joined by links in memory. */
final class ConvergeSide implements EntitySide {
  private static final AtomicLong INCARNATIONS = new AtomicLong(System.currentTimeMillis());
  private static final List<String> NAMES = List.of("node-1", "node-2", "node-3");

  private final ReportDatabases databases;
  private final Arrivals arrivals;
  private final boolean usesActors;
  private final List<Node> nodes = new ArrayList<>();
  private MemoryLinks links;

  private record Node(
      ReplicaHome home,
      Replication replication,
      ActorSystem<Void> system,
      Entities entities,
      EntityType<Ticks.Tick, Ticks.Tick, Ticks.Count> type,
      EntityType<Ticks.Ask, Ticks.Tick, Ticks.Count> actorType,
      Map<String, ActorRef<Ticks.Ask>> actors,
      CompletionStage<Void> terminated)
      implements EntitiesExtension.Node {}

  ConvergeSide(ReportDatabases databases, Arrivals arrivals, boolean usesActors) {
    this.usesActors = usesActors;
    this.databases = databases;
    this.arrivals = arrivals;
    this.links = new MemoryLinks(NAMES);
    start();
  }

  private void start() {
    for (int i = 0; i < Arrivals.REPLICAS; i++) {
      nodes.add(node(i));
    }
    Waiting.until(
        "three nodes that take writes",
        60_000,
        () ->
            nodes.stream().allMatch(node -> node.replication().replicas().refusesWrites() == null));
  }

  private Node node(int replica) {
    String name = NAMES.get(replica);
    ReplicaHome home = ReplicaHome.at(databases.of(replica), name, INCARNATIONS::incrementAndGet);
    JournalDatabase database = home.database();
    Config config =
        ConfigFactory.parseString(
                "pekko { loglevel = WARNING, loggers = [org.apache.pekko.event.slf4j.Slf4jLogger],"
                    + " coordinated-shutdown.run-by-jvm-shutdown-hook = off }")
            .withFallback(Entities.config(database))
            .withFallback(ConfigFactory.load());
    ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), name, config);
    EntityType<Ticks.Tick, Ticks.Tick, Ticks.Count> type = Ticks.type(arrivals, replica);
    EntityType<Ticks.Ask, Ticks.Tick, Ticks.Count> actorType = Ticks.actorType(arrivals, replica);
    NodeClock clock = new NodeClock(System::currentTimeMillis);
    Set<String> peers = new TreeSet<>(NAMES);
    peers.remove(name);
    Replication replication =
        new Replication(home, links.transport(name), peers, clock, Replication.Settings.DEFAULT);
    Entities entities =
        Entities.on(
            system,
            database,
            NodeParts.on(
                database, replication.replicas(), new LinkRequests(replication.link()), clock),
            List.of(type, actorType),
            new Entities.Settings(
                Duration.ofHours(1),
                Duration.ofMinutes(5),
                1_000_000,
                1_000,
                Duration.ofSeconds(10)));
    replication.start(entities.side());
    Node node =
        new Node(
            home,
            replication,
            system,
            entities,
            type,
            actorType,
            new ConcurrentHashMap<>(),
            new CompletableFuture<>());
    EntitiesExtension.get(system).attach(CompletableFuture.completedFuture(node));
    return node;
  }

  @Override
  public String name() {
    return usesActors ? "Converge, actors" : "Converge";
  }

  @Override
  public CompletionStage<?> write(int replica, String id, long number) {
    Node node = nodes.get(replica);
    Ticks.Tick tick = new Ticks.Tick(number);
    return usesActors
        ? ask(node, id, Optional.of(tick))
        : node.entities().get(node.type(), id).run(tick);
  }

  private static CompletionStage<Long> ask(Node node, String id, Optional<Ticks.Tick> tick) {
    CompletableFuture<Long> done = new CompletableFuture<>();
    node.actors()
        .computeIfAbsent(
            id,
            missing ->
                node.system()
                    .systemActorOf(
                        ReplicatedEventSourcing.behavior(node.actorType(), id),
                        "tick-" + id,
                        Props.empty()))
        .tell(new Ticks.Ask(tick, done));
    return done;
  }

  @Override
  public CompletionStage<?> wake(int replica, String id) {
    Node node = nodes.get(replica);
    return usesActors
        ? ask(node, id, Optional.empty())
        : node.entities().get(node.type(), id).get();
  }

  @Override
  public void restart() throws Exception {
    close();
    links = new MemoryLinks(NAMES);
    start();
  }

  @Override
  public void close() throws Exception {
    for (Node node : nodes) {
      node.replication().close();
      node.system().terminate();
      node.system().getWhenTerminated().toCompletableFuture().get(60, TimeUnit.SECONDS);
      node.home().close();
    }
    nodes.clear();
    links.close();
  }
}
