package dev.converge.node.storage;

import dev.converge.entity.internal.platform.PrivateFiles;
import dev.converge.node.config.NodeConfig;
import dev.converge.node.config.internal.RegionSettings;
import dev.converge.node.lifecycle.StartupException;
import dev.converge.replica.journal.JournalDatabase;
import dev.converge.replica.partition.PartitionLayout;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/** The storage of a stopped, empty node, into which a backup is restored. */
public final class RestoreTarget {
  /** Fills the journals, and the directory for attachments. */
  public interface Filler<R> {
    R fill(List<JournalDatabase> journals, Path files) throws IOException;
  }

  private RestoreTarget() {}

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

  /** Runs a restore, and keeps the node from starting unless it completes. */
  public static <R> R fill(
      NodeConfig node, Optional<RegionSettings> region, PartitionLayout layout, Filler<R> filler)
      throws StartupException, IOException {
    try (OfflineAccess access = OfflineAccess.begin(node, region)) {
      requireEmpty(node, layout);
      if (region.isPresent()) {
        access.place(region.get(), layout);
      }
      RestoreMark.set(node, layout);
      Path files =
          PrivateFiles.directory(region.map(RegionSettings::sharedDir).orElse(node.dataDir()));
      R result;
      try (OfflineJournals journals =
          OfflineJournals.open(node, layout, NodeStorage::openUnfinished)) {
        result = filler.fill(journals.databases(), files);
      }
      RestoreMark.clear(node, layout);
      return result;
    }
  }
}
