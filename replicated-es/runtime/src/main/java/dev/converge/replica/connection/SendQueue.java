package dev.converge.replica.connection;

import dev.converge.replica.connection.Frame.Kind;
import dev.converge.replica.peer.Traffic;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Messages that wait to be written to a connection, bounded in bytes. The kinds of {@link Traffic}
 * take turns slice by slice, and control messages get several turns at a time. Within a kind,
 * channels take turns message by message, and each keeps its order. A message that fits into a
 * slice does not wait for the long message of another channel.
 *
 * <p>Channels share the bound: a full queue drops the newest messages of its longest channel, so
 * that a partition that catches up cannot crowd out the others. Not thread-safe.
 */
final class SendQueue {
  @SuppressWarnings("ArrayRecordComponent") // never compared
  private record Piece(Kind kind, int channel, byte[] message, int offset, int length) {}

  @SuppressWarnings("ArrayRecordComponent") // never compared
  private record Queued(byte[] bytes, boolean isStatus) {}

  /** The messages of one kind. */
  private final class Stream {
    private final Kind part;
    private final Kind last;
    private final Map<Integer, Deque<Queued>> queues = new HashMap<>();

    /** The channels that have messages, in the order of their turns. */
    private final Deque<Integer> turns = new ArrayDeque<>();

    /** The message that is partly written. The receiver assembles one of each kind at a time. */
    private byte @Nullable [] writing;

    private int channel;
    private int written;
    private long waitingSince;
    private boolean hasOvertaken;

    /** Creates a stream that splits messages into such frames, unless they are {@code WHOLE}. */
    Stream(Kind part, Kind last) {
      this.part = part;
      this.last = last;
    }

    boolean isEmpty() {
      return writing == null && turns.isEmpty();
    }

    private Deque<Queued> queue(int of) {
      return queues.computeIfAbsent(of, _ -> new ArrayDeque<>());
    }

    void add(int to, Queued message, long now) {
      waitingSince = isEmpty() ? now : waitingSince;
      if (queue(to).isEmpty()) {
        turns.add(to);
      }
      queue(to).add(message);
      channelBytes[to] += size(message.bytes());
      bytes += size(message.bytes());
    }

    boolean dropNewest(int of) {
      Queued message = queue(of).pollLast();
      if (message == null) {
        return false;
      }
      channelBytes[of] -= size(message.bytes());
      bytes -= size(message.bytes());
      if (queue(of).isEmpty()) {
        turns.remove(of);
      }
      return true;
    }

    /** Takes whole messages that fit into {@code most} bytes, or else a part of the next one. */
    void take(int most, List<Piece> pieces, @Nullable StatusCompression compression) {
      hasOvertaken = writing != null && !hasOvertaken && overtake(most, pieces);
      if (hasOvertaken) {
        return;
      }
      int left = most;
      while (writing == null && !turns.isEmpty()) {
        channel = turns.element();
        Queued next = queue(channel).element();
        byte[] message = next.bytes();
        if (message.length > left && !pieces.isEmpty()) {
          return;
        }
        endTurn(channel);
        if (message.length <= left || part == Kind.WHOLE) {
          byte[] packed =
              next.isStatus() && compression != null ? compression.compress(message) : null;
          pieces.add(
              packed == null
                  ? new Piece(Kind.WHOLE, channel, message, 0, message.length)
                  : new Piece(Kind.COMPRESSED, channel, packed, 0, packed.length));
          bytes -= size(message);
          left -= size(message);
        } else {
          writing = message;
          written = 0;
        }
      }
      byte[] message = writing;
      if (message != null) {
        int length = Math.min(most, message.length - written);
        boolean isLast = written + length == message.length;
        pieces.add(new Piece(isLast ? last : part, channel, message, written, length));
        written += length;
        if (isLast) {
          writing = null;
          bytes -= size(message);
        }
      }
    }

    /** Takes the next messages of other channels that fit; returns whether there were any. */
    private boolean overtake(int most, List<Piece> pieces) {
      int left = most;
      for (int other : List.copyOf(turns)) {
        byte[] message = queue(other).element().bytes();
        if (other != channel && message.length <= left) {
          endTurn(other);
          pieces.add(new Piece(Kind.WHOLE, other, message, 0, message.length));
          bytes -= size(message);
          left -= size(message);
        }
      }
      return !pieces.isEmpty();
    }

