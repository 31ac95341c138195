package dev.converge.node.lifecycle;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.converge.node.ConvergeNode;
import dev.converge.node.NodeBuilder;
import dev.converge.node.config.NodeConfig;
import dev.converge.node.config.NodeConfig.Peer;
import dev.converge.node.testing.Waits;
import dev.converge.node.testkit.internal.NodeGroup;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/**
 * Turns each node of a {@link ClockedCluster} into a region of two workers. Requests go to the
 * first, so half of them take a hop, and every start and stop moves partitions.
 */
final class SecondWorkers {
  private static final int PARTITIONS = 4;

  private final List<Peer> addresses = new NodeGroup(3).peers();
  private final Map<Integer, ConvergeNode> running = new ConcurrentHashMap<>();

  /** Returns the settings that make a node the first worker of a region with the node's name. */
  Config settings(NodeConfig node) {
    Path shared = node.dataDir().resolveSibling(node.dataDir().getFileName() + "-shared");
    try {
      Files.createDirectories(shared);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return ConfigFactory.parseMap(
        Map.of(
            "converge.node.name",
            node.name() + "-a",
            "converge.partitions.count",
            PARTITIONS,
            "converge.region.name",
            node.name(),
            "converge.region.shared-dir",
            shared.toString()));
  }

  /** Starts the second worker of a region, and waits until it has its share. */
  void start(int region, NodeConfig first, Function<NodeConfig, NodeBuilder> builder)
      throws StartupException {
    NodeConfig config =
        first.toBuilder()
            .dataDir(first.dataDir().resolveSibling(first.dataDir().getFileName() + "-b"))
            .http(addresses.get(region).http())
            .remote(addresses.get(region).remote())
            .build();
    Config name = ConfigFactory.parseMap(Map.of("converge.node.name", first.name() + "-b"));
    ConvergeNode worker =
        builder.apply(config).settings(name.withFallback(settings(first))).start();
    running.put(region, worker);
    Waits.await(worker.name() + " has its share")
        .until(() ->
            worker.hostedPartitions().size() == PARTITIONS / 2
                && worker.unavailablePartitions().isEmpty());
  }

  Optional<ConvergeNode> of(int region) {
    return Optional.ofNullable(running.get(region));
  }

  void stop(int region) {
    Optional.ofNullable(running.remove(region)).ifPresent(ConvergeNode::stop);
  }
}
