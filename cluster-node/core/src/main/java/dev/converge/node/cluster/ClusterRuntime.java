package dev.converge.node.cluster;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.engine.membership.ReplicaSet;
import dev.converge.node.cluster.ClusterView.MemberView;
import dev.converge.node.config.NodeConfig;
import dev.converge.node.config.NodeConfig.Peer;
import dev.converge.pekko.LinkQuestions;
import dev.converge.pekko.connection.PeerConnections;
import dev.converge.pekko.connection.Secret;
import dev.converge.pekko.membership.Replicas;
import dev.converge.pekko.peer.PeerLink;
import dev.converge.pekko.threads.Worker;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds a node's peers, and describes its cluster. It keeps no membership of its own: members are
 * those of the replica set, and the link tells which are reachable. Thread-safe.
 */
public final class ClusterRuntime implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ClusterRuntime.class);
  private static final Duration PAUSE = Duration.ofSeconds(1);
  private static final Duration CONNECT_LIMIT = Duration.ofMillis(800);

  private final NodeConfig config;
  private final Replicas replicas;
  private final PeerLink link;
  private final LinkQuestions questions;
  private final PeerConnections connections;
  private final Faults faults;
  private final PeerSearch search;
  private final PeerDirectory directory;
  private final Introduction introduction;
  private final Worker timer;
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
      Secret secret,
      Replicas replicas,
      PeerLink link,
      PeerConnections connections,
      CompletableFuture<Throwable> ended) {
    this.config = config;
    this.replicas = replicas;
    this.link = link;
    this.questions = new LinkQuestions(link);
    this.connections = connections;
    this.faults = new Faults(config, link::peers);
    Supplier<PeerHttp> http = PeerHttp.lazy(config, CONNECT_LIMIT);
    this.search = new PeerSearch(config, connections, http, faults);
    this.directory = new PeerDirectory(config, hasHttp, questions);
    this.introduction = new Introduction(config, replicas, secret, connections, http);
    this.timer = new Worker("converge-discovery", 1, ended);
  }

  /** Begins to look for the peers, without waiting for them. */
  public void start() {
    connections.cutWhere(faults::isCut);
    connections.onNewWay(directory::renew);
    introduction.start();
    // Peers that are running have usually connected by then, so no HTTP client is needed.
    timer.repeat(PAUSE.dividedBy(2), PAUSE, this::look);
  }

  private void look() {
    Set<String> peers = link.peers();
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
    Map<String, Long> incarnations = incarnations();
    Set<String> reachable = new TreeSet<>(questions.peers());
    reachable.add(config.name());
    Set<String> names = new TreeSet<>(reachable);
    names.addAll(incarnations.keySet());
    List<MemberView> members = new ArrayList<>();
    for (String name : names) {
      String outside = name.equals(config.name()) ? ClusterView.OUT : "Joining";
      members.add(
          new MemberView(
              name,
              addressOf(name),
              incarnations.containsKey(name) ? "Up" : outside,
              reachable.contains(name),
              incarnations.getOrDefault(name, 0L)));
    }
    List<String> absent =
        config.peers().stream()
            .map(Peer::name)
            .filter(name -> !names.contains(name) && !replicas.isRetired(name))
            .sorted()
            .toList();
    return new ClusterView(config.name(), clusterId(), members, absent);
  }

  /** Returns the latest incarnation of each member of the replica set, by name. */
  private Map<String, Long> incarnations() {
    ReplicaSet set = replicas.set();
    Map<String, Long> incarnations = new TreeMap<>();
    if (set != null) {
      set.voters().forEach(member -> incarnations.put(member.name(), member.incarnation()));
    }
    return incarnations;
  }

  private @Nullable UUID clusterId() {
    ReplicaSet first = replicas.firstSet();
    if (first == null) {
      return null;
    }
    String founders =
        first.members().stream().map(ReplicaId::toString).collect(Collectors.joining(" "));
    return UUID.nameUUIDFromBytes(founders.getBytes(StandardCharsets.UTF_8));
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
    return new TopologyEndpoint(
        config.name(), connections::address, faults::isCut, search::isOutdated);
  }

  /** Returns the simulated partitions between this node and its peers. */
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
