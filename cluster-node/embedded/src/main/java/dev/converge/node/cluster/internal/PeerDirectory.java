package dev.converge.node.cluster.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.converge.node.config.NodeConfig;
import dev.converge.node.config.NodeConfig.Endpoint;
import dev.converge.node.config.NodeConfig.Peer;
import dev.converge.replica.PeerQuestions;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The addresses of the peers: the configured ones, and those that peers report over the link
 * because they have joined later or moved. Thread-safe.
 */
final class PeerDirectory {
  private static final String TOPIC = "node-addresses";
  private static final Duration ANSWER_LIMIT = Duration.ofSeconds(5);
  private static final String ADDRESS = "([\\w.:\\[\\]-]{1,255}):([0-9]{1,5})";
  private static final Pattern ANSWER = Pattern.compile(ADDRESS + " " + ADDRESS);

  private final NodeConfig config;
  private final PeerQuestions questions;
  private final ClusterPlacement placement;
  private final Map<String, Peer> learned = new ConcurrentHashMap<>();

  /** The peers that have been asked since they last connected. */
  private final Set<String> asked = ConcurrentHashMap.newKeySet();

  PeerDirectory(
      NodeConfig config, boolean hasHttp, PeerQuestions questions, ClusterPlacement placement) {
    this.placement = placement;
    this.config = config;
    this.questions = questions;
    questions.answer(
        TOPIC,
        _ -> {
          Endpoint http = hasHttp ? httpForPeers(config) : config.remote();
          return CompletableFuture.completedFuture((config.remote() + " " + http).getBytes(UTF_8));
        });
  }

  /** Returns a line for each reachable peer, for the workers that host no partition to ask over. */
  String reachableAddresses() {
    return questions.peers().stream()
        .flatMap(name -> Stream.ofNullable(learned.get(name)))
        .map(peer -> peer.name() + " " + peer.remote() + " " + peer.http())
        .collect(Collectors.joining("\n"));
  }

  private Optional<Peer> shared(String name) {
    return placement
        .sharedAddresses()
        .filter(line -> line.startsWith(name + " "))
        .flatMap(line -> parse(name, line.substring(name.length() + 1)).stream())
        .findFirst();
  }

  /** Returns the address at which peers reach a node's HTTP API; its remote address if none. */
  static Endpoint httpForPeers(NodeConfig node) {
    Endpoint http = node.http();
    if (Set.of("0.0.0.0", "::", "[::]").contains(http.host())) {
      return new Endpoint(node.remote().host(), http.port());
    }
    // A peer on another machine would reach itself at a loopback address.
    return http.isLoopback() && !node.remote().isLoopback() ? node.remote() : http;
  }

  /** Signals that a peer has connected or disconnected, and may have moved. */
  void renew(String peer) {
    asked.remove(peer);
  }

  /** Asks the reachable peers that have not reported their addresses yet. */
  void look() {
    for (String name : questions.peers()) {
      if (asked.add(name)) {
        questions
            .ask(name, TOPIC, new byte[0], ANSWER_LIMIT)
            .whenComplete((answer, error) -> {
              if (error == null) {
                parse(name, new String(answer, UTF_8)).ifPresent(it -> learned.put(name, it));
              } else {
                asked.remove(name);
              }
            });
      }
    }
  }

  private static Optional<Peer> parse(String name, String answer) {
    Matcher parts = ANSWER.matcher(answer);
    if (!parts.matches()) {
      return Optional.empty();
    }
    Endpoint remote = new Endpoint(parts.group(1), Integer.parseInt(parts.group(2)));
    Endpoint http = new Endpoint(parts.group(3), Integer.parseInt(parts.group(4)));
    return Optional.of(new Peer(name, remote, http));
  }

  /**
   * Returns a peer's addresses. The configured ones win unless the peer has moved, because they may
   * name a proxy, or the host in its certificate. A region has those of one of its workers.
   */
  Optional<Peer> find(String name) {
    Peer reported = shared(name).orElse(learned.get(name));
    return config.peers().stream()
        .filter(peer -> peer.name().equals(name))
        .filter(peer -> reported == null || isCurrent(peer, reported))
        .findFirst()
        .or(() -> Optional.ofNullable(reported));
  }

  private boolean isCurrent(Peer configured, Peer reported) {
    return !placement.isContact(configured) && reported.remote().equals(configured.remote());
  }
}
