package dev.converge.node;

import dev.converge.node.config.FileSettings;
import dev.converge.node.files.FileService;
import dev.converge.node.lifecycle.StartupException;
import dev.converge.node.storage.NodeStorage;
import dev.converge.node.telemetry.TelemetryService;
import dev.converge.pekko.NodeQuestions;
import dev.converge.pekko.partition.PartitionId;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

/** The services that keep files beside the journals: telemetry and attachments. */
final class FileWiring {
  private FileWiring() {}

  /** Starts the telemetry service, before the first partition opens. */
  static Optional<TelemetryService> startReadings(NodeBase node) throws StartupException {
    Optional<TelemetryService> readings =
        TelemetryService.start(
            node.config(),
            node.hosted(),
            node.partitions(),
            node.setup().wallMillis(),
            node.ended());
    readings.ifPresent(service -> node.parts().add("telemetry", service::close));
    return readings;
  }

  static Optional<FileService> startAttachments(NodeBase node, StoreMembers members) {
    Optional<FileService> files =
        FileService.start(
            FileSettings.from(node.setup().raw()),
            node.config().dataDir(),
            node.config().name(),
            node.hosted(),
            node.partitions(),
            new NodeQuestions(node.partitions()),
            members::names,
            node.setup().wallMillis());
    files.ifPresent(service -> node.parts().add("files", service::close));
    files.ifPresent(node.metrics()::addFiles);
    return files;
  }

  /**
   * Returns the directory in which a partition archives compacted events. On a worker, a relative
   * path is below the shared directory, so that each host can erase from the whole archive.
   */
  static Optional<Path> archive(NodeSetup setup, PartitionId partition) {
    return setup
        .config()
        .entities()
        .archive()
        .map(archive -> setup.region().map(it -> it.sharedDir().resolve(archive)).orElse(archive))
        .map(archive -> NodeStorage.below(archive, partition));
  }

  /**
   * Returns the archive directories of the partitions that contain this one at each lower count.
   * Nothing records earlier counts, and a node that joined after a split may have kept its archive.
   */
  static Set<Path> formerArchives(NodeSetup setup, PartitionId partition) {
    Set<Path> former = new HashSet<>();
    for (int parts = 2; parts <= partition.count(); parts *= 2) {
      archive(setup, new PartitionId(partition.number() / parts, partition.count() / parts))
          .ifPresent(former::add);
    }
    return former;
  }
}
