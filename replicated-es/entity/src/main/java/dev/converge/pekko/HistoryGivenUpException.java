package dev.converge.pekko;

/**
 * Thrown when a client presents a session token or cursor that was issued after the backup from
 * which the cluster was restored, or that names writes which a database or a retired node has lost.
 * That part of the history is permanently lost. Discard all {@link SessionToken}s and cursors, and
 * read the current state again.
 */
public final class HistoryGivenUpException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public HistoryGivenUpException() {
    super(
        "the session token or cursor names writes that no longer exist, because the cluster was"
            + " restored from a backup, a database has lost commits, or a node was retired or replaced"
            + " before it had replicated them; discard all session tokens and cursors, and read again");
  }
}
