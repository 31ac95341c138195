package dev.converge.node.sync.rooms;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.converge.edge.protocol.Frame;
import dev.converge.edge.protocol.internal.FrameCodec;
import dev.converge.edge.protocol.internal.Limits;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * Sends the members of changed rooms to recipients. One report is in flight to each at a time, so
 * reports keep their order and quick cursors are coalesced. Thread-safe.
 *
 * @param <R> names a recipient
 */
final class RoomReports<R> {
  /** With one more full room, a report still fits a frame of the peer link. */
  private static final int REPORT_BYTES = 48 << 10;

  /** A report: a line with the sender's name, then one with the members of each room. */
  record Report(String from, List<Frame.Peers> rooms) {
    static Report decode(byte[] bytes) {
      List<String> lines = new String(bytes, UTF_8).lines().toList();
      List<Frame.Peers> rooms = new ArrayList<>();
      for (String line : lines.subList(1, lines.size())) {
        if (FrameCodec.read(line.getBytes(UTF_8), Limits.DEFAULT).get(0)
            instanceof Frame.Peers members) {
          rooms.add(members);
        }
      }
      return new Report(lines.get(0), rooms);
    }

    byte[] encode() {
      ByteArrayOutputStream bytes = begin(from);
      rooms.forEach(room -> append(bytes, room));
      return bytes.toByteArray();
    }
  }

  private final String self;
  private final BiFunction<R, String, Frame.Peers> members;
  private final BiFunction<R, byte[], CompletionStage<?>> transport;
  private final Executor executor;

  /** The rooms yet to report, for each recipient to which a report is in flight. */
  private final Map<R, Set<String>> unsent = new HashMap<>();

  /**
   * Creates the reports of one sender.
   *
   * @param members returns what a recipient is to receive for a room
   */
  RoomReports(
      String self,
      BiFunction<R, String, Frame.Peers> members,
      BiFunction<R, byte[], CompletionStage<?>> transport,
      Executor executor) {
    this.self = self;
    this.members = members;
    this.transport = transport;
    this.executor = executor;
  }

  synchronized void add(R recipient, Collection<String> rooms) {
    boolean isIdle = !unsent.containsKey(recipient);
    unsent.computeIfAbsent(recipient, _ -> new LinkedHashSet<>()).addAll(rooms);
    if (isIdle) {
      executor.execute(() -> send(recipient));
    }
  }

  private void send(R recipient) {
    byte[] report = next(recipient);
    if (report != null) {
      var unused =
          transport.apply(recipient, report).whenCompleteAsync((_, _) -> send(recipient), executor);
    }
  }

  private synchronized byte @Nullable [] next(R recipient) {
    Iterator<String> rooms = unsent.getOrDefault(recipient, Set.of()).iterator();
    if (!rooms.hasNext()) {
      unsent.remove(recipient);
      return null;
    }
    ByteArrayOutputStream report = begin(self);
    while (rooms.hasNext() && report.size() < REPORT_BYTES) {
      append(report, members.apply(recipient, rooms.next()));
      rooms.remove();
    }
    return report.toByteArray();
  }

  private static ByteArrayOutputStream begin(String from) {
    ByteArrayOutputStream report = new ByteArrayOutputStream();
    report.writeBytes(from.getBytes(UTF_8));
    return report;
  }

  private static void append(ByteArrayOutputStream report, Frame.Peers room) {
    report.write('\n');
    report.writeBytes(FrameCodec.write(List.of(room)));
  }
}
