package dev.converge.node.cluster.internal;

import dev.converge.node.cluster.Faults;
import dev.converge.node.config.NodeConfig;
import dev.converge.node.config.NodeConfig.Peer;
import dev.converge.node.members.ClusterView;
import dev.converge.node.members.ClusterView.MemberView;
import dev.converge.replica.Partitions;
import dev.converge.replica.connection.LayoutMismatch;
import dev.converge.replica.connection.PeerConnections;
import dev.converge.replica.logging.Loggers;
import dev.converge.replica.membership.state.ReplicasStatus;
import dev.converge.replica.requests.NodeRequests;
import dev.converge.replica.threads.ThreadScheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.slf4j.Logger;

/**
 * Finds a node's peers, and describes its cluster. It keeps no membership of its own: members are
 * those of the partitions' replica sets, and their links tell which are reachable. Thread-safe.
 */
public final class ClusterRuntime implements AutoCloseable {
  private static final Logger LOG = Loggers.of(ClusterRuntime.class);
  private static final Duration PAUSE = Duration.ofSeconds(1);
  private static final Duration CONNECT_LIMIT = Duration.ofMillis(800);

  private final NodeConfig config;
  private final ClusterPlacement placement;
  private final PeerConnections connections;
  private final Faults faults;
  private final PeerSearch search;
  private final PeerDirectory directory;
  private final Introduction introduction;
  private final ThreadScheduler timer;
  private volatile Supplier<List<MemberView>> actors = List::of;

  /** Confined to the timer. */
  private boolean hasFailedToListen;

  /**
   * Creates a runtime that does nothing until it is started.
   *
   * @param hasHttp whether this node serves HTTP
   * @param ended completed with the error that terminates the background thread
   */
  public ClusterRuntime(
      NodeConfig config,
      boolean hasHttp,
      ClusterPlacement placement,
      PeerConnections connections,
      CompletableFuture<Throwable> ended) {
    this.config = config;
    Partitions partitions = placement.partitions;
    this.placement = placement;
    this.connections = connections;
    this.faults = new Faults(config, placement::peers);
    Supplier<PeerHttp> http = PeerHttp.lazy(config, CONNECT_LIMIT);
    this.search = new PeerSearch(config, connections, http, faults);
    this.directory = new PeerDirectory(config, hasHttp, new NodeRequests(partitions), placement);
    this.introduction = new Introduction(config, partitions, placement, connections);
    this.timer = new ThreadScheduler("converge-discovery", 1, ended);
  }

  /** Begins to look for the peers, without waiting for them. */
  public void start() {
    connections.cutWhere(faults::isCut);
    connections.delayBy(peer -> faults.delays().getOrDefault(peer, Duration.ZERO).toNanos());
    connections.onNewWay(directory::renew);
    introduction.start();
    placement.share(faults, directory::reachableAddresses, timer);
    // Peers that are running have usually connected by then, so no HTTP client is needed.
    timer.repeat(PAUSE.dividedBy(2), PAUSE, this::look);
  }

  private void look() {
    Set<String> peers = placement.peers();
    if (!peers.isEmpty()) {
      listen();
    }
    directory.look();
    search.look(peers);
    introduction.repeat();
  }

  /** Opens the port of a node that started alone, but remembers peers from an earlier run. */
  private void listen() {
    try {
      connections.listen();
    } catch (IllegalStateException e) {
      if (!hasFailedToListen) {
        LOG.error("{} cannot replicate: {}", config.name(), e.getMessage());
      }
      hasFailedToListen = true;
    }
  }

