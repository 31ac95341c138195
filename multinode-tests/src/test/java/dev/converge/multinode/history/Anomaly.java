package dev.converge.multinode.history;

/**
 * A broken promise.
 *
 * @param kind which
 * @param what where it shows
 */
public record Anomaly(Kind kind, String what) {
  /** The promises, by how they are broken. */
  public enum Kind {
    /** Acknowledged, and gone. */
    LOST,
    /** An element appears twice. */
    DOUBLED,
    /** An element appears that was never added, or whose addition was refused. */
    INVENTED,
    /** A session no longer sees what it saw, or what it wrote. */
    SESSION,
    /** A majority read does not see a majority-acknowledged write before it. */
    MAJORITY,
    /** A read does not see a write that its own region had acknowledged before it. */
    STALE,
    /** Final events have another order or decision elsewhere, or later. */
    FINAL_CHANGED,
    /** A claim has changed its owner without a release. */
    TWO_OWNERS,
    /** An earlier write has overwritten a final one. */
    UNDONE,
    /** A page of the feed has only a part of a batch. */
    DIVIDED,
    /** A position of the feed has another entry elsewhere, or later. */
    FEED_CHANGED,
    /** A valid request, session token or cursor was refused. */
    REFUSED,
    /** A connected majority made no progress. */
    STALLED,
    /** Replicas differ at the end. */
    DIFFERENT,
    /** A replica was not read at the end. */
    UNREAD
  }
}
