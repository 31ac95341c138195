package dev.converge.node.sync;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.converge.edge.protocol.Frame;
import dev.converge.edge.protocol.FrameCodec;
import dev.converge.edge.protocol.Limits;
import dev.converge.pekko.PeerQuestions;
import java.io.ByteArrayOutputStream;
import java.time.Duration;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;

/**
 * Reports the local members of rooms to the other nodes. One report is under way to each node at a
 * time, so reports keep their order and quick cursors are coalesced. A lost one is made up for by
 * {@link #refresh}. Thread-safe.
 */
final class RoomRelay {
  private static final String TOPIC = "rooms";
  private static final Duration LIMIT = Duration.ofSeconds(2);

  /** With one more full room, a report still fits a frame of the peer link. */
  private static final int REPORT_BYTES = 48 << 10;

  private final String self;
  private final Rooms rooms;
  private final PeerQuestions peers;
  private final Executor executor;

  /** The rooms yet to report, for each node to which a report is under way. */
  private final Map<String, Set<String>> unsent = new HashMap<>();

  RoomRelay(String self, Rooms rooms, PeerQuestions peers, LongSupplier now, Executor executor) {
    this.self = self;
    this.rooms = rooms;
    this.peers = peers;
    this.executor = executor;
    rooms.onLocalChange(room -> report(List.of(room)));
    peers.answer(
        TOPIC,
        report -> CompletableFuture.supplyAsync(() -> take(report, now.getAsLong()), executor));
  }

  /** Reports all rooms again, before they expire elsewhere. */
  void refresh() {
    report(rooms.localRooms());
  }

  private synchronized void report(List<String> changed) {
    for (String peer : peers.peers()) {
      boolean isIdle = !unsent.containsKey(peer);
      unsent.computeIfAbsent(peer, first -> new LinkedHashSet<>()).addAll(changed);
      if (isIdle) {
        executor.execute(() -> send(peer));
      }
    }
  }

  /** Sends lines: this node's name, then a message with the members of each room. */
  private synchronized void send(String peer) {
    Iterator<String> next = unsent.getOrDefault(peer, Set.of()).iterator();
    if (!next.hasNext()) {
      unsent.remove(peer);
      return;
    }
    ByteArrayOutputStream report = new ByteArrayOutputStream();
    report.writeBytes(self.getBytes(UTF_8));
    while (next.hasNext() && report.size() < REPORT_BYTES) {
      report.write('\n');
      report.writeBytes(FrameCodec.write(List.of(rooms.localMembers(next.next()))));
      next.remove();
    }
    peers
        .ask(peer, TOPIC, report.toByteArray(), LIMIT)
        .whenCompleteAsync((answer, error) -> send(peer), executor);
  }

  private byte[] take(byte[] report, long now) {
    List<String> lines = new String(report, UTF_8).lines().toList();
    for (String line : lines.subList(1, lines.size())) {
      if (FrameCodec.read(line.getBytes(UTF_8), Limits.DEFAULT).get(0)
          instanceof Frame.Peers members) {
        rooms.reported(lines.get(0), members, now);
      }
    }
    return new byte[0];
  }
}
