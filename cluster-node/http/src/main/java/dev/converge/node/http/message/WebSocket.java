package dev.converge.node.http.message;

import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** The node's end of a WebSocket (RFC 6455). Thread-safe. */
public interface WebSocket {
  int NORMAL = 1000;
  int GOING_AWAY = 1001;
  int NOT_TEXT = 1003;
  int POLICY = 1008;
  int TOO_LARGE = 1009;
  int INTERNAL_ERROR = 1011;
  int TRY_LATER = 1013;

  /**
   * Sends a message after those of earlier calls.
   *
   * @param message is called on the connection's thread, in the order of sending
   * @return true once the operating system has taken the message; false if the socket has closed
   */
  CompletionStage<Boolean> send(Supplier<Message> message);

  /**
   * Closes the socket after the messages that are waiting. Only the first call counts.
   *
   * @param reason the protocol takes its first 123 bytes
   */
  void close(int code, String reason);

  /** Completes when the socket has begun to close, for whatever reason; never fails. */
  CompletionStage<Void> closed();

  /**
   * A message to send.
   *
   * @param pieces at least one; each is produced when the client has taken the one before
   * @param done runs when the message has been sent or abandoned
   */
  record Message(boolean isText, Iterator<byte[]> pieces, Runnable done) {
    public static Message of(boolean isText, byte[] whole) {
      return new Message(isText, List.of(whole).iterator(), () -> {});
    }
  }

  /** A part of a received message. Text is valid UTF-8, but may be split inside a character. */
  @SuppressWarnings("ArrayRecordComponent") // never compared
  record Part(boolean isText, byte[] data, boolean isLast) {}

  /** The receiver of a socket's messages. It is called on the connection's thread. */
  interface Listener {
    /** Takes a part. The next one waits for the result, which is how a client is slowed down. */
    CompletionStage<?> received(Part part);

    /** Returns the time in which a message must arrive completely, or the socket is closed. */
    Duration messageTime();
  }
}
