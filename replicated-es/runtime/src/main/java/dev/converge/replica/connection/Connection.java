package dev.converge.replica.connection;

import dev.converge.entity.internal.types.WireException;
import dev.converge.replica.connection.Frame.Kind;
import dev.converge.replica.peer.LinkLoad;
import dev.converge.replica.peer.Traffic;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * One end of a connection, without its socket: consumes received bytes, and provides those to
 * write. The calling end sends messages, and the listening end only heartbeats and the echoes that
 * drive the {@link SendWindow}. Queued messages are dropped with the connection, so nothing old
 * arrives over the next one. Single-threaded; time is an argument.
 */
final class Connection {
  /**
   * The default silence, in milliseconds, after which a peer counts as gone; any byte ends it. Also
   * the time limit of the handshake.
   */
  static final long SILENCE = 2_000;

  /** Multiplies the silence on a congested link, where TCP waits seconds after repeated losses. */
  static final int CONGESTED = 2;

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

  /** The parts of a message that is not complete. */
  private static final class Parts {
    private final List<byte[]> parts = new ArrayList<>();
    private int bytes;

    void add(Frame frame) {
      parts.add(frame.payload());
      bytes += frame.payload().length;
      if (bytes > QUEUE_BYTES) {
        throw new WireException("a message exceeds " + QUEUE_BYTES + " bytes", null);
      }
    }

    Message complete(Frame last) {
      add(last);
      ByteBuffer whole = ByteBuffer.allocate(bytes);
      parts.forEach(whole::put);
      parts.clear();
      bytes = 0;
      return new Message(last.channel(), whole.array());
    }
  }

  private static final int ECHO_BYTES = 8;
  private static final byte READS_COMPRESSED = 1;
  private static final int ROWS_WAIT = 1;
  private static final int BULK_WAITS = 2;

  private final Handshake handshake;
  private final FrameReader reader = new FrameReader();
  private final SendQueue queue = new SendQueue(QUEUE_BYTES);
  private final Deque<Frame> answers = new ArrayDeque<>();

  private final Parts bulkParts = new Parts();
  private final Parts rowParts = new Parts();
  private final Backlog rows = new Backlog();
  private final Backlog bulk = new Backlog();
  private final StatusCompression compression = new StatusCompression();
  private final boolean isCaller;
  private boolean peerReadsCompressed;

  /** Null at the listening end, and unless the peer echoes marks. */
  private @Nullable SendWindow window;

  /** The number of marks received, and when the last one arrived. */
  private int marks;

  private long markedAt;

  /** The first echo has no mark; it tells the caller that this end echoes. */
  private boolean owesEcho;

  private long silence = SILENCE;
  private long heardAt;

  /** As of the last data, because messages for a dead peer wait too. */
  private boolean wasCongested;

  /** When any connection last had data from the peer. */
  private long peerHeardAt;

  private long lookedAt;
  private long wroteAt;
  private @Nullable String end;

  private Connection(Handshake handshake, boolean isCaller, long now) {
    this.isCaller = isCaller;
    this.owesEcho = !isCaller;
    this.handshake = handshake;
    this.heardAt = now;
    this.peerHeardAt = now;
    this.lookedAt = now;
    this.wroteAt = now;
  }

  /** Creates the connecting side. */
  static Connection caller(Handshake handshake, long now) {
    Connection connection = new Connection(handshake, true, now);
    connection.answers.add(handshake.hello());
    Optional.ofNullable(handshake.claimFrame()).ifPresent(connection.answers::add);
    return connection;
  }

