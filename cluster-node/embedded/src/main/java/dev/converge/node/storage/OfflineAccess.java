package dev.converge.node.storage;

import dev.converge.node.config.NodeConfig;
import dev.converge.node.config.internal.RegionSettings;
import dev.converge.node.lifecycle.StartupException;
import dev.converge.node.lifecycle.internal.DataFolderLock;
import dev.converge.node.region.LeaseTable;
import dev.converge.replica.journal.DatabaseAddress;
import dev.converge.replica.partition.PartitionLayout;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A command's exclusive use of the storage of a stopped node or region. Not thread-safe. */
final class OfflineAccess implements AutoCloseable {
  private final NodeConfig node;
  private final DataFolderLock folder;

  /** Keeps workers from starting; null for databases in files. */
  private @Nullable RegionLock region;

  private OfflineAccess(NodeConfig node, DataFolderLock folder) {
    this.node = node;
    this.folder = folder;
  }

  /**
   * Locks the storage.
   *
   * @throws StartupException if the node or a worker runs, a partition is being moved, or one is on
   *     a server that is not configured
   */
  static OfflineAccess begin(NodeConfig node, Optional<RegionSettings> settings)
      throws StartupException {
    OfflineAccess access = new OfflineAccess(node, DataFolderLock.acquire(node.dataDir()));
    try {
      if (NodeStorage.isAtServer(node)) {
        List<String> databases =
            settings.map(RegionSettings::databases).orElse(List.of(node.database().url()));
        Finding.enforce("Nothing was changed: ", new PlacementCheck(node, databases).ofAll());
        access.region = RegionLock.setup(NodeStorage.server(node));
        requireNoLeases(Placement.read(NodeStorage.server(node)));
      }
      return access;
    } catch (StartupException | RuntimeException e) {
      access.close();
      throw e;
    }
  }

  private static void requireNoLeases(Placement placement) throws StartupException {
    for (int number = 0; number < placement.urls().size(); number++) {
      DatabaseAddress server = placement.at(placement.urls().get(number));
      String lease = LeaseTable.ofPartition(number);
      Optional<String> holder =
          Sql.transaction(server, (connection, _) -> LeaseTable.holder(connection, lease));
      if (holder.isPresent()) {
        throw new StartupException(
            "The region is in use: %s holds the lease of partition %s. %s Nothing was changed."
                .formatted(
                    holder.get(),
                    number,
                    holder.get().equals(PartitionMove.OWNER)
                        ? "Finish or cancel that move first."
                        : "Stop all workers; the lease of a killed one expires after "
                            + LeaseTable.DURATION.toSeconds()
                            + " seconds."));
      }
    }
  }

  /** See {@link RegionSetup#place}. */
  void place(RegionSettings settings, PartitionLayout layout) throws StartupException {
    RegionSetup.place(node, settings, layout, Objects.requireNonNull(region));
  }

  @Override
  public void close() {
    try {
      if (region != null) {
        region.close();
      }
    } finally {
      folder.close();
    }
  }
}
