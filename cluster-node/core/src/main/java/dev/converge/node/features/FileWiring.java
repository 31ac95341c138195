package dev.converge.node.features;

import dev.converge.node.cluster.internal.NodeMembership;
import dev.converge.node.entity.HostedType;
import dev.converge.node.files.FilePlacement;
import dev.converge.node.files.FileService;
import dev.converge.node.lifecycle.StartupException;
import dev.converge.node.telemetry.ColdLocations;
import dev.converge.node.telemetry.TelemetryService;
import dev.converge.node.wiring.Lifetime;
import dev.converge.node.wiring.NodeSetup;
import dev.converge.pekko.NodeClock;
import dev.converge.replica.Partitions;
import dev.converge.replica.remote.Region;
import dev.converge.replica.requests.NodeRequests;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;

/** The services that keep files beside the journals: telemetry and attachments. */
final class FileWiring {
  private FileWiring() {}

  /** Starts the telemetry service, before the first partition opens. */
  static Optional<TelemetryService> startReadings(
      NodeSetup setup,
      Partitions partitions,
      List<HostedType<?, ?, ?>> hosted,
      NodeClock clock,
      Lifetime lifetime)
      throws StartupException {
    ColdLocations cold =
        partitions
            .region()
            .map(region -> ColdLocations.inRegion(setup.config(), region))
            .orElseGet(() -> ColdLocations.local(setup.config()));
    Optional<TelemetryService> readings =
        TelemetryService.start(
            setup.config(), hosted, partitions, cold, clock::trustedMillis, lifetime.ended());
    readings.ifPresent(service -> lifetime.add("telemetry", service::close));
    return readings;
  }

  static Optional<FileService> startAttachments(
      NodeSetup setup,
      Partitions partitions,
      List<HostedType<?, ?, ?>> hosted,
      Supplier<Set<String>> members,
      Lifetime lifetime) {
    Optional<Region> region = partitions.region();
    Optional<FileService> files =
        FileService.start(
            setup.config().files(),
            region.map(it -> FilePlacement.inRegion(it, partitions)).orElse(FilePlacement.LOCAL),
            setup.config().dataDir(),
            setup.config().name(),
            hosted,
            partitions,
            new NodeRequests(partitions),
            region.isPresent() ? membersOf(region.get(), partitions) : members,
            setup.wallMillis());
    files.ifPresent(service -> lifetime.add("files", service::close));
    return files;
  }

  /** Keeps the last known members while no partition is open, so that a majority cannot shrink. */
  private static Supplier<Set<String>> membersOf(Region region, Partitions partitions) {
    AtomicReference<Set<String>> known = new AtomicReference<>(Set.of());
    return () -> {
      Set<String> names = NodeMembership.inRegion(region, partitions).members();
      return known.updateAndGet(last -> names.isEmpty() ? last : Set.copyOf(names));
    };
  }
}
