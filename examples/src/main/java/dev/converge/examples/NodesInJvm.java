package dev.converge.examples;

import dev.converge.client.ConvergeClient;
import dev.converge.node.ConvergeNode;
import dev.converge.node.NodeBuilder;
import dev.converge.node.config.EntitiesConfig;
import dev.converge.node.config.NodeConfig;
import dev.converge.node.config.NodeConfigBuilder;
import dev.converge.node.lifecycle.StartupException;
import dev.converge.node.testkit.internal.NodeGroup;
import dev.converge.pekko.EntityType;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.UnaryOperator;

/**
 * A cluster of nodes in this JVM, named {@code node-1}, {@code node-2} and so on. Each node stores
 * its database in a temporary directory, serves HTTP and has fault injection enabled. Thread-safe.
 */
public final class NodesInJvm implements AutoCloseable {
  private final Path data;
  private final UnaryOperator<NodeBuilder> setup;
  private final List<NodeConfig> configs;
  private final List<ConvergeNode> nodes = new CopyOnWriteArrayList<>();
  private final List<ConvergeClient> clients = new ArrayList<>();

  private NodesInJvm(
      Path data,
      int count,
      UnaryOperator<NodeBuilder> setup,
      UnaryOperator<NodeConfigBuilder> settings) {
    this.data = data;
    NodeGroup group = new NodeGroup(count);
    this.setup = node -> setup.apply(node.settings(group.secret()));
    this.configs = configs(data, group, settings);
  }

  /** Starts {@code count} nodes that also host the given custom entity types. */
  public static NodesInJvm start(int count, List<? extends EntityType<?, ?, ?>> types)
      throws StartupException {
    return start(count, types, EntitiesConfig.DEFAULT.plugins());
  }

  /**
   * Starts nodes that also load entity types from the jars in a directory.
   *
   * @throws StartupException if a node fails to start, in which case all nodes are stopped
   */
  public static NodesInJvm start(int count, List<? extends EntityType<?, ?, ?>> types, Path plugins)
      throws StartupException {
    return start(count, types, node -> node.entities(EntitiesConfig.DEFAULT.withPlugins(plugins)));
  }

  /** Starts nodes with additional settings. */
  public static NodesInJvm start(
      int count,
      List<? extends EntityType<?, ?, ?>> types,
      UnaryOperator<NodeConfigBuilder> settings)
      throws StartupException {
    UnaryOperator<NodeBuilder> hosting =
        node -> {
          types.forEach(node::host);
          return node;
        };
    return startAll(new NodesInJvm(temporaryFolder(), count, hosting, settings));
  }

  /** Starts nodes whose builders get their types, settings or clock from {@code setup}. */
  public static NodesInJvm startWith(int count, UnaryOperator<NodeBuilder> setup)
      throws StartupException {
    return startAll(new NodesInJvm(temporaryFolder(), count, setup, UnaryOperator.identity()));
  }

  private static NodesInJvm startAll(NodesInJvm all) throws StartupException {
    boolean done = false;
    try {
      for (NodeConfig config : all.configs) {
        all.nodes.add(all.setup.apply(ConvergeNode.builder(config)).start());
        all.clients.add(ConvergeClient.of(url(config)));
      }
      done = true;
      return all;
    } finally {
      if (!done) {
        all.close();
      }
    }
  }

  private static List<NodeConfig> configs(
      Path data, NodeGroup group, UnaryOperator<NodeConfigBuilder> settings) {
    List<NodeConfig> configs = new ArrayList<>();
    for (int i = 0; i < group.peers().size(); i++) {
      Path own = data.resolve(group.peers().get(i).name());
      configs.add(settings.apply(group.config(i)).dataDir(own).build());
    }
    return configs;
  }

  /** Returns the nodes, in order. */
  public List<ConvergeNode> nodes() {
    return nodes;
  }

  /** Stops the node at {@code index}. */
  public void stop(int index) {
    nodes.get(index).stop();
  }

  /** Restarts a stopped node with its existing data. */
  public ConvergeNode startAgain(int index) throws StartupException {
    ConvergeNode node = setup.apply(ConvergeNode.builder(configs.get(index))).start();
    nodes.set(index, node);
    return node;
  }

  /** Returns the URLs of the nodes' HTTP APIs, in node order. */
  public List<URI> urls() {
    return configs.stream().map(NodesInJvm::url).toList();
  }

  private static URI url(NodeConfig config) {
    return URI.create("http://" + config.http());
  }

  /** Returns one client for each node, in node order. */
  public List<ConvergeClient> clients() {
    return clients;
  }

  private static Path temporaryFolder() {
    try {
      return Files.createTempDirectory("converge-example-");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Stops all nodes and deletes their data. */
  @Override
  public void close() {
    clients.forEach(ConvergeClient::close);
    nodes.forEach(ConvergeNode::stop);
    try {
      delete(data);
    } catch (IOException e) {
      // Ignored: the operating system eventually removes temporary directories.
    }
  }

  /** Deletes a directory recursively. */
  public static void delete(Path folder) throws IOException {
    NodeGroup.delete(folder);
  }
}
