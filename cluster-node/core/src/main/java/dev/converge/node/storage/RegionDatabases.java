package dev.converge.node.storage;

import dev.converge.node.config.NodeConfig;
import dev.converge.node.config.RegionSettings;
import dev.converge.node.lifecycle.StartupException;
import dev.converge.pekko.journal.DatabaseAddress;
import dev.converge.pekko.journal.JournalException;
import dev.converge.pekko.partition.PartitionId;
import dev.converge.pekko.partition.PartitionLayout;

/**
 * The database servers of a region, and which of them stores each partition.
 *
 * <p>For Converge's own modules; not part of the API.
 */
public final class RegionDatabases {
  private RegionDatabases() {}

  /**
   * Checks or records the layout and the placement when a worker starts. Several workers may do
   * that at the same time.
   *
   * @throws StartupException if the data has another layout
   */
  public static void require(NodeConfig config, RegionSettings region, PartitionLayout layout)
      throws StartupException {
    StoredLayout.require(config, layout);
  }

  /** Returns the server that has the region's own tables. */
  public static DatabaseAddress first(NodeConfig config) {
    return NodeStorage.server(config);
  }

  /**
   * Returns the server that stores a partition now. The partition's lease is at this address, and
   * its tables are at {@link DatabaseAddress#ofPartition}. Blocks on the first server.
   *
   * @throws JournalException if that server does not respond
   */
  public static DatabaseAddress serverOf(NodeConfig config, PartitionId partition) {
    return first(config);
  }
}
