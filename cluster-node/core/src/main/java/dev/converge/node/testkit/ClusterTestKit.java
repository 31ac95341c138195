package dev.converge.node.testkit;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.converge.node.ConvergeNode;
import dev.converge.node.NodeBuilder;
import dev.converge.node.config.ConfigLoader;
import dev.converge.node.config.InvalidConfigException;
import dev.converge.node.config.LoadedConfig;
import dev.converge.node.config.NodeConfig.Peer;
import dev.converge.node.config.internal.NodeSettings;
import dev.converge.node.lifecycle.StartupException;
import dev.converge.node.testkit.internal.NodeGroup;
import dev.converge.pekko.EntityType;
import dev.converge.replica.threads.Failures;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.ObjIntConsumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * A cluster of real nodes in this JVM, for tests of convergence. Each node has free ports, a
 * database in a temporary directory, and the HTTP API. Nodes are numbered from 1, and named {@code
 * node-1}, {@code node-2} and so on.
 *
 * <pre>{@code
 * try (var cluster = ClusterTestKit.start(3, Room.TYPE)) {
 *   cluster.partition(3);
 *   // write through cluster.node(1) and cluster.node(3)
 *   cluster.restart(3);
 *   cluster.heal();
 *   cluster.awaitConverged();
 * }
 * }</pre>
 *
 * <p>The kit needs no test framework: a wait that times out throws an {@link AssertionError}. Any
 * thread may use the nodes, but only one at a time may stop or restart them.
 */
