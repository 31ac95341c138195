package dev.converge.node.recording;

import dev.converge.edge.protocol.internal.FrameCodec;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The buffer between a gateway, which must not wait, and one recording. Thread-safe. */
final class Tap {
  /** The bytes of lines that may wait for a slow reader before the recording ends. */
  static final int BUFFER = 16 << 20;

  private final String prefix;
  private final Deque<byte[]> lines = new ArrayDeque<>();
  private final SortedSet<String> written = new TreeSet<>();
  private long bytes;
  private int writesLeft;
  private @Nullable String end;

  Tap(String prefix, int mostWrites) {
    this.prefix = prefix;
    this.writesLeft = mostWrites;
  }

  void offer(RecordedExchange message) {
    if (message.device().startsWith(prefix)) {
      add(FrameCodec.bytes(message.json()), message.settled());
    }
  }

  private synchronized void add(byte[] line, List<RecordedWrite> writes) {
    if (end != null) {
      return;
    }
    lines.add(line);
    bytes += line.length;
    writes.stream()
        .filter(write -> !write.isRefusedByGateway())
        .forEach(write -> written.add(write.key()));
    writesLeft -= writes.size();
    if (writesLeft <= 0) {
      end = "limit";
    } else if (bytes > BUFFER) {
      end = "slow-reader";
    }
    notifyAll();
  }

  /** Takes the lines that have come, waiting for the first at most until {@code deadline}. */
  synchronized List<byte[]> take(long deadline) throws InterruptedException {
    while (lines.isEmpty() && end == null && deadline - System.nanoTime() > 0) {
      TimeUnit.NANOSECONDS.timedWait(this, deadline - System.nanoTime());
    }
    List<byte[]> taken = List.copyOf(lines);
    lines.clear();
    bytes = 0;
    return taken;
  }

  synchronized boolean isOpen() {
    return end == null;
  }

  /** Takes no more messages, and returns the reason of the end. */
  synchronized String close() {
    if (end == null) {
      end = "time";
    }
    return end;
  }

  /** Returns the keys of the entities that recorded writes have reached. */
  synchronized List<String> written() {
    return List.copyOf(written);
  }
}
