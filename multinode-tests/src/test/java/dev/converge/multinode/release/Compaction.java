package dev.converge.multinode.release;

import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.engine.internal.frontier.Retention;
import dev.converge.replica.journal.DatabaseAddress;
import dev.converge.replica.journal.JournalDatabase;
import dev.converge.replica.journal.history.CompactionReport;
import dev.converge.replica.journal.history.JournalArchive;
import dev.converge.replica.lifecycle.ReplicaHome;
import java.nio.file.Path;

/**
 * Takes out of the journal of a node that has stopped what it would have let go an hour later: all
 * that a checkpoint covers. All nodes must have all of it. A process of its own, as the classes are
 * those of the release.
 */
public final class Compaction {
  private Compaction() {}

  /** Takes the data folder or a JDBC URL, the node's name, and the folder for the archive. */
  public static void main(String[] args) {
    long now = System.currentTimeMillis();
    try (ReplicaHome home =
            args[0].startsWith("jdbc:")
                ? ReplicaHome.at(
                    DatabaseAddress.postgresql(args[0], "postgres", ""), args[1], () -> now)
                : ReplicaHome.open(Path.of(args[0]), args[1], false, () -> now);
        JournalArchive archive = new JournalArchive(Path.of(args[2]), 1 << 20, () -> now)) {
      JournalDatabase journal = home.database();
      HybridTimestamp end = new HybridTimestamp(now, 0);
      Retention all = new Retention(end, journal.held(), journal.held(), end);
      CompactionReport report = journal.compact(all, (id, checkpoint) -> true, archive, "", 1_000);
      System.out.println(report);
      if (report.rows() == 0) {
        throw new IllegalStateException("nothing was archived");
      }
    }
  }
}
