package dev.converge.node.storage;

import dev.converge.node.config.NodeConfig;
import dev.converge.node.lifecycle.StartupException;
import dev.converge.replica.journal.JournalDatabase;
import dev.converge.replica.journal.JournalException;
import dev.converge.replica.journal.JournalGroup;
import dev.converge.replica.journal.tables.UnfinishedRestore;
import dev.converge.replica.partition.PartitionId;
import dev.converge.replica.partition.PartitionLayout;
import dev.converge.replica.threads.Failures;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;

/**
 * The mark of an unfinished restore in the root journal of a node with several partitions. The
 * partitions' own marks are not enough: they are set and cleared one by one, and a node serves even
 * if some partitions do not open. With one partition, the root journal is that partition's, and its
 * mark is cleared together with the last rows.
 *
 * <p>All methods block, and throw a {@link JournalException} if the database fails.
 */
public final class RestoreMark {
  private RestoreMark() {}

  /**
   * Checks that no restore into several partitions is unfinished. Call it after {@link
   * StoredLayout#require}, before opening a partition or the store.
   *
   * @param group claims the root journal, so that it cannot later take it back from a successor
   * @throws StartupException if one is
   */
  public static void requireAbsent(NodeConfig node, PartitionLayout layout, JournalGroup group)
      throws StartupException {
    if (!layout.isPartitioned()) {
      return;
    }
    try (JournalDatabase root = NodeStorage.openRoot(node, group)) {
      if (UnfinishedRestore.isIn(root) || StoredLayout.isRestoring(node)) {
        throw interrupted(node);
      }
    }
  }

  /** Works likewise for a worker, which must not take the root journal from the others. */
  static void requireAbsent(NodeConfig node, PartitionLayout layout) throws StartupException {
    if (layout.isPartitioned() && (isSet(node) || StoredLayout.isRestoring(node))) {
      throw interrupted(node);
    }
  }

  private static StartupException interrupted(NodeConfig node) {
    return new StartupException(
        node.name()
            + " cannot start: a restore into "
            + NodeStorage.shown(node)
            + " was interrupted; run converge restore-from again");
  }

  /** Looks for the mark without opening the journal, which would take it from a running node. */
  static boolean isSet(NodeConfig node) {
    return LayoutLocation.of(node).hasJournal(PartitionId.WHOLE) && NodeStorage.isEmpty(node);
  }

  /**
   * Records the layout and sets the mark. The root journal is created after the layout, so the
   * layout carries the mark until then.
   *
   * @throws StartupException if another layout is stored
   */
  static void set(NodeConfig node, PartitionLayout layout) throws StartupException {
    StoredLayout.requireForRestore(node, layout);
    if (layout.isPartitioned()) {
      try (JournalDatabase root = NodeStorage.openRoot(node)) {
        await(UnfinishedRestore.begin(root));
      }
      StoredLayout.clearRestoring(node, layout);
    }
  }

  static void clear(NodeConfig node, PartitionLayout layout) {
    if (layout.isPartitioned()) {
      try (JournalDatabase root = NodeStorage.openRoot(node)) {
        UnfinishedRestore.end().forEach((name, value) -> await(root.putState(name, value)));
      }
    }
  }

  private static void await(CompletionStage<Void> commit) {
    try {
      commit.toCompletableFuture().join();
    } catch (CompletionException e) {
      throw new JournalException(
          "cannot record the progress of the restore: " + Failures.cause(e).getMessage(), e);
    }
  }
}
