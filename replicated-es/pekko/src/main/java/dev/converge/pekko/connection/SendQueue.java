package dev.converge.pekko.connection;

import dev.converge.pekko.connection.Frame.Kind;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Messages that wait to be written to a connection, bounded in bytes. Those of one frame go ahead
 * of longer ones, which take turns with them frame by frame; else the order stays.
 *
 * <p>The node's own channels form one lane, and each of several partitions has another. Lanes take
 * turns message by message. They share the bound: a full queue drops the newest messages of its
 * longest lane, so that a partition that catches up cannot crowd out the others. Not thread-safe.
 */
final class SendQueue {
  @SuppressWarnings("ArrayRecordComponent") // never compared
  private record Message(int channel, byte[] bytes) {
    int size() {
      return Frame.HEADER + bytes.length;
    }
  }

  private static final class Lane {
    final Deque<Message> small = new ArrayDeque<>();
    final Deque<Message> large = new ArrayDeque<>();

    /** The size of both queues, which excludes a message that is partly written. */
    long bytes;
  }

  private final long maxBytes;
  private final List<Lane> lanes = new ArrayList<>();

  /** The lanes that have small messages, in the order of their turns. */
  private final Deque<Lane> smallTurns = new ArrayDeque<>();

  private final Deque<Lane> largeTurns = new ArrayDeque<>();
  private final List<Message> batch = new ArrayList<>();
  private long bytes;

  /** The large message that is partly written. The receiver assembles one at a time. */
  private @Nullable Message writing;

  /** The number of bytes already written of that message. */
  private int written;

  private boolean isLargeNext;

  SendQueue(long maxBytes) {
    this.maxBytes = maxBytes;
  }

  /** Adds a message, unless the queue is full and the message's lane would be the longest. */
  boolean offer(int channel, byte[] content) {
    Message message = new Message(channel, content);
    Lane lane = laneOf(channel);
    while (bytes + message.size() > maxBytes) {
      Lane longest = longest();
      if (longest.bytes <= lane.bytes + message.size()) {
        return false;
      }
      dropNewest(longest);
    }
    boolean isSmall = content.length <= Frame.MAX_PAYLOAD;
    Deque<Message> queue = isSmall ? lane.small : lane.large;
    if (queue.isEmpty()) {
      (isSmall ? smallTurns : largeTurns).add(lane);
    }
    queue.add(message);
    lane.bytes += message.size();
    bytes += message.size();
    return true;
  }

  private Lane laneOf(int channel) {
    int index = Math.max(0, channel - Frame.FIRST_PARTITION_CHANNEL + 1);
    while (lanes.size() <= index) {
      lanes.add(new Lane());
    }
    return lanes.get(index);
  }

  private Lane longest() {
    Lane longest = lanes.get(0);
    for (Lane lane : lanes) {
      if (lane.bytes > longest.bytes) {
        longest = lane;
      }
    }
    return longest;
  }

  /** Prefers a large message, because heartbeats and acknowledgements are small. */
  private void dropNewest(Lane lane) {
    boolean isSmall = lane.large.isEmpty();
    Deque<Message> queue = isSmall ? lane.small : lane.large;
    int size = queue.removeLast().size();
    lane.bytes -= size;
    bytes -= size;
    if (queue.isEmpty()) {
      (isSmall ? smallTurns : largeTurns).remove(lane);
    }
  }

  /** Returns the next bytes to write, at most 64 KiB; null if there are none. */
  byte @Nullable [] next() {
    boolean hasLarge = writing != null || !largeTurns.isEmpty();
    if (hasLarge && (smallTurns.isEmpty() || isLargeNext)) {
      isLargeNext = false;
      return part(writing != null ? writing : take(largeTurns, largeTurns.element().large));
    }
    isLargeNext = true;
    return smallTurns.isEmpty() ? null : whole();
  }

  /** Removes the first message of {@code queue}, whose lane has the turn, and ends that turn. */
  private static Message take(Deque<Lane> turns, Deque<Message> queue) {
    Lane lane = turns.remove();
    Message message = queue.remove();
    lane.bytes -= message.size();
    if (!queue.isEmpty()) {
      turns.add(lane);
    }
    return message;
  }

  private byte[] whole() {
    int size = 0;
    while (!smallTurns.isEmpty()) {
      Deque<Message> queue = smallTurns.element().small;
      if (size + queue.element().size() > Frame.HEADER + Frame.MAX_PAYLOAD) {
        break;
      }
      size += queue.element().size();
      batch.add(take(smallTurns, queue));
    }
    byte[] out = new byte[size];
    int at = 0;
    for (Message next : batch) {
      at = Frame.write(out, at, Kind.WHOLE, next.channel(), next.bytes(), 0, next.bytes().length);
    }
    batch.clear();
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
    if (isLast) {
      writing = null;
      written = 0;
      bytes -= message.size();
    } else {
      writing = message;
      written += length;
    }
    return out;
  }

  long bytes() {
    return bytes;
  }
}
