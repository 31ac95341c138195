package dev.converge.node.telemetry;

import dev.converge.node.config.NodeConfig;
import dev.converge.node.lifecycle.StartupException;
import dev.converge.node.storage.NodeStorage;
import dev.converge.replica.partition.PartitionId;
import dev.converge.replica.partition.PartitionLayout;
import dev.converge.replica.remote.Region;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Where the cold tier is. A node has a directory for each partition. A region has one for all
 * devices, so that neither a move nor a split of partitions has to copy a file.
 */
public sealed class ColdLocations {
  private static final String DEFAULT = "telemetry";

  private final NodeConfig node;

  private ColdLocations(NodeConfig node) {
    this.node = node;
  }

  /** Returns the directories of a node that hosts all its partitions. */
  public static ColdLocations local(NodeConfig node) {
    return new ColdLocations(node);
  }

  /** Returns the directory that the workers of a region share. */
  public static ColdLocations inRegion(NodeConfig node, Region region) {
    return new Shared(node, region);
  }

  /** Checks that queries will find all cold files. */
  void requireComplete(PartitionLayout layout) throws StartupException {}

  /** Returns what keeps other processes from writing a partition's files. */
  ColdLock lock(PartitionId partition) {
    return ColdLock.NONE;
  }

  Path root(PartitionId partition) {
    return node.edge()
        .telemetry()
        .cold()
        .map(cold -> NodeStorage.below(cold.resolve(node.name()), partition))
        .orElseGet(() -> NodeStorage.localDir(node, partition).resolve(DEFAULT));
  }

  /** Returns the directory of a region that shares {@code sharedDir}. */
  static Path sharedRoot(NodeConfig node, Path sharedDir) {
    Optional<Path> cold = node.edge().telemetry().cold();
    return sharedDir.resolve(cold.map(it -> it.resolve(node.name())).orElse(Path.of(DEFAULT)));
  }

  private static final class Shared extends ColdLocations {
    private final Region region;
    private final Path shared;

    Shared(NodeConfig node, Region region) {
      super(node);
      this.region = region;
      this.shared = sharedRoot(node, region.sharedDir());
    }

    @Override
    Path root(PartitionId partition) {
      return shared;
    }

    @Override
    ColdLock lock(PartitionId partition) {
      return ColdLock.in(shared, partition.number());
    }

    /** Refuses a worker that would answer queries without the files that it wrote as a node. */
    @Override
    void requireComplete(PartitionLayout layout) throws StartupException {
      for (int number = 0; number < layout.count(); number++) {
        Path former = super.root(layout.id(number));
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
