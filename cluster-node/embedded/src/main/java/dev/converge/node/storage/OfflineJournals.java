package dev.converge.node.storage;

import dev.converge.node.config.NodeConfig;
import dev.converge.replica.journal.JournalDatabase;
import dev.converge.replica.journal.JournalGroup;
import dev.converge.replica.lifecycle.ReplicaHome;
import dev.converge.replica.partition.PartitionId;
import dev.converge.replica.partition.PartitionLayout;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;

/** The open journals of all partitions of a stopped node. Not thread-safe. */
final class OfflineJournals implements AutoCloseable {
  private final JournalGroup group;
  private final List<ReplicaHome> homes = new ArrayList<>();

  /** One of the methods of {@link NodeStorage} that open a partition. */
  interface Opener {
    ReplicaHome open(
        NodeConfig node, PartitionId partition, LongSupplier incarnations, JournalGroup group);
  }

  private OfflineJournals(PartitionLayout layout) {
    this.group = new JournalGroup(layout);
  }

  /**
   * Opens all journals or none. Call {@link StoredLayout#require} first.
   *
   * @throws dev.converge.replica.journal.JournalException if one cannot be opened
   */
  static OfflineJournals open(NodeConfig node, PartitionLayout layout, Opener opener) {
    Incarnations incarnations = new Incarnations(System::currentTimeMillis);
    OfflineJournals journals = new OfflineJournals(layout);
    try {
      for (int number = 0; number < layout.count(); number++) {
        journals.homes.add(opener.open(node, layout.id(number), incarnations, journals.group));
      }
      return journals;
    } catch (RuntimeException e) {
      journals.close();
      throw e;
    }
  }

  /** Returns the journals in the order of their partitions. */
  List<JournalDatabase> databases() {
    return homes.stream().map(ReplicaHome::database).toList();
  }

  @Override
  public void close() {
    try {
      homes.forEach(ReplicaHome::close);
    } finally {
      group.close();
    }
  }
}