public final class ClusterTestKit implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);
  private static final Duration POLL = Duration.ofMillis(50);

  private final NodeGroup group;
  private final Config settings;
  private final List<ObjIntConsumer<NodeBuilder>> setup;
  private final Path directory;
  private volatile boolean isClosed;

  /** The configuration of a test cluster. Not thread-safe. */
  public static final class Builder {
    private final int size;
    private final List<ObjIntConsumer<NodeBuilder>> setup = new ArrayList<>();
    private Config settings = ConfigFactory.empty();

    private Builder(int size) {
      NodeGroup.requireSize(size);
      this.size = size;
    }

    /**
     * Adds settings in the format of {@code node.conf}, such as document types. They override those
     * added earlier. The kit sets the names, addresses, peers and data directories itself. Unless
     * the settings say otherwise, callers need no token.
     */
    public Builder settings(String hocon) {
      return settings(ConfigFactory.parseString(hocon));
    }

    /**
     * Works like {@link #settings(String)} for parsed settings, such as {@code
     * ConfigFactory.parseResources("test.conf")}. The nodes read no {@code application.conf} unless
     * you pass it here, with its real webhooks and databases.
     */
    public Builder settings(Config more) {
      settings = more.withFallback(settings);
      return this;
    }

    /** Adds an action that runs before each start of each node, for example to serve a type. */
    public Builder configure(Consumer<NodeBuilder> action) {
      setup.add((builder, _) -> action.accept(builder));
      return this;
    }

    /** Adds an action for the starts of one node, for example to give it another clock. */
    public Builder configure(int node, Consumer<NodeBuilder> action) {
      requireNode(node, size);
      setup.add((builder, starting) -> {
        if (starting == node) {
          action.accept(builder);
        }
      });
      return this;
    }

    /**
     * Starts the nodes, and waits until all accept writes. After a failure, no node is running.
     *
     * @throws IllegalArgumentException if the settings are invalid
     * @throws IllegalStateException if a node cannot start
     */
    public ClusterTestKit start() {
      ClusterTestKit cluster = new ClusterTestKit(this);
      try {
        cluster.launch(IntStream.range(0, size).boxed().toList());
        return cluster;
      } catch (RuntimeException | Error e) {
        cluster.close();
        throw e;
      }
    }
  }

  private ClusterTestKit(Builder builder) {
    this.group = new NodeGroup(builder.size);
    this.settings = group.withDefaults(builder.settings);
    this.setup = List.copyOf(builder.setup);
    try {
      this.directory = Files.createTempDirectory("converge-test-");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns a builder for a cluster of 1 to 50 nodes. */
  public static Builder builder(int nodes) {
    return new Builder(nodes);
  }

  /**
   * Starts a cluster whose nodes {@linkplain NodeBuilder#host host} these types besides the
   * built-in ones; see {@link Builder#start}. The HTTP API responds with 404 for a hosted type. To
   * reach one over HTTP, call {@link NodeBuilder#serve} in {@link Builder#configure(Consumer)}.
   */
  public static ClusterTestKit start(int nodes, EntityType<?, ?, ?>... types) {
    List<EntityType<?, ?, ?>> hosted = List.of(types);
    return builder(nodes).configure(node -> hosted.forEach(node::host)).start();
  }

  /**
   * Returns a running node. A restart replaces the instance, so do not keep it across one.
   *
   * @throws IllegalStateException if the node is stopped
   */
  public ConvergeNode node(int node) {
    return group.node(index(node));
  }

  /** Returns the running nodes, in order. */
  public List<ConvergeNode> nodes() {
    return group.running().stream().map(group::node).toList();
  }

  /** Returns the address of a node's HTTP API, which stays the same across restarts. */
  public URI uri(int node) {
    return URI.create("http://" + group.peers().get(index(node)).http());
  }

  /**
   * Creates a network partition between these nodes and all others. It adds to the existing ones,
   * and lasts until {@link #heal}, also across restarts. HTTP clients still reach every node.
   *
   * @throws IllegalArgumentException if one of the two sides would be empty
   */
  public void partition(int... side) {
    List<Integer> indexes = indexes(side);
    if (indexes.isEmpty() || indexes.size() == group.peers().size()) {
      throw new IllegalArgumentException(
          "a network partition needs a node on each side; list only the nodes of one side, not "
              + Arrays.toString(side));
    }
    group.partition(indexes);
  }

  /**
   * Adds a round trip to all links of these nodes, or of all nodes if none is given, as if they
   * were distant sites. It lasts across restarts and {@link #heal}, and replaces the links' earlier
   * delay.
   *
   * @param roundTrip from zero, which removes the delay, to one second
   * @throws IllegalArgumentException if it is out of range
   */
  public void delay(Duration roundTrip, int... nodes) {
    if (roundTrip.isNegative() || roundTrip.compareTo(Duration.ofSeconds(1)) > 0) {
      throw new IllegalArgumentException(
          "the round trip must be from 0 to 1 s, but was " + roundTrip.toMillis() + " ms");
    }
    group.delay(
        nodes.length == 0
            ? IntStream.range(0, group.peers().size()).boxed().toList()
            : indexes(nodes),
        roundTrip);
  }

  /** Ends all network partitions. */
  public void heal() {
    group.heal();
  }

  /** Stops a node gracefully, and keeps its data. Has no effect on a stopped node. */
  public void stop(int node) {
    group.stop(index(node));
  }

  /**
   * Stops a node if it runs, starts it on its data, and waits until it is ready.
   *
   * @throws IllegalStateException if it cannot start
   */
  public void restart(int node) {
    stop(node);
    launch(List.of(index(node)));
  }

  /**
   * Waits until the nodes have the same entities, each with the same events and state, and the same
   * content in the store. It reads everything, so its cost grows with the data. Convergence does
   * not imply that the events are final.
   *
   * @param nodes the nodes to compare, such as one side of a network partition; by default, all
   *     that run
   * @throws AssertionError after one minute, with each node's copy of what differs or cannot be
   *     read
   */
  public void awaitConverged(int... nodes) {
    awaitConverged(TIMEOUT, nodes);
  }

  /** Works like {@link #awaitConverged(int...)}, with another timeout. */
  public void awaitConverged(Duration timeout, int... nodes) {
    List<Integer> indexes = nodes.length == 0 ? group.running() : indexes(nodes);
    if (indexes.isEmpty()) {
      throw new IllegalStateException("all nodes are stopped; restart those to compare");
    }
    indexes.forEach(group::node);
    await(
        "The nodes have not converged",
        timeout,
        () -> {
          List<ConvergeNode> compared = indexes.stream().map(group::node).toList();
          return Convergence.difference(compared).map(found -> found + partitionsOf(compared));
        });
  }

  private static String partitionsOf(List<ConvergeNode> nodes) {
    for (ConvergeNode one : nodes) {
      for (ConvergeNode other : nodes) {
        if (one.faults().isCut(other.name())) {
          return "\nA network partition separates %s from %s; call heal() first."
              .formatted(one.name(), other.name());
        }
      }
    }
    return "";
  }

  /** Stops all nodes, and deletes their data. */
  @Override
  public void close() {
    if (isClosed) {
      return;
    }
    isClosed = true;
    NodeGroup.inParallel(group.running(), group::stop);
    try {
      NodeGroup.delete(directory);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot delete the test cluster's data in " + directory, e);
    }
  }

  /** Returns the directory with the data of all nodes. */
  Path directory() {
    return directory;
  }

  private void launch(List<Integer> indexes) {
    if (isClosed) {
      throw new IllegalStateException("the test cluster is closed; start a new one");
    }
    // On the caller's thread, so that its actions need not be thread-safe.
    List<NodeBuilder> builders = indexes.stream().map(this::nodeBuilder).toList();
    try {
      NodeGroup.inParallel(indexes, index -> launch(index, builders.get(indexes.indexOf(index))));
    } catch (CompletionException e) {
      Throwable cause = Failures.cause(e);
      throw new IllegalStateException(cause.getMessage(), cause);
    }
    for (int index : indexes) {
      await(
          group.peers().get(index).name() + " is not ready",
          TIMEOUT,
          () -> group.node(index).notReadyCause().map(cause -> " " + cause));
    }
  }

  private void launch(int index, NodeBuilder builder) {
    try {
      group.add(index, builder.startRestarting());
    } catch (StartupException e) {
      throw new CompletionException(e);
    }
  }

  private NodeBuilder nodeBuilder(int index) {
    Peer self = group.peers().get(index);
    Map<String, Object> own =
        Map.of(
            "converge.node.name",
            self.name(),
            "converge.node.data-dir",
            directory.resolve(self.name()).toString());
    try {
      LoadedConfig loaded = ConfigLoader.load(ConfigFactory.parseMap(own).withFallback(settings));
      NodeBuilder builder =
          ConvergeNode.builder(group.place(index, loaded.node().toBuilder()).build())
              .settings(NodeSettings.ISOLATED);
      setup.forEach(action -> action.accept(builder, index + 1));
      return builder;
    } catch (InvalidConfigException e) {
      throw new IllegalArgumentException(e.getMessage(), e);
    }
  }

  /**
   * Polls until nothing is in the way. A failure counts as an obstacle: a node may be restarting.
   */
  private static void await(String failure, Duration timeout, Supplier<Optional<String>> obstacle) {
    long start = System.nanoTime();
    while (true) {
      Optional<String> found;
      RuntimeException cause = null;
      try {
        found = obstacle.get();
      } catch (RuntimeException e) {
        cause = e;
        found = Optional.of(" " + e);
      }
      if (found.isEmpty()) {
        return;
      }
      Duration waited = Duration.ofNanos(System.nanoTime() - start);
      if (waited.compareTo(timeout) >= 0 || Thread.currentThread().isInterrupted()) {
        throw new AssertionError(
            failure + " after " + waited.toSeconds() + " s:" + found.get(), cause);
      }
      LockSupport.parkNanos(POLL.toNanos());
    }
  }

  private List<Integer> indexes(int... nodes) {
    return Arrays.stream(nodes).map(this::index).distinct().boxed().toList();
  }

  private int index(int node) {
    requireNode(node, group.peers().size());
    return node - 1;
  }

  private static void requireNode(int node, int size) {
    if (node < 1 || node > size) {
      throw new IllegalArgumentException(
          "the test cluster has no node " + node + "; its nodes are numbered 1 to " + size);
    }
  }
}
