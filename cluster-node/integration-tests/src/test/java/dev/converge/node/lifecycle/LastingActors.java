package dev.converge.node.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.node.testing.Desk;
import dev.converge.node.testing.Waits;
import dev.converge.pekko.Entities;
import dev.converge.pekko.javadsl.ReplicatedEventSourcing;
import dev.converge.pekko.javadsl.internal.EntitiesExtension;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/** One actor for each node, in an actor system that outlasts the node's restarts and disks. */
final class LastingActors implements AutoCloseable {
  private record Actor(ActorSystem<Desk.Command> system, List<Long> signalled) {}

  private final ClockedCluster cluster;
  private final Map<Integer, Actor> actors = new TreeMap<>();
  private final List<Long> added = new ArrayList<>();

  LastingActors(ClockedCluster cluster) {
    this.cluster = cluster;
  }

  /** The node as an application's extension provides it: it is absent only for a while. */
  private record Run(Entities entities, CompletionStage<Void> terminated)
      implements EntitiesExtension.Node {}

  /** Writes through each actor, and checks that all get each event once. */
  void verify() {
    for (int node : cluster.running()) {
      var run =
          CompletableFuture.completedFuture(
              new Run(cluster.node(node).entities(), new CompletableFuture<>()));
      Actor actor = actors.computeIfAbsent(node, missing -> start(run));
      EntitiesExtension.get(actor.system()).attach(run);
    }
    for (Actor actor : actors.values()) {
      long by = added.size() + 1L;
      added.add(by);
      var reply =
          AskPattern.<Desk.Command, Long>ask(
              actor.system(),
              replyTo -> new Desk.Add(by, replyTo),
              Waits.LIMIT,
              actor.system().scheduler());
      assertThat(reply.toCompletableFuture().join()).isGreaterThanOrEqualTo(by);
    }
    // An actor may have recovered after the first events of the others.
    List<Long> later = added.subList(actors.size(), added.size());
    for (int node : actors.keySet()) {
      Waits.await("the actor of " + cluster.name(node))
          .untilAsserted(() -> {
            var read =
                cluster
                    .node(node)
                    .entities()
                    .get(Desk.TYPE, "a")
                    .get()
                    .toCompletableFuture()
                    .join();
            assertThat(read.state()).contains(added.stream().mapToLong(it -> it).sum());
            assertThat(actors.get(node).signalled())
                .filteredOn(it -> it > actors.size())
                .containsExactlyInAnyOrderElementsOf(later);
          });
    }
  }

  private static Actor start(CompletionStage<Run> run) {
    List<Long> signalled = new CopyOnWriteArrayList<>();
    Behavior<Desk.Command> desk =
        Behaviors.setup(context -> {
          EntitiesExtension.get(context.getSystem()).attach(run);
          return ReplicatedEventSourcing.behavior(
              Desk.TYPE,
              "a",
              replication -> new Desk(null, replication, event -> signalled.add(event.by())));
        });
    return new Actor(ActorSystem.create(desk, "application"), signalled);
  }

  @Override
  public void close() {
    actors.values().forEach(actor -> actor.system().terminate());
  }
}