  /** Returns the cluster as this node sees it. */
  public ClusterView view() {
    NodeMembership membership = placement.membership();
    Set<String> reachable = new TreeSet<>(membership.reachable());
    reachable.add(config.name());
    Set<String> names = new TreeSet<>(reachable);
    names.addAll(membership.members());
    List<MemberView> members = new ArrayList<>();
    for (String name : names) {
      members.add(
          new MemberView(
              name,
              addressOf(name),
              membership.status(name),
              reachable.contains(name),
              membership.incarnation(name)));
    }
    List<String> absent =
        config.peers().stream()
            .map(Peer::name)
            .filter(name -> !names.contains(name) && !membership.isRetired(name))
            .sorted()
            .toList();
    return new ClusterView(config.name(), membership.clusterId(), members, absent);
  }

  /** Returns the names of this node and of its peers in any open partition. */
  public Set<String> nodes() {
    Set<String> names = new TreeSet<>(placement.peers());
    names.add(config.name());
    return names;
  }

  /** Returns whether any open partition has retired a node that has not joined it again. */
  public boolean isRetired(String name) {
    return placement.membership().isRetired(name);
  }

  /** Returns the replica sets of several partitions as one set of nodes. */
  public ReplicasStatus summarize(List<PartitionStatus> statuses) {
    return ReplicaSummary.of(config.name(), placement.peers(), statuses);
  }

  /**
   * Registers a node that is not configured, so that it can join or be reached at a new address.
   * Closed partitions learn of it when they open.
   *
   * @param address {@code host:port}
   */
  public void introduce(String name, String address) {
    introduction.accept(name, address);
  }

  /** Returns the nodes that were recently refused because their partition layout differs. */
  public List<LayoutMismatch> layoutMismatches() {
    return connections.layoutMismatches();
  }

  /** Describes each process that is refused because another one has its node name. */
  public List<String> duplicatePeers() {
    return connections.duplicatePeers();
  }

  /**
   * Returns a configured peer's other partition layout, for which a new node must refuse to start.
   * A node that already forms a cluster with others starts anyway, so that one misconfigured peer
   * cannot keep it down. Does not wait for connection attempts.
   */
  public Optional<LayoutMismatch> mismatchThatPreventsStartup() {
    return connections.layoutMismatches().stream()
        .filter(it -> config.peers().stream().anyMatch(peer -> peer.name().equals(it.peer())))
        .findFirst()
        .filter(_ -> !placement.membership().isEstablished());
  }

  private String addressOf(String name) {
    return name.equals(config.name())
        ? config.remote().toString()
        : directory
            .find(name)
            .map(peer -> peer.remote().toString())
            .or(() -> connections.standardAddress(name))
            .orElse("");
  }

  /** Returns the addresses of a peer; empty if it is unknown or has no HTTP API. */
  public Optional<Peer> httpPeer(String name) {
    return directory.find(name).filter(PeerHttp::isServedBy);
  }

  /** Returns the members of the Pekko cluster for application actors; none if there is none. */
  public List<MemberView> actors() {
    return actors.get();
  }

  /** Sets the source of {@link #actors}. */
  public void showActors(Supplier<List<MemberView>> members) {
    actors = members;
  }

  /** Returns the endpoint that answers peers over HTTP. */
  public TopologyEndpoint endpoint() {
    return new TopologyEndpoint(config.name(), connections::address, faults::isCut);
  }

  /** Returns the simulated network partitions between this node and its peers. */
  public Faults faults() {
    return faults;
  }

  /**
   * Drops the connection to a member, as a simulated fault. The member is reconnected
   * automatically; only a retirement removes it from the replica set.
   *
   * @throws IllegalArgumentException if it is this node, or not a member
   */
  public void remove(String name) {
    if (name.equals(config.name())) {
      throw new IllegalArgumentException(
          "A node cannot remove itself; send the request to another node, or stop this one");
    }
    if (view().member(name).isEmpty()) {
      throw new IllegalArgumentException(
          name + " is not a member of the cluster of " + config.name());
    }
    LOG.warn("Dropping the connection to {}, as requested through /v1/faults", name);
    connections.disconnect(name, "it was removed by fault injection");
  }

  @Override
  public void close() {
    timer.shutdownNow();
  }
}
