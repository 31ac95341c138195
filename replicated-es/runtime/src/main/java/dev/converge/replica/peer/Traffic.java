package dev.converge.replica.peer;

import dev.converge.replica.wire.PeerMessage;

/** The kinds of messages that share a link. None waits until another kind has been sent. */
public enum Traffic {
  /** Requests, responses and other small messages. */
  CONTROL,
  /**
   * Control messages that repeat themselves, such as heartbeats, and are compressed on a full link.
   * They must have no users' data, because their sizes would reveal what they have in common.
   */
  STATUS,
  /** Rows of logs, which should arrive in the order in which they are sent. */
  ROWS,
  /** Everything else that is large. */
  BULK;

  private static final int SMALL_BYTES = 2 << 10;

  /** The requests that final writes and reads wait for hold a position for each log. */
  private static final int SMALL_REQUEST_BYTES = 8 << 10;

  /** Returns the kind of a message of which only the length is known. */
  public static Traffic ofLength(int bytes) {
    return bytes <= SMALL_BYTES ? CONTROL : BULK;
  }

  static Traffic of(PeerMessage message) {
    // Without a default, so that a new message with users' data is not compressed by accident.
    return switch (message) {
      case PeerMessage.Ask ask -> ofBody(ask.body());
      case PeerMessage.Answer answer -> ofBody(answer.body());
      case PeerMessage.Rows _ -> ROWS;
      case PeerMessage.Hello _,
          PeerMessage.Progress _,
          PeerMessage.Fetch _,
          PeerMessage.MembershipData _ ->
          STATUS;
      case PeerMessage.Foreign _ -> CONTROL;
    };
  }

  private static Traffic ofBody(byte[] body) {
    return body.length <= SMALL_REQUEST_BYTES ? CONTROL : BULK;
  }
}
