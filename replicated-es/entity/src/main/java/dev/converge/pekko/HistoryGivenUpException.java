package dev.converge.pekko;

/**
 * A failure because the history that a client saw is newer than the backup that the cluster was
 * restored from, and is permanently lost. Forget its {@link SessionToken}s and cursors, and read
 * again what is there now.
 */
public final class HistoryGivenUpException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public HistoryGivenUpException() {
    super(
        "the cluster was restored from a backup, and what you have seen came after that: it is of a"
            + " history that was given up; begin anew, without the tokens and cursors that you"
            + " have");
  }
}
