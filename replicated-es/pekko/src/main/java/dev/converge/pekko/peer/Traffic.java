package dev.converge.pekko.peer;

/** The kinds of messages that share a link. None waits until another kind has been sent. */
public enum Traffic {
  /** Heartbeats, acknowledgements and other small messages. */
  CONTROL,
  /** Rows of logs, which should arrive in the order in which they are sent. */
  ROWS,
  /** Everything else that is large. */
  BULK;

  private static final int SMALL_BYTES = 2 << 10;

  /** Returns the kind of a message of which only the length is known. */
  public static Traffic ofLength(int bytes) {
    return bytes <= SMALL_BYTES ? CONTROL : BULK;
  }
}
