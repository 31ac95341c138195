package dev.converge.node.wiring;

import dev.converge.node.config.NodeConfig;
import dev.converge.node.config.internal.RegionSettings;
import dev.converge.node.entity.HostedType;
import dev.converge.node.schedule.Schedule;
import dev.converge.node.storage.NodeStorage;
import dev.converge.pekko.EntityType;
import dev.converge.replica.partition.PartitionId;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * Everything that a node is started with.
 *
 * @param ownTypes the program's entity types that only Java callers can use
 * @param servedTypes those that HTTP clients and devices may use too
 * @param schedules the program's schedules, without those of plugins
 * @param hasHttp whether the node serves HTTP and devices
 * @param runsActorPlugins whether it joins the Pekko cluster for plugins
 * @param region present for a worker, whose {@code config} then has the region's name
 * @param isPrepared whether the program lets the node report that it is ready
 */
public record NodeSetup(
    NodeConfig config,
    List<EntityType<?, ?, ?>> ownTypes,
    List<HostedType<?, ?, ?>> servedTypes,
    List<Schedule> schedules,
    LongSupplier wallMillis,
    boolean hasHttp,
    boolean runsActorPlugins,
    Optional<RegionSettings> region,
    BooleanSupplier isPrepared) {

  /** Returns the name of this process: the node's, or the worker's. */
  public String name() {
    return region.map(RegionSettings::worker).orElse(config.name());
  }

  /**
   * Returns the directory in which a partition archives compacted events. On a worker, a relative
   * path is below the shared directory, so that each host can erase from the whole archive.
   */
  public Optional<Path> archive(PartitionId partition) {
    return config
        .entities()
        .archive()
        .map(archive -> region.map(it -> it.sharedDir().resolve(archive)).orElse(archive))
        .map(archive -> NodeStorage.below(archive, partition));
  }

  /**
   * Returns the archive directories of the partitions that contain this one at each lower count.
   * Nothing records earlier counts, and a node that joined after a split may have kept its archive.
   */
  Set<Path> formerArchives(PartitionId partition) {
    Set<Path> former = new HashSet<>();
    for (int parts = 2; parts <= partition.count(); parts *= 2) {
      archive(new PartitionId(partition.number() / parts, partition.count() / parts))
          .ifPresent(former::add);
    }
    return former;
  }

  /** Returns a copy that serves neither HTTP nor devices. */
  NodeSetup withoutHttp() {
    return new NodeSetup(
        config,
        ownTypes,
        servedTypes,
        schedules,
        wallMillis,
        false,
        runsActorPlugins,
        region,
        isPrepared);
  }
}
