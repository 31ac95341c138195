package dev.converge.node.store;

import dev.converge.replica.peer.LinkLoad;
import dev.converge.replica.peer.Traffic;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongConsumer;

/**
 * The link of one distant node, with a bandwidth in each direction that its connections share. As
 * in a real connection, small messages overtake large ones, and the queue is bounded.
 */
final class SimulatedLink {
  private static final long QUEUE_BYTES = 4 << 20;
  private static final long NOTICED_AFTER = 100;
  private static final long HELD_FOR = 500;

  private static final class Message {
    final LongConsumer arrival;
    long left;

    Message(int bytes, LongConsumer arrival) {
      this.arrival = arrival;
      this.left = bytes;
    }
  }

  private static final class Connection {
    final boolean isInbound;
    final Deque<Message> control = new ArrayDeque<>();
    final Deque<Message> bulk = new ArrayDeque<>();
    long waited;
    long flaggedUntil;

    Connection(boolean isInbound) {
      this.isInbound = isInbound;
    }

    Deque<Message> next() {
      return control.isEmpty() ? bulk : control;
    }
  }

  private final String distant;
  private final long delay;
  private final Map<String, Connection> connections = new TreeMap<>();
  private long now;
  long bytesPerMilli;

  /** The bytes that have crossed, in both directions. */
  long bytes;

  int overflows;

  SimulatedLink(String distant, long bytesPerMilli, long delay) {
    this.distant = distant;
    this.bytesPerMilli = bytesPerMilli;
    this.delay = delay;
  }

  private Connection connection(String from, String to) {
    return connections.computeIfAbsent(from + ">" + to, it -> new Connection(to.equals(distant)));
  }

  /** Queues a message; {@code arrival} gets its remaining delay once it has left the queue. */
  void send(String from, String to, int size, LongConsumer arrival) {
    Connection connection = connection(from, to);
    if (!from.equals(distant) && !to.equals(distant)) {
      arrival.accept(0);
    } else if (Traffic.ofLength(size) == Traffic.CONTROL) {
      connection.control.add(new Message(size, arrival));
    } else if (connection.bulk.stream().mapToLong(it -> it.left).sum() + size <= QUEUE_BYTES) {
      connection.bulk.add(new Message(size, arrival));
    } else {
      overflows++;
    }
  }

  void pass(long millis) {
    now += millis;
    for (boolean isInbound : List.of(true, false)) {
      List<Connection> busy =
          connections.values().stream()
              .filter(it -> it.isInbound == isInbound && !it.next().isEmpty())
              .toList();
      busy.forEach(it -> transmit(it, millis * bytesPerMilli / busy.size()));
    }
    for (Connection it : connections.values()) {
      it.waited = it.bulk.isEmpty() ? 0 : it.waited + millis;
      it.flaggedUntil = it.waited >= NOTICED_AFTER ? now + HELD_FOR : it.flaggedUntil;
    }
  }

  private void transmit(Connection connection, long budget) {
    for (long left = budget; left > 0 && !connection.next().isEmpty(); ) {
      Message message = connection.next().element();
      long sent = Math.min(left, message.left);
      left -= sent;
      bytes += sent;
      message.left -= sent;
      if (message.left == 0) {
        connection.next().remove().arrival.accept(delay);
      }
    }
  }

  LinkLoad load(String node, String peer) {
    if (!node.equals(distant) && !peer.equals(distant)) {
      return LinkLoad.IDLE;
    }
    boolean sends = now < connection(node, peer).flaggedUntil;
    boolean receives = now < connection(peer, node).flaggedUntil;
    return new LinkLoad(false, sends, false, receives, 2 * delay, 2 * delay);
  }

  void clear() {
    connections.clear();
  }
}
