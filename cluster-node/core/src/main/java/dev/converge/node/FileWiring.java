package dev.converge.node;

import dev.converge.node.config.FileSettings;
import dev.converge.node.files.FileService;
import dev.converge.node.lifecycle.StartupException;
import dev.converge.node.storage.NodeStorage;
import dev.converge.node.telemetry.TelemetryService;
import dev.converge.pekko.NodeQuestions;
import dev.converge.pekko.partition.PartitionId;
import java.nio.file.Path;
import java.util.Optional;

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
}
