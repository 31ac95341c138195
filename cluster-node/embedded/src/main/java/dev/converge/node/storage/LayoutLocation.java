package dev.converge.node.storage;

import dev.converge.node.config.NodeConfig;
import dev.converge.replica.journal.JournalException;
import dev.converge.replica.journal.JournalGroup;
import dev.converge.replica.partition.PartitionId;
import dev.converge.replica.partition.PartitionLayout;
import java.util.Optional;

/**
 * The location of a node's stored layout and of its partitions. All methods block, and throw a
 * {@link JournalException} on failure. Only {@link #create} and {@link #replace} change anything.
 */
interface LayoutLocation {
  static LayoutLocation of(NodeConfig config) {
    return NodeStorage.isAtServer(config)
        ? new LayoutTable(NodeStorage.server(config))
        : new LayoutFile(config.dataDir());
  }

  /** Returns the encoded layout; empty if none is stored. */
  Optional<byte[]> read();

  /**
   * Stores the encoded layout, and creates an empty directory or schema for each partition. After a
   * crash, a stored layout has all of them.
   */
  void create(PartitionLayout layout, byte[] encoded);

  /** Replaces the encoded layout atomically. */
  void replace(byte[] encoded);

  /** Returns whether a partition has a journal; for the only partition, the node's root journal. */
  boolean hasJournal(PartitionId partition);

  /** Returns whether the node has a store in SQLite or PostgreSQL. */
  boolean hasStore();

  /**
   * Checks that a partition's directory or schema exists. If a missing one were created again, the
   * node would serve an empty partition in place of lost or unmounted data.
   */
  void requirePresent(PartitionId partition, JournalGroup group);

  /** Returns where the layout is stored, for error messages. */
  String shown();

  /** Returns the error for a partition whose directory or schema has vanished. */
  static JournalException missing(String place) {
    return new JournalException(
        place + " is missing; put it back, or create it empty to open the partition without data",
        null);
  }
}
