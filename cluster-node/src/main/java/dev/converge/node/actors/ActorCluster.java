package dev.converge.node.actors;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.converge.pekko.PeerQuestions;
import dev.converge.pekko.threads.Worker;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import java.util.stream.Collectors;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.MemberStatus;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This node's part of an ordinary Pekko cluster: one data center, with Pekko's split-brain
 * resolver. Its actor system ends where the node is cut off from the majority, and another one is
 * started in its place, which joins when the others can be reached. The nodes find each other by
 * their names; no seed nodes are configured. Thread-safe.
 */
public final class ActorCluster implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ActorCluster.class);
  private static final String NAME = "converge-actors";
  private static final String TOPIC = "actor-cluster";
  private static final Duration PAUSE = Duration.ofMillis(500);
  private static final Duration ANSWER_LIMIT = Duration.ofSeconds(1);

  /** The time limit for shutdown; a graceful leave takes about 2 s. */
  private static final Duration END_LIMIT = Duration.ofSeconds(15);

  private final String node;
  private final PeerQuestions peers;
  private final IntSupplier nodes;
  private final Config settings;
  private final Consumer<ActorSystem<Void>> program;
  private final Worker thread;
  private volatile ActorSystem<Void> system;

  /** Nodes that had a system when they were asked last. */
  private volatile Set<String> present = Set.of();

  private ActorCluster(
      String node,
      PeerQuestions peers,
      IntSupplier nodes,
      Config settings,
      Consumer<ActorSystem<Void>> program,
      CompletableFuture<Throwable> ended) {
    this.node = node;
    this.peers = peers;
    this.nodes = nodes;
    this.settings = settings;
    this.program = program;
    this.thread = new Worker(NAME, 1, ended);
    this.system = begin();
  }

  /**
   * Starts the first system, and looks for the others.
   *
   * @param node this node's name
   * @param peers by which the nodes tell each other where their systems are
   * @param nodes how many nodes there are, this one included
   * @param settings of the systems, over those of {@code converge-actors.conf}
   * @param program gets each new system before it joins
   * @param ended gets the error that ends the thread
   */
  public static ActorCluster start(
      String node,
      PeerQuestions peers,
      IntSupplier nodes,
      Config settings,
      Consumer<ActorSystem<Void>> program,
      CompletableFuture<Throwable> ended) {
    ActorCluster cluster = new ActorCluster(node, peers, nodes, settings, program, ended);
    peers.answer(TOPIC, question -> CompletableFuture.completedFuture(cluster.seat().toBytes()));
    cluster.thread.repeat(Duration.ZERO, PAUSE, cluster::look);
    return cluster;
  }

  private ActorSystem<Void> begin() {
    ClassLoader loader = ActorCluster.class.getClassLoader();
    Config config =
        settings
            .withFallback(ConfigFactory.defaultOverrides(loader))
            .withFallback(ConfigFactory.parseResources(loader, "converge-actors.conf"))
            .withFallback(ConfigFactory.defaultReferenceUnresolved(loader))
            .resolve();
    ActorSystem<Void> next = ActorSystem.create(Behaviors.empty(), NAME, config);
    program.accept(next);
    return next;
  }

  /** Returns the present system. Do not keep it: another one may take its place. */
  public ActorSystem<Void> system() {
    return system;
  }

  private Cluster cluster() {
    return Cluster.get(system.classicSystem());
  }

  private Seat seat() {
    TreeSet<String> names = new TreeSet<>(present);
    names.add(node);
    return new Seat(node, cluster().selfAddress(), isMember(), names.first());
  }

  private boolean isMember() {
    MemberStatus status = cluster().selfMember().status();
    return !status.equals(MemberStatus.removed()) && !status.equals(MemberStatus.down());
  }

  private void look() {
    if (system.getWhenTerminated().toCompletableFuture().isDone()) {
      LOG.info("{}: another actor system takes the place of the one that was cut off", node);
      system = begin();
    }
    if (!isMember() && !cluster().isTerminated()) {
      List<Seat> others = others();
      List<Address> members = seat().toJoin(others, nodes.getAsInt());
      if (!members.isEmpty()) {
        cluster().joinSeedNodes(members);
      }
    }
  }

  private List<Seat> others() {
    List<CompletableFuture<byte[]>> answers = new ArrayList<>();
    for (String peer : peers.peers()) {
      answers.add(peers.ask(peer, TOPIC, new byte[0], ANSWER_LIMIT).toCompletableFuture());
    }
    List<Seat> seats = new ArrayList<>();
    for (CompletableFuture<byte[]> answer : answers) {
      try {
        seats.add(Seat.of(answer.join()));
      } catch (CompletionException | IllegalArgumentException e) {
        LOG.debug("a node has no actor system to join, or does not say where", e);
      }
    }
    present = seats.stream().map(Seat::node).collect(Collectors.toUnmodifiableSet());
    return seats;
  }

  /** Leaves the cluster, and ends the system. */
  @Override
  public void close() {
    thread.shutdown();
    try {
      // It may be starting another system just now, which has to end too.
      thread.awaitTermination(END_LIMIT.toMillis(), TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    system.terminate();
    try {
      system
          .getWhenTerminated()
          .toCompletableFuture()
          .orTimeout(END_LIMIT.toMillis(), TimeUnit.MILLISECONDS)
          .join();
    } catch (CompletionException e) {
      LOG.warn("{}: its actor system is slow to end: {}", node, e.getCause());
    }
  }
}
