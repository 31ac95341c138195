package dev.converge.replica.membership.join;

import dev.converge.replica.journal.JournalException;
import dev.converge.replica.journal.ReplicaLog;
import dev.converge.replica.membership.codec.VersionedReader;
import dev.converge.replica.membership.codec.VersionedWriter;
import dev.converge.replica.threads.Failures;
import dev.converge.replica.wire.Forms;
import java.util.List;
import java.util.concurrent.CompletionException;

/**
 * The cluster format version in a journal. It keeps a release from opening data that it would
 * misread. The data needs no conversion when the version rises, because every value describes
 * itself.
 */
public final class StoredFormatVersion {
  public static final String STATE = "level";

  /** The members that 0.7.0 takes for too old to admit a successor, one on each line. */
  public static final String OLDER_NODES = "older-nodes";

  private static final int FORMAT_VERSION = 1;

  private StoredFormatVersion() {}

  /**
   * Stores {@link Forms#CURRENT} durably, unless the journal has it. Call it before any other write
   * to the journal. Blocks on the database.
   *
   * @throws JournalException if the version cannot be stored, or if the journal has a higher one
   */
  public static void raise(ReplicaLog log) {
    int stored = log.state(STATE).map(StoredFormatVersion::decode).orElse(0);
    if (stored > Forms.CURRENT) {
      throw new JournalException(
          "the replicas now write format version %s, but this release reads up to %s; start the newer release again"
              .formatted(stored, Forms.CURRENT),
          null);
    }
    if (stored < Forms.CURRENT) {
      store(log, STATE, encode(Forms.CURRENT));
    }
    // Nothing updates the list any more, so it would be wrong after a rollback.
    if (log.state(OLDER_NODES).filter(names -> names.length > 0).isPresent()) {
      store(log, OLDER_NODES, new byte[0]);
    }
  }

  private static void store(ReplicaLog log, String name, byte[] value) {
    try {
      log.putState(name, value).toCompletableFuture().join();
    } catch (CompletionException e) {
      throw new JournalException(
          "cannot store the format version in the journal of %s: %s; repair its storage, and start the node again"
              .formatted(log.self(), Failures.cause(e).getMessage()),
          Failures.cause(e));
    }
  }

  static byte[] encode(int version) {
    return VersionedWriter.write(FORMAT_VERSION, out -> out.number(version).replicas(List.of()));
  }

  /** Skips the list after the version, in which 0.7.0 stores what each member writes and reads. */
  static int decode(byte[] bytes) {
    return VersionedReader.read(
        "the format version of the replica set",
        FORMAT_VERSION,
        bytes,
        in -> {
          int version = Math.toIntExact(in.number());
          in.list(report -> List.of(report.replica(), report.number(), report.number()));
          return version;
        });
  }
}
