package dev.converge.node.storage;

import dev.converge.node.backup.BackupContents;
import dev.converge.node.backup.Restoring;
import dev.converge.node.config.NodeConfig;
import dev.converge.node.lifecycle.DataFolderLock;
import dev.converge.node.lifecycle.StartupException;
import dev.converge.node.store.StoreDatabase;
import dev.converge.pekko.partition.PartitionLayout;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Begins the database of a node that does not run, and has none, with a backup. */
public final class OfflineRestore {
  private OfflineRestore() {}

  /**
   * Checks that the node has no data, except that of an interrupted restore.
   *
   * @param layout the configured layout
   * @throws StartupException if it has, or its database cannot be read
   */
  public static void requireEmpty(NodeConfig node, PartitionLayout layout) throws StartupException {
    if (!isEmpty(node, layout)) {
      throw new StartupException(
          "Data of "
              + node.name()
              + " already exists in "
              + NodeStorage.shown(node)
              + (layout.isPartitioned() ? " or its partitions" : "")
              + ". A backup can only be restored into an empty directory or database: move the"
              + " existing data away, or configure another location. Nothing was changed.");
    }
  }

  private static boolean isEmpty(NodeConfig node, PartitionLayout configured) {
    Optional<PartitionLayout> stored = StoredLayout.read(node);
    if (stored.isEmpty()) {
      return NodeStorage.isEmpty(node) && hasNoJournals(node, configured);
    }
    // Without the mark, a restore may have been interrupted right after it stored the layout.
    return RestoreMark.isSet(node)
        || (hasNoJournals(node, stored.get()) && !LayoutLocation.of(node).hasStore());
  }

  private static boolean hasNoJournals(NodeConfig node, PartitionLayout layout) {
    return IntStream.range(0, layout.count())
        .allMatch(number -> NodeStorage.isEmpty(node, layout.id(number)));
  }

  /**
   * Checks that the node is configured to look for entities in the partitions where the backup has
   * them. A single partition has all of them, whatever its key.
   *
   * @param layout the configured layout
   * @throws StartupException if it is not
   */
  public static void requireLayout(NodeConfig node, PartitionLayout layout, BackupContents backup)
      throws StartupException {
    PartitionLayout taken = backup.header().layout();
    if (!taken.equals(layout) && (taken.isPartitioned() || layout.isPartitioned())) {
      throw new StartupException(
          "The backup was taken with converge.partitions "
              + shown(taken)
              + ", but "
              + node.name()
              + " is configured with "
              + shown(layout)
              + ". A backup cannot be repartitioned: configure all nodes with the backup's values."
              + " Nothing was changed.");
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
  public static Restoring.Report run(
      NodeConfig node, Path file, BackupContents backup, @Nullable Instant until)
      throws StartupException, IOException {
    Restoring restoring = Restoring.prepare(file, backup, until);
    PartitionLayout layout = backup.header().layout();
    DataFolderLock lock = DataFolderLock.acquire(node.dataDir());
    try {
      requireEmpty(node, layout);
      RestoreMark.set(node, layout);
      Restoring.Report report;
      try (OfflineJournals journals =
              OfflineJournals.open(node, layout, NodeStorage::openUnfinished);
          @Nullable StoreDatabase store = NodeStorage.openStore(node)) {
        report = restoring.into(journals.databases(), store, node.dataDir());
      }
      RestoreMark.clear(node, layout);
      return report;
    } finally {
      lock.close();
    }
  }
}
