package dev.converge.node.actors;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigValueFactory;
import dev.converge.crdt.internal.InternalApi;
import dev.converge.node.config.internal.PekkoManifests;
import dev.converge.node.members.ClusterView.MemberView;
import dev.converge.replica.PeerQuestions;
import dev.converge.replica.logging.Loggers;
import dev.converge.replica.threads.ScalaStages;
import dev.converge.replica.threads.ThreadScheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import java.util.stream.Collectors;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.BootstrapSetup;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.ClusterEvent.CurrentClusterState;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.cluster.MemberStatus;
import org.slf4j.Logger;

/**
 * This node's member of a standard Pekko cluster with one data center and Pekko's split brain
 * resolver. If a network partition separates the node from the majority, its actor system
 * terminates and a new one is started, which joins once the other nodes are reachable. Nodes
 * discover each other by name, so no seed nodes are configured. Thread-safe.
 */
public final class ActorCluster implements AutoCloseable {
  private static final Logger LOG = Loggers.of(ActorCluster.class);
  private static final String NAME = "converge-actors";
  private static final String TOPIC = "actor-cluster";
  private static final String ROLE = "converge-node-";
  private static final Duration PAUSE = Duration.ofMillis(500);
  private static final Duration ANSWER_LIMIT = Duration.ofSeconds(1);

  /** The number of attempts to join, a minute's worth, after which a warning is logged. */
  private static final int WARN_AFTER = 120;

  /** The time limit for shutdown; a graceful leave takes about 2 s. */
  private static final Duration END_LIMIT = Duration.ofSeconds(15);

  private final String node;
  private final PeerQuestions peers;
  private final IntSupplier nodes;
  private final Config settings;
  private final Consumer<ActorSystem<Void>> program;
  private final Optional<ClassLoader> loader;
  private final ThreadScheduler thread;
  private volatile ActorSystem<Void> system;

  /** Nodes that had a system when they were asked last. */
  private volatile Set<String> present = Set.of();

  /** Confined to the thread. */
  private int attempts;

  /** The seed nodes that the present system was given last. Confined to the thread. */
  private List<Address> seeds = List.of();

  private ActorCluster(
      String node,
      PeerQuestions peers,
      IntSupplier nodes,
      Config settings,
      Consumer<ActorSystem<Void>> program,
      Optional<ClassLoader> loader,
      CompletableFuture<Throwable> ended) {
    this.loader = loader;
    this.node = node;
    this.peers = peers;
    this.nodes = nodes;
    this.settings = settings;
    this.program = program;
    this.thread = new ThreadScheduler(NAME, 1, ended);
    this.system = begin();
  }

  /**
   * Starts the first actor system and begins to discover the other nodes.
   *
   * @param node this node's name
   * @param peers the channel over which nodes exchange the addresses of their actor systems
   * @param nodes the number of nodes, including this one
   * @param settings configuration of the actor systems; overrides {@code converge-actors.conf}
   * @param program called with each new actor system before it joins
   * @param ended completed with the error that terminates the background thread
   */
  @InternalApi
  public static ActorCluster start(
      String node,
      PeerQuestions peers,
      IntSupplier nodes,
      Config settings,
      Consumer<ActorSystem<Void>> program,
      CompletableFuture<Throwable> ended) {
    return new ActorCluster(node, peers, nodes, settings, program, Optional.empty(), ended).run();
  }

  /** Works like the other {@code start}, and loads classes and defaults with {@code loader}. */
  @InternalApi
  public static ActorCluster start(
      String node,
      PeerQuestions peers,
      IntSupplier nodes,
      Config settings,
      Consumer<ActorSystem<Void>> program,
      ClassLoader loader,
      CompletableFuture<Throwable> ended) {
    return new ActorCluster(node, peers, nodes, settings, program, Optional.of(loader), ended)
        .run();
  }

  private ActorCluster run() {
    peers.answer(TOPIC, _ -> CompletableFuture.completedFuture(seat().toBytes()));
    thread.repeat(Duration.ZERO, PAUSE, this::look);
    return this;
  }

