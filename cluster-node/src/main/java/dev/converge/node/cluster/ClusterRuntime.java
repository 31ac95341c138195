package dev.converge.node.cluster;

import com.typesafe.config.Config;
import dev.converge.node.cluster.ClusterView.MemberView;
import dev.converge.node.cluster.topology.Phase;
import dev.converge.node.cluster.topology.Topology;
import dev.converge.node.cluster.topology.TopologyEffect;
import dev.converge.node.cluster.topology.TopologyInput;
import dev.converge.node.cluster.topology.TopologySettings;
import dev.converge.node.config.NodeConfig;
import dev.converge.node.config.NodeConfig.Endpoint;
import dev.converge.node.config.NodeConfig.Peer;
import dev.converge.pekko.threads.Worker;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.Address;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.cluster.MemberStatus;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a node's cluster system and keeps the node in one cluster with its peers: finds them, joins
 * them, founds a cluster where there is none, and merges with another one by replacing the system.
 * A thin shell around {@link Topology}: one thread feeds it what is seen and does what it says.
 *
 * <p>The node's HTTP server must serve {@link #endpoint()} to the peers; until it does, they take
 * the node for dead and the node founds a cluster of its own. Thread-safe.
 */
public final class ClusterRuntime implements AutoCloseable {
  /** The name of every cluster system, which is part of its address. */
  public static final String SYSTEM = ClusterSystem.NAME;

  /** The time limit for listeners to hand over in {@link ClusterListener#systemStopping}. */
  public static final Duration HAND_OVER_LIMIT = Duration.ofSeconds(10);

  private static final Logger LOG = LoggerFactory.getLogger("dev.converge.cluster");
  private static final Duration TICK = Duration.ofMillis(200);
  private static final Duration START_AGAIN_AFTER = Duration.ofMillis(500);
  private static final Comparator<MemberView> BY_NAME =
      Comparator.comparing(MemberView::name).thenComparing(MemberView::uid);

  private final NodeConfig config;
  private final Config overrides;
  private final Map<String, Endpoint> addresses = new HashMap<>();
  private final List<ClusterListener> listeners;
  private final Predicate<String> isAdmitted;
  private final Faults faults;
  private final CompletableFuture<Throwable> ended = new CompletableFuture<>();
  private final Worker loop = new Worker("converge-topology", 1, ended);
  private final Worker merger = new Worker("converge-merge", 1, ended);
  private volatile ClusterSystem system;
  private volatile Topology topology;

  /** Pekko's view of the members; confined to the loop. */
  private ClusterView members;

  private volatile ClusterView view;
  private volatile Predicate<String> isReachable = this::answers;
  private volatile Predicate<String> isPeer = name -> false;
  private volatile @Nullable String connections;
  private volatile BiConsumer<String, String> onConnections = (peer, address) -> {};
  private final AtomicBoolean stopped = new AtomicBoolean();

  private ClusterRuntime(
      NodeConfig config,
      Config overrides,
      List<ClusterListener> listeners,
      Predicate<String> isAdmitted,
      TopologySettings settings) {
    this.config = config;
    this.isAdmitted = isAdmitted;
    this.overrides = overrides;
    this.listeners = List.copyOf(listeners);
    this.faults = new Faults(config);
    config.peers().forEach(peer -> addresses.put(peer.name(), peer.remote()));
    this.system = ClusterSystem.start(config, overrides);
    this.topology = Topology.start(config.name(), settings, now(), system.uid());
    this.members = look();
    this.view = members;
  }

  /**
   * Starts the cluster system and begins to look for the peers. Does not wait for them.
   *
   * @param config the node's configuration
   * @param overrides settings of the cluster system that win over ours, such as {@code
   *     pekko.remote.artery}
   * @param listeners told about each cluster system, in this order; the first system is already
   *     started for them when this returns
   * @return the runtime
   * @throws IllegalStateException if the remote address cannot be listened on
   */
  public static ClusterRuntime start(
      NodeConfig config, Config overrides, List<ClusterListener> listeners) {
    return start(config, overrides, listeners, TopologySettings.DEFAULT);
  }

  /**
   * Works like {@link #start(NodeConfig, Config, List)}, and ignores the reports of some peers.
   *
   * @param isAdmitted is asked, by one thread, at each response of a peer
   */
  public static ClusterRuntime start(
      NodeConfig config,
      Config overrides,
      List<ClusterListener> listeners,
      Predicate<String> isAdmitted) {
    ClusterRuntime runtime =
        new ClusterRuntime(config, overrides, listeners, isAdmitted, TopologySettings.DEFAULT);
    runtime.run();
    return runtime;
  }

  static ClusterRuntime start(
      NodeConfig config,
      Config overrides,
      List<ClusterListener> listeners,
      TopologySettings settings) {
    ClusterRuntime runtime =
        new ClusterRuntime(config, overrides, listeners, peer -> true, settings);
    runtime.run();
    return runtime;
  }