  /** Creates the accepting side. */
  static Connection listener(Handshake handshake, long now) {
    return new Connection(handshake, false, now);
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

  /** See {@link Handshake#refusal}. */
  NameClaims.@Nullable Refusal refusal() {
    return handshake.refusal();
  }

  /** See {@link Handshake#holdsName}. */
  boolean holdsName() {
    return handshake.holdsName();
  }

  /** Returns whether the handshake is complete and the connection has not ended. */
  boolean isUp() {
    return handshake.isDone() && end == null;
  }

  /** Sends a message, if it is up and not too many wait. */
  boolean send(int channel, byte[] message, Traffic traffic, long now) {
    // A peer that does not echo assembles one message at a time, and control messages need none.
    return isUp() && queue.offer(channel, message, window == null ? Traffic.CONTROL : traffic, now);
  }

  void dropRows(int channel) {
    queue.dropRows(channel);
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
        take(frame, messages, now);
      }
    } catch (WireException e) {
      String why = String.valueOf(e.getMessage());
      answers.add(new Frame(Kind.REFUSED, 0, why.getBytes(StandardCharsets.UTF_8)));
      end = why;
    }
    if (handshake.isDone()) { // else a stranger could stay for as long as it says anything
      heardAt = now;
      wasCongested = isCongested(now);
    }
    return messages;
  }

  private boolean isCongested(long now) {
    return rows.isRecent(now)
        || bulk.isRecent(now)
        || rowParts.bytes + bulkParts.bytes > 0
        || queueing(now) > SendWindow.TARGET;
  }

  /** Returns the milliseconds that a round trip spends in the network's queues. */
  private long queueing(long now) {
    return window == null ? 0 : window.roundTrip(now) - window.minRoundTrip();
  }

  /** Compression costs CPU time and memory, so it is used only while data waits for the link. */
  private boolean compresses(long now) {
    return peerReadsCompressed && (isCongested(now) || queueing(now) > SendWindow.TARGET / 4);
  }

  private void take(Frame frame, List<Message> messages, long now) {
    if (frame.kind() == Kind.ALIVE) {
      if (handshake.isDone()) {
        alive(ByteBuffer.wrap(frame.payload()), now);
      } else {
        handshake.alive(ByteBuffer.wrap(frame.payload()));
      }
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
      if (handshake.refusal() != null) {
        end = "another process with the caller's node name is connected; node names must be unique";
      }
    } else {
      switch (frame.kind()) {
        case WHOLE -> messages.add(new Message(frame.channel(), frame.payload()));
        case COMPRESSED ->
            messages.add(new Message(frame.channel(), compression.decompress(frame.payload())));
        case PART -> bulkParts.add(frame);
        case LAST -> messages.add(bulkParts.complete(frame));
        case ROWS_PART -> rowParts.add(frame);
        case ROWS_LAST -> messages.add(rowParts.complete(frame));
        default -> throw new WireException("unexpected " + frame.kind() + " frame", null);
      }
    }
  }

  private void alive(ByteBuffer payload, long now) {
    if (isCaller && payload.remaining() >= ECHO_BYTES) {
      window = window == null ? new SendWindow(now) : window;
      window.echoed(payload.getInt(), payload.getInt(), now);
      peerReadsCompressed |= payload.hasRemaining() && (payload.get() & READS_COMPRESSED) != 0;
    } else if (!isCaller && payload.hasRemaining()) {
      int waiting = payload.get();
      rows.set((waiting & ROWS_WAIT) != 0, now);
      bulk.set((waiting & BULK_WAITS) != 0, now);
      marks++;
      markedAt = now;
      owesEcho = true;
    }
  }

  /** Returns the next bytes to write, at most about 64 KiB; null if there are none yet. */
  byte @Nullable [] next(long now) {
    Frame answer = answers.poll();
    byte[] out = answer != null ? answer.bytes() : end == null ? nextFrames(now) : null;
    if (out != null) {
      wroteAt = now;
    }
    return out;
  }

  private byte @Nullable [] nextFrames(long now) {
    if (owesEcho && handshake.isDone()) {
      owesEcho = false;
      ByteBuffer echo = ByteBuffer.allocate(ECHO_BYTES + 1).putInt(marks).putInt((int) markedAt);
      return aliveFrame(echo.put(READS_COMPRESSED).array());
    }
    int room = window == null ? Frame.MAX_PAYLOAD : window.room();
    byte[] out = room == 0 ? null : queue.next(room, compresses(now) ? compression : null);
    if (isCaller) {
      rows.set(queue.waited(Traffic.ROWS, now) >= Backlog.NOTICED_AFTER, now);
      bulk.set(queue.waited(Traffic.BULK, now) >= Backlog.NOTICED_AFTER, now);
    }
    if (out == null && now - wroteAt >= HEARTBEAT) {
      out = aliveFrame(new byte[0]);
    }
    return out != null && window != null && window.wrote(out.length, now) ? marked(out) : out;
  }

  private byte[] marked(byte[] frames) {
    int waiting = (rows.isWaiting() ? ROWS_WAIT : 0) | (bulk.isWaiting() ? BULK_WAITS : 0);
    byte[] out = Arrays.copyOf(frames, frames.length + Frame.HEADER + 1);
    Frame.write(out, frames.length, Kind.ALIVE, 0, new byte[] {(byte) waiting}, 0, 1);
    return out;
  }

  private static byte[] aliveFrame(byte[] payload) {
    return new Frame(Kind.ALIVE, 0, payload).bytes();
  }

  /** Returns what this connection knows of the link's load. */
  LinkLoad load(long now) {
    return new LinkLoad(
        isCaller && rows.isRecent(now),
        isCaller && bulk.isRecent(now),
        !isCaller && (rows.isRecent(now) || rowParts.bytes > 0),
        !isCaller && (bulk.isRecent(now) || bulkParts.bytes > 0),
        window == null ? 0 : window.roundTrip(now),
        window == null ? 0 : window.minRoundTrip());
  }

  /**
   * Returns the reason to close the connection once {@link #next} is drained; null to keep it open.
   * Must be called more often than every {@link #LOOK} ms.
   */
  @Nullable String end(long now) {
    heardAt = Math.min(now, heardAt + Math.max(0, now - lookedAt - LOOK));
    lookedAt = now;
    // The first losses of a burst precede any sign of congestion. A dead peer's connections, by
    // contrast, all fall silent within one heartbeat.
    boolean isPeerAlive = peerHeardAt - heardAt > 2 * HEARTBEAT;
    long limit = wasCongested || isPeerAlive ? CONGESTED * silence : silence;
    if (end == null && now - heardAt >= limit) {
      end = peer() + " timed out after " + limit + " ms without data";
    }
    return end;
  }

  /** Notes when any connection last had data from the peer. */
  void peerWasHeardAt(long time) {
    peerHeardAt = time;
  }

  /** Ends the connection from this side. */
  void close(String why) {
    end = end == null ? why : end;
  }

  /** Frees native memory; call it when the socket has ended. */
  void release() {
    compression.close();
  }

  /** Returns the number of message bytes buffered at this end. */
  long waitingBytes() {
    return queue.bytes() + bulkParts.bytes + rowParts.bytes;
  }
}
