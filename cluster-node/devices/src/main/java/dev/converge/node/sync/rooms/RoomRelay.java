package dev.converge.node.sync.rooms;

import dev.converge.replica.PeerQuestions;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;

/**
 * Reports the local members of rooms to the other nodes. {@link #refresh} repairs lost reports.
 * Thread-safe.
 */
public final class RoomRelay {
  static final String TOPIC = "rooms";
  static final Duration LIMIT = Duration.ofSeconds(2);

  private final Rooms rooms;
  private final PeerQuestions peers;
  private final RoomReports<String> reports;

  public RoomRelay(
      String self, Rooms rooms, PeerQuestions peers, LongSupplier now, Executor executor) {
    this.rooms = rooms;
    this.peers = peers;
    this.reports =
        new RoomReports<>(
            self,
            (_, room) -> rooms.localMembers(room),
            (peer, report) -> peers.ask(peer, TOPIC, report, LIMIT),
            executor);
    rooms.onLocalChange(room -> report(List.of(room)));
    peers.answer(
        TOPIC,
        report -> CompletableFuture.supplyAsync(() -> take(report, now.getAsLong()), executor));
  }

  /** Reports all rooms again, before they expire elsewhere. */
  public void refresh() {
    report(rooms.localRooms());
  }

  private void report(List<String> changed) {
    peers.peers().forEach(peer -> reports.add(peer, changed));
  }

  private byte[] take(byte[] bytes, long now) {
    RoomReports.Report report = RoomReports.Report.decode(bytes);
    report.rooms().forEach(members -> rooms.reported(report.from(), members, now));
    return new byte[0];
  }
}
