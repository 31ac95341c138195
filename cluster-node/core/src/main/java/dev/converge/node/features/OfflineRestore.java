package dev.converge.node.features;

import dev.converge.node.backup.BackupContents;
import dev.converge.node.backup.BackupRestorer;
import dev.converge.node.backup.Part;
import dev.converge.node.backup.RestoredStore;
import dev.converge.node.backup.Split;
import dev.converge.node.config.NodeConfig;
import dev.converge.node.config.internal.RegionSettings;
import dev.converge.node.lifecycle.StartupException;
import dev.converge.node.storage.NodeStorage;
import dev.converge.node.storage.RegionDatabases;
import dev.converge.node.storage.RestoreTarget;
import dev.converge.node.store.internal.StoreDatabase;
import dev.converge.node.telemetry.ColdBackup;
import dev.converge.replica.journal.ActorBackup;
import dev.converge.replica.journal.BackupPart;
import dev.converge.replica.journal.DatabaseAddress;
import dev.converge.replica.journal.JournalDatabase;
import dev.converge.replica.logging.Loggers;
import dev.converge.replica.partition.PartitionId;
import dev.converge.replica.partition.PartitionLayout;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** Restores a backup into a stopped, empty node. */
public final class OfflineRestore {
  private static final Logger LOG = Loggers.of(OfflineRestore.class);

  private OfflineRestore() {}

  /**
   * Checks that the backup can be restored with the configured layout. A single partition has all
   * entities, whatever its key.
   *
   * @param maySplit whether the operator has asked for more partitions than the backup has
   * @throws StartupException if it cannot
   */
  public static void requireLayout(
      NodeConfig node, PartitionLayout layout, BackupContents backup, boolean maySplit)
      throws StartupException {
    PartitionLayout taken = backup.header().layout();
    boolean isPossible = Split.isPossible(taken, layout);
    if (!isPossible || (taken.count() != layout.count() && !maySplit)) {
      throw new StartupException(
          "The backup was taken with converge.partitions "
              + shown(taken)
              + ", but "
              + node.name()
              + " is configured with "
              + shown(layout)
              + (isPossible
                  ? ". To split the backup, add --partitions " + layout.count() + "; otherwise"
                  : ". Partitions cannot be merged, and their key cannot change:")
              + " configure all nodes with the backup's values. Nothing was changed.");
    }
  }

  private static String shown(PartitionLayout layout) {
    return "{ count = "
        + layout.count()
        + (layout.isPartitioned() ? ", key-segments = " + layout.keySegments() : "")
        + " }";
  }

  /**
   * Puts a backup there, with the backup's layout; see {@link #requireLayout}. Each partition is
   * then a new incarnation, alone in a set of replicas of its own. If it is cut short, it can be
   * run again, and until then the node does not start.
   *
   * @param backup what the file has
   * @param until the last moment that comes back of the entities; null for all
   * @return what was kept
   * @throws StartupException if the node runs, has data, or its database cannot be opened
   * @throws IOException if the backup cannot be read; a {@link
   *     dev.converge.node.backup.BackupException} if it has not what is asked for
   */
  public static BackupRestorer.Report run(
      NodeConfig node, Path file, BackupContents backup, @Nullable Instant until)
      throws StartupException, IOException {
    return run(node, Optional.empty(), backup.header().layout(), file, backup, until);
  }

  /**
   * Works like {@link #run(NodeConfig, Path, BackupContents, Instant)} for a node or a region.
   *
   * @param layout the backup's, or one with more partitions
   */
  public static BackupRestorer.Report run(
      NodeConfig node,
      Optional<RegionSettings> region,
      PartitionLayout layout,
      Path file,
      BackupContents backup,
      @Nullable Instant until)
      throws StartupException, IOException {
    return run(node, region, layout, file, backup, until, false, LOG::warn);
  }

  /**
   * Works likewise, and also finds the JDBC journal of a plain node's persistent actors.
   *
   * @param dropsActors whether to go on if the node has no journal for the JDBC actors
   * @param notices receives a warning for data that is not restored
   */
  public static BackupRestorer.Report run(
      NodeConfig node,
      Optional<RegionSettings> region,
      PartitionLayout layout,
      Path file,
      BackupContents backup,
      @Nullable Instant until,
      boolean dropsActors,
      Consumer<String> notices)
      throws StartupException, IOException {
    Optional<DatabaseAddress> server = ActorParts.jdbcServer(node, region.isPresent());
    BackupRestorer restoring = BackupRestorer.prepare(file, backup, until);
    return RestoreTarget.fill(
        node,
        region,
        layout,
        (journals, files) -> {
          try (RestoredStore store = region.isPresent() ? divided(node, layout) : whole(node);
              JournalDatabase root = layout.isPartitioned() ? NodeStorage.openRoot(node) : null;
              ActorParts.JdbcRestore jdbc =
                  new ActorParts.JdbcRestore(server, dropsActors, notices)) {
            Optional<Path> shared = region.map(RegionSettings::sharedDir);
            Map<Part, BackupPart.Pages> parts = new EnumMap<>(Part.class);
            parts.put(Part.COLD_TELEMETRY, ColdBackup.restoreTo(node, shared, layout, until));
            parts.put(Part.ACTORS, ActorBackup.restoreTo(root == null ? journals.get(0) : root));
            parts.put(Part.JDBC_ACTORS, jdbc);
            return restoring.into(layout, journals, store, files, parts);
          }
        });
  }

  private static RestoredStore whole(NodeConfig node) {
    return new RestoredStore(1, _ -> NodeStorage.openStore(node));
  }

  private static RestoredStore divided(NodeConfig node, PartitionLayout layout) {
    return new RestoredStore(
        layout.count(),
        number -> {
          PartitionId partition = layout.id(number);
          return StoreDatabase.at(RegionDatabases.serverOf(node, partition).ofPartition(partition));
        });
  }
}
