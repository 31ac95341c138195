package dev.converge.pekko.feed;

/**
 * Thrown when compaction has removed events after the cursor from this node's journal. Read from
 * the start again, or use another node.
 */
public final class FeedGoneException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /** Creates the exception with a message that describes the missing events. */
  public FeedGoneException(String message) {
    super(message);
  }
}
