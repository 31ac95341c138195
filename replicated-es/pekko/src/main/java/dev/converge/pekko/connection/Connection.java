package dev.converge.pekko.connection;

import dev.converge.pekko.connection.Frame.Kind;
import dev.converge.pekko.wire.WireException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One end of a connection, without its socket: consumes received bytes, and provides those to
 * write. The calling end sends messages, and the listening end only heartbeats. Queued messages are
 * dropped with the connection, so nothing old arrives over the next one. Single-threaded; time is
 * an argument.
 */
final class Connection {
  /**
   * The default silence, in milliseconds, after which a peer counts as gone; any byte ends it. Also
   * the time limit of the handshake.
   */
  static final long SILENCE = 2_000;

  /**
   * Time between two looks at the connection that counts as silence at most: whoever looks later
   * had no time itself, and has not read yet what came meanwhile.
   */
  static final long LOOK = 250;

  /** The idle time after which a heartbeat is sent. */
  static final long HEARTBEAT = 500;

  /** The capacity of the send queue, and therefore the largest message size. */
  static final int QUEUE_BYTES = 16 << 20;

  /**
   * A message that came.
   *
   * <p>Its components define a message format between workers.
   *
   * @param channel whom it is for
   * @param bytes what it says
   */
  @SuppressWarnings("ArrayRecordComponent") // never compared
  record Message(int channel, byte[] bytes) {}

  private final Handshake handshake;
  private final FrameReader reader = new FrameReader();
  private final SendQueue queue = new SendQueue(QUEUE_BYTES);
  private final Deque<Frame> answers = new ArrayDeque<>();

  /** The parts of a message that is not complete. */
  private final List<byte[]> parts = new ArrayList<>();

  private long silence = SILENCE;
  private int partBytes;
  private long heardAt;
  private long lookedAt;
  private long wroteAt;
  private @Nullable String end;

  private Connection(Handshake handshake, long now) {
    this.handshake = handshake;
    this.heardAt = now;
    this.lookedAt = now;
    this.wroteAt = now;
  }

  /** Creates the connecting side. */
  static Connection caller(Handshake handshake, long now) {
    Connection connection = new Connection(handshake, now);
    connection.answers.add(handshake.hello());
    return connection;
  }

  /** Creates the accepting side. */
  static Connection listener(Handshake handshake, long now) {
    return new Connection(handshake, now);
  }

  /** Sets the silence, in milliseconds, that ends this connection. */
  Connection endingAfter(long silenceMillis) {
    silence = silenceMillis;
    return this;
  }

  /** Returns the peer's name. */
  String peer() {
    return handshake.peer();
  }

  /** Returns the listening address of the connecting side. */
  String address() {
    return handshake.address();
  }

  /** See {@link Handshake#mismatch}. */
  @Nullable LayoutMismatch mismatch() {
    return handshake.mismatch();
  }

  /** Returns whether the handshake is complete and the connection has not ended. */
  boolean isUp() {
    return handshake.isDone() && end == null;
  }

  /** Sends a message, if it is up and not too many wait. */
  boolean send(int channel, byte[] message) {
    return isUp() && queue.offer(channel, message);
  }

  /** Takes bytes that came, and gives the messages that they complete. */
  List<Message> received(ByteBuffer in, long now) {
    List<Message> messages = new ArrayList<>();
    try {
      while (end == null) {
        int most = handshake.isDone() ? Frame.MAX_PAYLOAD : Handshake.MAX_PAYLOAD;
        Frame frame = reader.next(in, most);
        if (frame == null) {
          break;
        }
        take(frame, messages);
      }
    } catch (WireException e) {
      String why = String.valueOf(e.getMessage());
      answers.add(new Frame(Kind.REFUSED, 0, why.getBytes(StandardCharsets.UTF_8)));
      end = why;
    }
    if (handshake.isDone()) { // else a stranger could stay for as long as it says anything
      heardAt = now;
    }
    return messages;
  }

  private void take(Frame frame, List<Message> messages) {
    if (frame.kind() == Kind.ALIVE) {
      return;
    }
    if (frame.kind() == Kind.REFUSED) {
      String why = new String(frame.payload(), StandardCharsets.UTF_8);
      handshake.refused(why);
      end = peer() + " reports: " + why.replaceAll("\\p{Cntrl}", " ");
    } else if (!handshake.isDone()) {
      Frame answer = handshake.take(frame);
      if (answer != null) {
        answers.add(answer);
      }
    } else if (frame.kind() == Kind.WHOLE) {
      messages.add(new Message(frame.channel(), frame.payload()));
    } else if (frame.kind() == Kind.PART || frame.kind() == Kind.LAST) {
      part(frame, messages);
    } else {
      throw new WireException("unexpected " + frame.kind() + " frame", null);
    }
  }

  private void part(Frame frame, List<Message> messages) {
    parts.add(frame.payload());
    partBytes += frame.payload().length;
    if (partBytes > QUEUE_BYTES) {
      throw new WireException("a message exceeds " + QUEUE_BYTES + " bytes", null);
    }
    if (frame.kind() == Kind.LAST) {
      ByteBuffer whole = ByteBuffer.allocate(partBytes);
      parts.forEach(whole::put);
      messages.add(new Message(frame.channel(), whole.array()));
      parts.clear();
      partBytes = 0;
    }
  }

  /** Returns the next bytes to write, at most 64 KiB; null if there are none. */
  byte @Nullable [] next(long now) {
    Frame answer = answers.poll();
    byte[] out = answer != null ? answer.bytes() : end == null ? queue.next() : null;
    if (out == null && end == null && now - wroteAt >= HEARTBEAT) {
      out = new Frame(Kind.ALIVE, 0, new byte[0]).bytes();
    }
    if (out != null) {
      wroteAt = now;
    }
    return out;
  }

  /**
   * Returns the reason to close the connection once {@link #next} is drained; null to keep it open.
   * Must be called more often than every {@link #LOOK} ms.
   */
  @Nullable String end(long now) {
    heardAt = Math.min(now, heardAt + Math.max(0, now - lookedAt - LOOK));
    lookedAt = now;
    if (end == null && now - heardAt >= silence) {
      end = peer() + " timed out after " + silence + " ms without data";
    }
    return end;
  }

  /** Ends the connection from this side. */
  void close(String why) {
    end = end == null ? why : end;
  }

  /** Returns the number of message bytes buffered at this end. */
  long waitingBytes() {
    return queue.bytes() + partBytes;
  }
}
