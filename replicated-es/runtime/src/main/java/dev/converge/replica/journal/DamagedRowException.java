package dev.converge.replica.journal;

import dev.converge.crdt.clock.ReplicaId;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Thrown when a journal row is damaged: some of its bytes were lost or changed on disk. Other
 * entities are not affected. {@link JournalDatabase#repair} replaces the row with a peer's copy.
 */
public final class DamagedRowException extends JournalException {
  private static final long serialVersionUID = 1L;

  private final String persistenceId;
  private final long position;
  private final transient @Nullable ReplicaId origin;
  private final long lsn;

  /**
   * Creates an error that names the row.
   *
   * @param origin null if the row is in no log
   * @param lsn 0 if the row is in no log
   * @param why what is wrong with it
   */
  public DamagedRowException(
      String persistenceId,
      long position,
      @Nullable ReplicaId origin,
      long lsn,
      String why,
      @Nullable Throwable cause) {
    super(
        "row "
            + position
            + " of "
            + (persistenceId.isEmpty() ? "no entity" : persistenceId)
            + (origin == null ? "" : ", row " + lsn + " of the log of " + origin + ",")
            + " in the journal is damaged: "
            + why,
        cause);
    this.persistenceId = persistenceId;
    this.position = position;
    this.origin = origin;
    this.lsn = lsn;
  }

  /** Returns the row's entity; empty if it belongs to none. */
  public String persistenceId() {
    return persistenceId;
  }

  /** Returns the row's position in this node's journal. */
  public long position() {
    return position;
  }

  /** Returns the replica whose log has the row, if any. */
  public Optional<ReplicaId> origin() {
    return Optional.ofNullable(origin);
  }

  /** Returns the row's number in its log; 0 if unknown. */
  public long lsn() {
    return lsn;
  }
}
