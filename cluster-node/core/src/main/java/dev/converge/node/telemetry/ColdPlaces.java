package dev.converge.node.telemetry;

import dev.converge.node.config.NodeConfig;
import dev.converge.node.lifecycle.StartupException;
import dev.converge.node.storage.NodeStorage;
import dev.converge.pekko.partition.PartitionId;
import dev.converge.pekko.partition.PartitionLayout;
import dev.converge.pekko.region.Region;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Where the cold tier is. A node has a directory for each partition. A region has one for all
 * devices, so that neither a move nor a split of partitions has to copy a file.
 */
final class ColdPlaces {
  private static final String DEFAULT = "telemetry";

  private ColdPlaces() {}

  static Path ofNode(NodeConfig node, PartitionId partition) {
    return node.edge()
        .telemetry()
        .cold()
        .map(cold -> NodeStorage.below(cold.resolve(node.name()), partition))
        .orElseGet(() -> NodeStorage.localDir(node, partition).resolve(DEFAULT));
  }

  static Path ofRegion(NodeConfig node, Region region) {
    Optional<Path> cold = node.edge().telemetry().cold();
    return region
        .sharedDir()
        .resolve(cold.map(it -> it.resolve(node.name())).orElse(Path.of(DEFAULT)));
  }

  /** Refuses a worker that would answer queries without the files that it wrote as a node. */
  static void requireNoneLeftBehind(NodeConfig node, Region region, PartitionLayout layout)
      throws StartupException {
    Path shared = ofRegion(node, region);
    for (int number = 0; number < layout.count(); number++) {
      Path former = ofNode(node, layout.id(number));
      try {
        if (hasFiles(former) && !(Files.exists(shared) && Files.isSameFile(former, shared))) {
          throw new StartupException(
              "%s cannot start: %s has cold telemetry that its region cannot read; move its contents to %s"
                  .formatted(region.worker(), former, shared));
        }
      } catch (IOException e) {
        throw new StartupException(
            region.worker() + " cannot start: " + former + " cannot be read: " + e, e);
      }
    }
  }

  private static boolean hasFiles(Path directory) throws IOException {
    if (!Files.isDirectory(directory)) {
      return false;
    }
    try (Stream<Path> files = Files.list(directory)) {
      return files.findAny().isPresent();
    }
  }
}
