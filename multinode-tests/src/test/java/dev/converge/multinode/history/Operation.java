package dev.converge.multinode.history;

import java.util.List;

/**
 * One operation of one client.
 *
 * @param session the client's; one operation of a session follows the other
 * @param node who was asked
 * @param action what for
 * @param key of what
 * @param value the element that is added or removed, each added once in a history; the digest of
 *     all there is of the key, for a last read; else empty
 * @param level asked for
 * @param from when it began, in microseconds since the history did
 * @param to when it ended
 * @param outcome how
 * @param seen the elements in the answer, one that is there twice twice; of a history, the final
 *     events with their decisions, in order; of a failure, optionally its description
 */
public record Operation(
    int session,
    String node,
    Action action,
    String key,
    String value,
    Level level,
    long from,
    long to,
    Outcome outcome,
    List<String> seen) {
  public Operation {
    seen = List.copyOf(seen);
  }

  /** The kind of an operation. */
  public enum Action {
    /** Adds an element. */
    ADD,
    /** Removes an element. */
    REMOVE,
    /** Reads the elements. */
    READ,
    /** Overwrites the only field of a document with a new value, and sees the field. */
    PUT,
    /** Takes a claim for the owner in the value, and sees who has it. */
    TAKE,
    /** Releases a claim for the owner in the value. */
    RELEASE,
    /** Reads a page of {@link FeedEntry}s; the value is the position of the first. */
    FEED,
    /** Reads which events are final. */
    HISTORY,
    /** Reads all there is, after the last fault has ended and all replicas have had time. */
    LAST_READ
  }

  /** The consistency that was asked for. */
  public enum Level {
    /** The answering node's local state. */
    LOCAL,
    /** A state that includes all that the session has seen. */
    SESSION,
    /** A majority of the nodes. */
    MAJORITY,
    /** The final order. */
    FINAL
  }

  /** The known outcome of an operation. */
  public enum Outcome {
    /** The operation was done, and acknowledged. */
    OK,
    /** The operation was refused. */
    REFUSED,
    /** The outcome is unknown. */
    UNKNOWN
  }

  /** Returns whether this writes a value that no other request of the history has. */
  boolean hasNewValue() {
    return action == Action.ADD || action == Action.PUT;
  }

  boolean isAcknowledged(Action expected) {
    return action == expected && outcome == Outcome.OK;
  }

  /**
   * Returns whether the key is one of the store, which the workload asks without a session's token.
   */
  public boolean isOfStore() {
    return key.startsWith("data/");
  }
}
