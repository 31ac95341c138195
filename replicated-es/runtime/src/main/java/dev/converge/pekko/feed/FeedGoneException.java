package dev.converge.pekko.feed;

/**
 * Thrown when compaction has removed events after the cursor from this node's journal. Use another
 * node, or begin again with the entities' first states or at {@link FeedCursor#OLDEST}.
 */
public final class FeedGoneException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /** Creates the exception with a message that describes the missing events. */
  public FeedGoneException(String message) {
    super(message);
  }
}
