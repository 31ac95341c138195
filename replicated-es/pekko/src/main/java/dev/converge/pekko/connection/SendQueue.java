package dev.converge.pekko.connection;

import dev.converge.pekko.connection.Frame.Kind;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/**
 * Messages that wait to be written to a connection, bounded in bytes. Those of one frame go ahead
 * of longer ones, which take turns with them frame by frame; else the order stays. Not thread-safe.
 */
final class SendQueue {
  @SuppressWarnings("ArrayRecordComponent") // never compared
  private record Message(int channel, byte[] bytes) {}

  private final long maxBytes;
  private final Deque<Message> small = new ArrayDeque<>();
  private final Deque<Message> large = new ArrayDeque<>();
  private long bytes;

  /** The number of bytes already written of the first large message. */
  private int written;

  private boolean isLargeNext;

  SendQueue(long maxBytes) {
    this.maxBytes = maxBytes;
  }

  /** Adds a message, unless there are too many. */
  boolean offer(int channel, byte[] message) {
    int size = message.length + Frame.HEADER;
    if (bytes + size > maxBytes) {
      return false;
    }
    bytes += size;
    (message.length <= Frame.MAX_PAYLOAD ? small : large).add(new Message(channel, message));
    return true;
  }

  /** Returns the next bytes to write, at most 64 KiB; null if there are none. */
  byte @Nullable [] next() {
    if (!large.isEmpty() && (small.isEmpty() || isLargeNext)) {
      isLargeNext = false;
      return part(large.element());
    }
    isLargeNext = true;
    return small.isEmpty() ? null : whole();
  }

  private byte[] whole() {
    int count = 0;
    int size = 0;
    for (Message message : small) {
      int more = Frame.HEADER + message.bytes().length;
      if (size + more > Frame.HEADER + Frame.MAX_PAYLOAD) {
        break;
      }
      size += more;
      count++;
    }
    byte[] out = new byte[size];
    int at = 0;
    for (int i = 0; i < count; i++) {
      Message next = small.remove();
      at = Frame.write(out, at, Kind.WHOLE, next.channel(), next.bytes(), 0, next.bytes().length);
    }
    bytes -= size;
    return out;
  }

  private byte[] part(Message message) {
    int length = Math.min(Frame.MAX_PAYLOAD, message.bytes().length - written);
    boolean isLast = written + length == message.bytes().length;
    byte[] out = new byte[Frame.HEADER + length];
    Frame.write(
        out,
        0,
        isLast ? Kind.LAST : Kind.PART,
        message.channel(),
        message.bytes(),
        written,
        length);
    written += length;
    if (isLast) {
      written = 0;
      large.remove();
      bytes -= message.bytes().length + Frame.HEADER;
    }
    return out;
  }

  long bytes() {
    return bytes;
  }
}
