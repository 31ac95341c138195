package dev.converge.node.testkit.internal;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.converge.node.ConvergeNode;
import dev.converge.node.RestartingNode;
import dev.converge.node.config.AccessConfig;
import dev.converge.node.config.NodeConfig;
import dev.converge.node.config.NodeConfig.Endpoint;
import dev.converge.node.config.NodeConfig.Peer;
import dev.converge.node.config.NodeConfigBuilder;
import dev.converge.node.config.internal.NodeSettings;
import dev.converge.node.lifecycle.RunningNode;
import dev.converge.node.lifecycle.internal.PortBlocks;
import dev.converge.node.testkit.ClusterTestKit;
import dev.converge.replica.connection.Secret;
import dev.converge.replica.threads.Daemon;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.IntConsumer;
import java.util.stream.Stream;

/**
 * The addresses, the running nodes and the network partitions of a cluster in this JVM. {@link
 * ClusterTestKit} and the project's own fixtures build on it, and differ in how they start a node.
 * Indexes start at 0. Thread-safe.
 */
public final class NodeGroup {
  /** Each node takes two ports of one block. */
  private static final int MAX_SIZE = 50;

  private final Config secret = ConfigFactory.parseMap(Map.of(Secret.PATH, Secret.generate()));
  private final List<Peer> peers = new ArrayList<>();
  private final Map<Integer, RunningNode> running = new ConcurrentSkipListMap<>();

  /** The latest instance of each node, which a restart replaces. */
  private final Map<Integer, ConvergeNode> current = new ConcurrentSkipListMap<>();

  /** Pairs of nodes that cannot reach each other. Guarded by this. */
  private final Set<Set<Integer>> cuts = new HashSet<>();

  /** The delay between pairs of nodes in each direction. Guarded by this. */
  private final Map<Set<Integer>, Duration> delays = new HashMap<>();

  /** Reserves ports for nodes named {@code node-1}, {@code node-2} and so on. */
  public NodeGroup(int size) {
    requireSize(size);
    int port = PortBlocks.row(2 * size, new Random());
    for (int i = 0; i < size; i++) {
      Endpoint remote = new Endpoint("127.0.0.1", port + 2 * i);
      peers.add(new Peer("node-" + (i + 1), remote, new Endpoint("127.0.0.1", remote.port() + 1)));
    }
  }

  public static void requireSize(int size) {
    if (size < 1 || size > MAX_SIZE) {
      throw new IllegalArgumentException(
          "a test cluster must have 1 to " + MAX_SIZE + " nodes, but " + size + " were requested");
    }
  }

  /** Returns all nodes, whether they run or not. */
  public List<Peer> peers() {
    return List.copyOf(peers);
  }

  /**
   * Returns a configuration with a node's name, addresses and peers. It has fault injection, needs
   * no token.
   */
  public NodeConfigBuilder config(int index) {
    return place(index, NodeConfig.builder(peers.get(index).name()))
        .access(AccessConfig.ANONYMOUS_OPERATORS);
  }

  /**
   * Adds to a test's settings what {@link #config} and {@link #secret} have. Callers need a token
   * only if the settings name a source of tokens.
   */
  public Config withDefaults(Config settings) {
    return settings
        .withFallback(secret)
        .withFallback(
            ConfigFactory.parseMap(
                Map.of(
                    "converge.security.without-token",
                    NodeSettings.nameTokens(settings) ? "none" : "operate")));
  }

  /** Returns the setting with which these nodes admit each other, and no others. */
  public Config secret() {
    return secret;
  }

  /** Adds a node's addresses and peers, and fault injection, to a configuration. */
  public NodeConfigBuilder place(int index, NodeConfigBuilder config) {
    Peer self = peers.get(index);
    return config.http(self.http()).remote(self.remote()).peers(peers).faultsEnabled(true);
  }

  /** Records a started node, and applies the current network partitions and delays to it. */
  public void add(int index, RunningNode node) {
    if (node instanceof RestartingNode restarting) {
      restarting.onStart(started -> connect(index, started));
    } else {
      connect(index, (ConvergeNode) node);
    }
    running.put(index, node);
  }

  private synchronized void connect(int index, ConvergeNode node) {
    current.put(index, node);
    for (int other = 0; other < peers.size(); other++) {
      if (other != index && cuts.contains(Set.of(index, other))) {
        node.faults().cut(Set.of(peers.get(other).name()));
      }
      Duration delay = other == index ? null : delays.get(Set.of(index, other));
      if (delay != null) {
        node.faults().delay(Set.of(peers.get(other).name()), delay);
      }
    }
  }

  /** Sets the round trip of all links of these nodes. */
  public synchronized void delay(List<Integer> nodes, Duration roundTrip) {
    for (int one : nodes) {
      for (int other = 0; other < peers.size(); other++) {
        if (other != one) {
          delays.put(Set.of(one, other), roundTrip.dividedBy(2));
        }
      }
    }
    current.forEach(this::connect);
  }

  /** Returns the indexes of the running nodes, in ascending order. */
  public List<Integer> running() {
    return List.copyOf(running.keySet());
  }

  /** Returns a node; empty if it is stopped. */
  public Optional<ConvergeNode> find(int index) {
    return Optional.ofNullable(running.get(index))
        .map(it -> it instanceof RestartingNode again ? again.node() : (ConvergeNode) it);
  }

  /**
   * Returns a running node.
   *
   * @throws IllegalStateException if it is stopped
   */
  public ConvergeNode node(int index) {
    return find(index)
        .orElseThrow(() ->
            new IllegalStateException(
                peers.get(index).name() + " is stopped; restart it before you use it"));
  }

  /** Stops a node, if it runs. */
  public void stop(int index) {
    RunningNode node = running.remove(index);
    if (node != null) {
      node.stop();
      current.remove(index);
    }
  }

  /** Separates these nodes from all others, in addition to the existing network partitions. */
  public synchronized void partition(Collection<Integer> side) {
    for (int one : side) {
      for (int other = 0; other < peers.size(); other++) {
        if (!side.contains(other)) {
          cuts.add(Set.of(one, other));
        }
      }
    }
    // Both ends block the link, so that it stays blocked while one of them restarts.
    current.forEach(this::connect);
  }

  /** Ends all network partitions, also those that a test has created on a node itself. */
  public synchronized void heal() {
    cuts.clear();
    current.values().forEach(node -> node.faults().heal());
  }

  /**
   * Runs a task for each index on a thread of its own, because a starting or stopping node waits
   * for its peers.
   *
   * @throws java.util.concurrent.CompletionException if a task fails, once all have ended
   */
  public static void inParallel(List<Integer> indexes, IntConsumer task) {
    CompletableFuture.allOf(
            indexes.stream()
                .map(index ->
                    CompletableFuture.runAsync(
                        () -> task.accept(index),
                        work -> Daemon.thread("test cluster", work).start()))
                .toArray(CompletableFuture<?>[]::new))
        .join();
  }

  /** Deletes a directory recursively. */
  public static void delete(Path directory) throws IOException {
    try (Stream<Path> files = Files.walk(directory)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.deleteIfExists(file);
      }
    }
  }
}