    private void endTurn(int of) {
      turns.remove(of);
      channelBytes[of] -= size(queue(of).remove().bytes());
      if (!queue(of).isEmpty()) {
        turns.add(of);
      }
    }
  }

  /** Not unlimited, because the store can have any number of small messages. */
  private static final int CONTROL_TURNS = 2;

  private final long maxBytes;
  private final Map<Traffic, Stream> streams = new EnumMap<>(Traffic.class);
  private final Deque<Stream> turns = new ArrayDeque<>();
  private final List<Piece> pieces = new ArrayList<>();

  /** The size of each channel's messages, without those that are partly written. */
  private final long[] channelBytes = new long[Frame.CHANNELS];

  private long bytes;

  SendQueue(long maxBytes) {
    this.maxBytes = maxBytes;
    streams.put(Traffic.CONTROL, new Stream(Kind.WHOLE, Kind.WHOLE));
    streams.put(Traffic.ROWS, new Stream(Kind.ROWS_PART, Kind.ROWS_LAST));
    streams.put(Traffic.BULK, new Stream(Kind.PART, Kind.LAST));
    for (Traffic other : List.of(Traffic.ROWS, Traffic.BULK)) {
      turns.addAll(Collections.nCopies(CONTROL_TURNS, stream(Traffic.CONTROL)));
      turns.add(stream(other));
    }
  }

  private Stream stream(Traffic traffic) {
    return Objects.requireNonNull(streams.get(traffic));
  }

  private static int size(byte[] message) {
    return Frame.HEADER + message.length;
  }

  /** Adds a message, unless the queue is full and the message's channel would be the longest. */
  boolean offer(int channel, byte[] message, Traffic traffic, long now) {
    while (bytes + size(message) > maxBytes) {
      int longest = longest();
      if (channelBytes[longest] <= channelBytes[channel] + size(message)) {
        return false;
      }
      if (!stream(Traffic.BULK).dropNewest(longest) && !stream(Traffic.ROWS).dropNewest(longest)) {
        stream(Traffic.CONTROL).dropNewest(longest);
      }
    }
    Traffic kind = traffic == Traffic.STATUS ? Traffic.CONTROL : traffic;
    boolean exceedsFrame = kind == Traffic.CONTROL && message.length > Frame.MAX_PAYLOAD;
    stream(exceedsFrame ? Traffic.BULK : kind)
        .add(channel, new Queued(message, traffic == Traffic.STATUS), now);
    return true;
  }

  /** Drops the rows of a channel that are not partly written. */
  void dropRows(int channel) {
    boolean hasMore = true;
    while (hasMore) {
      hasMore = stream(Traffic.ROWS).dropNewest(channel);
    }
  }

  private int longest() {
    int longest = 0;
    for (int channel = 1; channel < channelBytes.length; channel++) {
      longest = channelBytes[channel] > channelBytes[longest] ? channel : longest;
    }
    return longest;
  }

  /**
   * Returns the next frames to write; null if there are none.
   *
   * @param most the size of a slice, up to {@link Frame#MAX_PAYLOAD}; a control message may exceed
   *     it
   * @param compression null to write status messages as they are
   */
  byte @Nullable [] next(int most, @Nullable StatusCompression compression) {
    for (int i = 0; i < turns.size() && pieces.isEmpty(); i++) {
      Stream stream = turns.remove();
      turns.add(stream);
      stream.take(most, pieces, compression);
    }
    if (pieces.isEmpty()) {
      return null;
    }
    int size = 0;
    for (Piece piece : pieces) {
      size += Frame.HEADER + piece.length();
    }
    byte[] out = new byte[size];
    int at = 0;
    for (Piece it : pieces) {
      at = Frame.write(out, at, it.kind(), it.channel(), it.message(), it.offset(), it.length());
    }
    pieces.clear();
    return out;
  }

  /** Returns for how long such messages have waited without a break; 0 if none waits. */
  long waited(Traffic traffic, long now) {
    Stream stream = stream(traffic);
    return stream.isEmpty() ? 0 : now - stream.waitingSince;
  }

  long bytes() {
    return bytes;
  }
}
