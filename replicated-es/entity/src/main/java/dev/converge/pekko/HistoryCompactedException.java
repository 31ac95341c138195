package dev.converge.pekko;

/**
 * Thrown when a past state cannot be read, because compaction has removed the events from which it
 * would be computed. Nodes compact independently, so another one may still have them.
 */
public final class HistoryCompactedException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public HistoryCompactedException(String message) {
    super(message);
  }
}
