package dev.converge.node.backup;

import dev.converge.crdt.clock.VersionVector;
import dev.converge.replica.journal.ReplicaLog.ExportPage;
import java.util.Optional;

/** One instance of a partition that is being backed up. The methods may block. */
interface BackupSource {
  BackupHeader.Settings settings();

  /** See {@code HookMarks.exact}. */
  Optional<byte[]> hookProgress();

  /** See {@code ReplicaLog.exportPage}. */
  ExportPage page(byte[] cursor, int maxBytes);

  /** Keeps a cursor from expiring. */
  void keepAlive(byte[] cursor);

  /** See {@code HookMarks.of}. */
  VersionVector hooks();

  /** Returns whether the instance was open during all reads so far. */
  boolean isIntact();

  static IllegalStateException closed(int partition) {
    return new IllegalStateException(
        "partition " + partition + " was closed during the backup; take a new backup");
  }
}
