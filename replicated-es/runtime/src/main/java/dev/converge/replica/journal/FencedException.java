package dev.converge.replica.journal;

/**
 * Thrown when a write is fenced: it is not later than the watermark, because its writer was paused
 * for too long, or another process now owns the database. Nothing was stored, so the command can be
 * run again.
 */
public final class FencedException extends JournalException {
  private static final long serialVersionUID = 1L;

  public FencedException(String message) {
    super(message, null);
  }
}
