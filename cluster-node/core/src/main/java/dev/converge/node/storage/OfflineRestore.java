package dev.converge.node.storage;

import dev.converge.node.backup.BackupContents;
import dev.converge.node.backup.Restoring;
import dev.converge.node.config.NodeConfig;
import dev.converge.node.lifecycle.DataFolderLock;
import dev.converge.node.lifecycle.StartupException;
import dev.converge.node.store.StoreDatabase;
import dev.converge.pekko.ReplicaHome;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/** Begins the database of a node that does not run, and has none, with a backup. */
public final class OfflineRestore {
  private OfflineRestore() {}

  /**
   * Checks that the node has no data.
   *
   * @throws StartupException if it has, or its database cannot be read
   */
  public static void requireEmpty(NodeConfig node) throws StartupException {
    if (!NodeStorage.isEmpty(node)) {
      throw new StartupException(
          "Data of "
              + node.name()
              + " already exists in "
              + NodeStorage.shown(node)
              + ". A backup can only be restored into an empty directory or database: move the"
              + " existing data away, or configure another location. Nothing was changed.");
    }
  }

  /**
   * Puts a backup there. The node is then a new incarnation, alone in a set of replicas of its own.
   * If it is cut short, it can be run again, and until then the node does not start.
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
    DataFolderLock lock = DataFolderLock.acquire(node.dataDir());
    try {
      requireEmpty(node);
      try (ReplicaHome home =
              NodeStorage.openUnfinished(node, new Incarnations(System::currentTimeMillis));
          @Nullable StoreDatabase store = NodeStorage.openStore(node)) {
        return restoring.into(home.database(), store);
      }
    } finally {
      lock.close();
    }
  }
}