  /**
   * Returns the cluster as this node sees it; at most a quarter of a second old.
   *
   * @return the view
   */
  public ClusterView view() {
    return view;
  }

  /**
   * Shows peers as reachable where this says so, and those among the members that Pekko has not
   * yet, or not now. Without it, Pekko decides, which takes seconds longer to see a cut and its
   * end.
   *
   * @param isReachable gets configured names
   */
  public void reachableWhere(Predicate<String> isReachable) {
    this.isReachable = isReachable;
    this.isPeer = isReachable;
  }

  /**
   * Tells the peers where this node takes connections for what it replicates, and hears from them
   * where they do.
   *
   * @param address {@code host:port}
   * @param peers gets the name of a peer and its address, again and again
   */
  public void exchangeConnections(String address, BiConsumer<String, String> peers) {
    connections = address;
    onConnections = peers;
  }

  /**
   * Returns the endpoint that answers peers over HTTP.
   *
   * @return the endpoint
   */
  public TopologyEndpoint endpoint() {
    return new TopologyEndpoint(() -> topology.report(), connections, faults);
  }

  /**
   * Cuts between this node and its peers.
   *
   * @return the faults
   */
  public Faults faults() {
    return faults;
  }

  /**
   * Returns the present cluster system. Do not keep it: use a {@link ClusterListener} for what
   * lives in it.
   *
   * @return the system
   */
  public ActorSystem system() {
    return system.actorSystem();
  }

  /**
   * Removes a member that is gone for good. If it lives after all, it comes back by a merge.
   *
   * @param name its configured name
   * @throws IllegalArgumentException if it is this node, or no member
   */
  public void remove(String name) {
    ClusterSystem present = system;
    Address address = null;
    for (Member member : present.members()) {
      address = member.dataCenter().equals(name) ? member.address() : address;
    }
    if (address == null || name.equals(config.name())) {
      throw new IllegalArgumentException(
          name.equals(config.name())
              ? "A node cannot remove itself; send the request to another node, or stop"
                  + " this one"
              : name + " is not a member of the cluster of " + config.name());
    }
    LOG.info("Removing {} from the cluster", name);
    present.down(address);
  }

