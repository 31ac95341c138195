package dev.converge.node.storage;

import dev.converge.node.config.NodeConfig;
import dev.converge.node.config.internal.RegionSettings;
import dev.converge.node.lifecycle.StartupException;
import dev.converge.replica.journal.DatabaseAddress;
import dev.converge.replica.journal.JournalException;
import dev.converge.replica.journal.JournalGroup;
import dev.converge.replica.partition.PartitionId;
import dev.converge.replica.partition.PartitionLayout;
import java.util.List;

/**
 * The database servers of a region, and which of them stores each partition. Except for {@link
 * #first}, the methods block on the first server, and throw a {@link JournalException} if it does
 * not respond.
 */
public final class RegionDatabases {
  private RegionDatabases() {}

  /**
   * Checks or records the layout and the placement when a worker starts, and creates the lease
   * tables. Several workers may do that at the same time. After the first start, it needs only the
   * first server.
   *
   * @throws StartupException if the data has another layout or is on a server that is not
   *     configured, or a restore is unfinished
   */
  public static void require(NodeConfig config, RegionSettings region, PartitionLayout layout)
      throws StartupException {
    try (RegionLock lock = RegionLock.ofWorker(first(config), region.worker())) {
      RegionSetup.place(config, region, layout, lock);
      StoredLayout.requireOfRegion(config, layout);
      RestoreMark.requireAbsent(config, layout);
    }
    // Without the lock, because it may have to wait for other servers.
    Finding.enforce(
        config.name() + " cannot start: ",
        new PlacementCheck(config, region.databases()).atStartup());
  }

  /** Returns the differences between the stored and the configured servers. Changes nothing. */
  public static List<Finding> compare(NodeConfig config, RegionSettings region) {
    return new PlacementCheck(config, region.databases()).ofAll();
  }

  /** Returns the server that has the region's own tables. */
  public static DatabaseAddress first(NodeConfig config) {
    return NodeStorage.server(config);
  }

  /**
   * Returns the server that stores a partition now. The partition's lease is at this address, and
   * its tables are at {@link DatabaseAddress#ofPartition}.
   */
  public static DatabaseAddress serverOf(NodeConfig config, PartitionId partition) {
    return Placement.read(first(config)).serverOf(partition);
  }

  /** Works like {@link #serverOf(NodeConfig, PartitionId)} on a group's connections. */
  public static DatabaseAddress serverOf(
      NodeConfig config, PartitionId partition, JournalGroup group) {
    return Placement.read(first(config), group).serverOf(partition);
  }

  /** Works like {@link #placement(NodeConfig)} on a group's connections. */
  public static List<DatabaseAddress> placement(NodeConfig config, JournalGroup group) {
    Placement placement = Placement.read(first(config), group);
    return placement.urls().stream().map(placement::at).toList();
  }

  /** Returns the server of each partition; empty before the region's first start. */
  public static List<DatabaseAddress> placement(NodeConfig config) {
    Placement placement = Placement.read(first(config));
    return placement.urls().stream().map(placement::at).toList();
  }
}