  private ActorSystem<Void> begin() {
    ClassLoader resources = loader.orElse(ActorCluster.class.getClassLoader());
    Config config =
        settings
            .withFallback(ConfigFactory.defaultOverrides(resources))
            .withFallback(ConfigFactory.parseResources(resources, "converge-actors.conf"))
            .withFallback(ConfigFactory.defaultReferenceUnresolved(resources))
            .resolve();
    List<String> roles = new ArrayList<>(config.getStringList("pekko.cluster.roles"));
    roles.add(ROLE + node);
    BootstrapSetup setup =
        BootstrapSetup.create(
            config.withValue("pekko.cluster.roles", ConfigValueFactory.fromIterable(roles)));
    if (loader.isPresent()) {
      setup = setup.withClassloader(PekkoManifests.only(loader.get()));
    }
    ActorSystem<Void> next = ActorSystem.create(Behaviors.empty(), NAME, setup);
    boolean isStarted = false;
    try {
      program.accept(next);
      isStarted = true;
    } finally {
      if (!isStarted) {
        next.terminate(); // nothing else refers to it, and it would keep its port and threads
      }
    }
    return next;
  }

  /** Returns the members of the Pekko cluster by node name; none before this node has joined. */
  @InternalApi
  public List<MemberView> members() {
    Cluster cluster = cluster();
    if (cluster.isTerminated()) {
      return List.of();
    }
    CurrentClusterState state = cluster.state();
    List<MemberView> members = new ArrayList<>();
    for (Member member : state.getMembers()) {
      String address = member.address().hostPort().replaceFirst("^.*@", "");
      String name =
          member.getRoles().stream()
              .filter(role -> role.startsWith(ROLE))
              .map(role -> role.substring(ROLE.length()))
              .findFirst()
              .orElse(address);
      boolean isReachable = !state.getUnreachable().contains(member);
      long uid = member.uniqueAddress().longUid();
      members.add(new MemberView(name, address, member.status().toString(), isReachable, uid));
    }
    members.sort(Comparator.comparing(MemberView::name));
    return List.copyOf(members);
  }

  /** Returns the current actor system. Do not retain it, because it may be replaced. */
  public ActorSystem<Void> system() {
    return system;
  }

  private Cluster cluster() {
    return Cluster.get(system.classicSystem());
  }

  private ActorSystemInfo seat() {
    TreeSet<String> names = new TreeSet<>(present);
    names.add(node);
    return new ActorSystemInfo(node, cluster().selfAddress(), isMember(), names.first());
  }

  private boolean isMember() {
    MemberStatus status = cluster().selfMember().status();
    return !status.equals(MemberStatus.removed()) && !status.equals(MemberStatus.down());
  }

  private void look() {
    if (system.whenTerminated().isCompleted()) {
      LOG.info("{}: the actor system has terminated; starting a new one", node);
      system = begin();
      seeds = List.of();
    }
    attempts = isMember() ? 0 : attempts + 1;
    if (attempts == WARN_AFTER) {
      LOG.warn(
          "{} has not joined the Pekko cluster for application actors yet; replication is not"
              + " affected. Check that a majority of the nodes runs it, and that the other nodes"
              + " can reach {}",
          node,
          cluster().selfAddress());
    }
    if (!isMember() && !cluster().isTerminated()) {
      List<ActorSystemInfo> others = others();
      List<Address> members = seat().toJoin(others, nodes.getAsInt());
      // Pekko repeats an attempt itself. A new one would discard the response of a slow member.
      if (!members.isEmpty() && !members.equals(seeds)) {
        seeds = members;
        cluster().joinSeedNodes(members);
      }
    }
  }

  private List<ActorSystemInfo> others() {
    List<CompletableFuture<byte[]>> answers = new ArrayList<>();
    for (String peer : peers.peers()) {
      answers.add(peers.ask(peer, TOPIC, new byte[0], ANSWER_LIMIT).toCompletableFuture());
    }
    List<ActorSystemInfo> seats = new ArrayList<>();
    for (CompletableFuture<byte[]> answer : answers) {
      try {
        seats.add(ActorSystemInfo.of(answer.join()));
      } catch (CompletionException | IllegalArgumentException e) {
        LOG.debug("cannot get the address of a peer's actor system", e);
      }
    }
    present = seats.stream().map(ActorSystemInfo::node).collect(Collectors.toUnmodifiableSet());
    return seats;
  }

  /** Leaves the cluster and terminates the actor system. */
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
      ScalaStages.plain(system.getWhenTerminated())
          .orTimeout(END_LIMIT.toMillis(), TimeUnit.MILLISECONDS)
          .join();
    } catch (CompletionException e) {
      LOG.warn("{}: the actor system did not terminate in time: {}", node, e.getCause());
    }
  }
}