  /**
   * Leaves the cluster and ends its system, after the listeners have handed over. Takes a few
   * seconds at most while the listeners are quick, also when no peer can be reached. Idempotent.
   */
  public void stop() {
    if (stopped.getAndSet(true)) {
      return;
    }
    loop.shutdownNow();
    merger.shutdown();
    try {
      // A merge under way comes to its end first: it ends with a new system, or sees `stopped`.
      merger.awaitTermination(HAND_OVER_LIMIT.plusSeconds(25).toMillis(), TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    handOver(system);
    system.leave();
    system.end();
    LOG.info("{} left the cluster", config.name());
  }

  /** Completes if one of its threads met an {@link Error}: the node would look for no peer more. */
  public CompletionStage<Throwable> ended() {
    return ended;
  }

  @Override
  public void close() {
    stop();
  }

  private void run() {
    started(system);
    PeerHttp http = PeerProbe.http(config);
    for (Peer peer : config.peers()) {
      new PeerProbe(config.name(), peer, http, faults, loop, this::answered).start();
    }
    loop.repeat(Duration.ZERO, TICK, this::tick);
  }

  private void started(ClusterSystem fresh) {
    faults.apply(fresh);
    long uid = fresh.uid();
    fresh.onQuarantined(
        by -> {
          if (!loop.isShutdown()) {
            loop.execute(() -> apply(new TopologyInput.Quarantined(uid, by)));
          }
        });
    for (ClusterListener listener : listeners) {
      safely("start", () -> listener.systemStarted(fresh.actorSystem()));
    }
  }

  // ---- on the loop ----

  private void tick() {
    safely(
        "run the periodic membership check",
        () -> {
          if (!(topology.phase() instanceof Phase.Merging)) {
            apply(new TopologyInput.MembershipSeen(system.membership()));
          }
          apply(new TopologyInput.Tick(now(), UUID.randomUUID()));
          publish();
        });
  }

  private void answered(TopologyJson.Answer answer) {
    if (isAdmitted.test(answer.report().name())) {
      apply(new TopologyInput.PeerAnswered(now(), answer.report()));
    }
    // The address is used in any case: the handshake there is what proves the secret.
    String address = answer.connections();
    if (address != null) {
      onConnections.accept(answer.report().name(), address);
    }
  }

  private void apply(TopologyInput input) {
    Topology.Step step = topology.step(input);
    topology = step.state();
    for (TopologyEffect effect : step.effects()) {
      if (effect instanceof TopologyEffect.JoinPeers join) {
        List<Endpoint> peers = new ArrayList<>();
        join.names().forEach(name -> peers.add(addresses.get(name)));
        system.join(peers);
      } else if (effect instanceof TopologyEffect.JoinSelf) {
        system.joinSelf();
      } else if (effect instanceof TopologyEffect.Replace replace) {
        merger.execute(() -> replace(replace.reason()));
      }
    }
  }

  private void publish() {
    ClusterView before = members;
    ClusterView after = look();
    view = withPeers(after);
    if (!after.equals(before)) {
      members = after;
      ClusterLog.changed(before, after);
      for (ClusterListener listener : listeners) {
        safely("notify a listener of a membership change", () -> listener.viewChanged(after));
      }
    }
  }

  private ClusterView look() {
    Topology state = topology;
    ClusterSystem present = system;
    UUID id = state.phase() instanceof Phase.In in ? in.clusterId() : null;
    List<MemberView> members = new ArrayList<>();
    for (Member member : id == null ? List.<Member>of() : present.members()) {
      String name = member.dataCenter();
      boolean reachable = name.equals(config.name()) || isReachable.test(name);
      members.add(
          new MemberView(
              name,
              member.address().hostPort().replaceFirst("^.*@", ""),
              member.status().toString(),
              reachable,
              member.uniqueAddress().longUid()));
    }
    if (members.stream().noneMatch(member -> member.name().equals(config.name()))) {
      String status =
          state.phase() instanceof Phase.Merging ? ClusterView.MERGING : ClusterView.OUT;
      members.add(
          new MemberView(
              config.name(), config.remote().toString(), status, true, state.membership().uid()));
    }
    members.sort(BY_NAME);
    List<String> absent =
        addresses.keySet().stream()
            .filter(name -> members.stream().noneMatch(member -> member.name().equals(name)))
            .sorted()
            .toList();
    return new ClusterView(config.name(), id, members, absent);
  }

  /** Adds the peers that the node talks to although they are not Pekko members. */
  private ClusterView withPeers(ClusterView seen) {
    List<MemberView> all = new ArrayList<>(seen.members());
    List<String> absent = new ArrayList<>();
    for (String name : seen.absent()) {
      if (isPeer.test(name)) {
        String address = String.valueOf(addresses.get(name));
        all.add(new MemberView(name, address, MemberStatus.joining().toString(), true, 0));
      } else {
        absent.add(name);
      }
    }
    all.sort(BY_NAME);
    return new ClusterView(seen.self(), seen.clusterId(), all, absent);
  }

  /** Returns whether a peer is reachable over remoting and, if configured here, over HTTP. */
  private boolean answers(String name) {
    return !system.unreachable().contains(name)
        && (!addresses.containsKey(name)
            || topology.livePeers().stream().anyMatch(peer -> peer.name().equals(name)));
  }

  // ---- on the merger ----

  private void replace(String reason) {
    long begun = now();
    LOG.info("Cluster merge started: {}. The node continues to serve requests", reason);
    ClusterSystem old = system;
    handOver(old);
    long handedOver = now();
    if (!old.end()) {
      LOG.warn("The old cluster system did not terminate in time; trying to bind its port anyway");
    }
    ClusterSystem fresh = startForSure();
    system = fresh;
    started(fresh);
    LOG.info(
        "Cluster merge: new cluster system started after {} ms (handover: {} ms); joining",
        now() - begun,
        handedOver - begun);
    if (!loop.isShutdown()) {
      loop.execute(() -> apply(new TopologyInput.SystemStarted(now(), fresh.uid())));
    }
  }

  private void handOver(ClusterSystem old) {
    List<CompletableFuture<?>> stages = new ArrayList<>();
    for (ClusterListener listener : listeners) {
      safely(
          "start the handover",
          () -> stages.add(listener.systemStopping(old.actorSystem()).toCompletableFuture()));
    }
    try {
      CompletableFuture.allOf(stages.toArray(CompletableFuture[]::new))
          .get(HAND_OVER_LIMIT.toMillis(), TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (Exception e) {
      LOG.error("The handover did not complete; continuing without it", e);
    }
  }

  /**
   * Starts a cluster system, retrying without limit, since a node without one would stay cut off.
   */
  private ClusterSystem startForSure() {
    for (int attempt = 1; ; attempt++) {
      try {
        return ClusterSystem.start(config, overrides);
      } catch (IllegalStateException e) {
        if (stopped.get()) {
          throw e;
        }
        if (attempt % 20 == 1) {
          LOG.warn("{} Retrying", e.getMessage());
        }
        CompletableFuture.runAsync(
                () -> {},
                CompletableFuture.delayedExecutor(
                    START_AGAIN_AFTER.toMillis(), TimeUnit.MILLISECONDS))
            .join();
      }
    }
  }

  private static void safely(String what, Runnable action) {
    try {
      action.run();
    } catch (RuntimeException e) {
      LOG.error("Failed to {}", what, e);
    }
  }

  private static long now() {
    return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
  }
}
