package dev.converge.node.recording;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.edge.protocol.internal.FrameCodec;
import dev.converge.node.entity.HostedType;
import dev.converge.node.json.Json;
import dev.converge.replica.Partitions;
import dev.converge.replica.remote.Region;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** The recordings of one gateway; {@code cluster-node/FORMATS.md} has their format. Thread-safe. */
public final class Recorder {
  static final String FORMAT = "converge-sync-recording";
  static final int VERSION = 1;

  /**
   * The version of a node with several partitions, and of a worker: each entity names the gateway's
   * replica.
   */
  static final int PARTITIONED_VERSION = 2;

  /** An empty line now and then keeps the connection open, and finds a reader that has gone. */
  private static final long HEARTBEAT = Duration.ofSeconds(5).toNanos();

  private final List<Tap> taps = new CopyOnWriteArrayList<>();
  private final Partitions partitions;
  private final EntityLines entities;

  private Recorder(Partitions partitions, EntityLines entities) {
    this.partitions = partitions;
    this.entities = entities;
  }

  /** Returns the recorder of a node that serves these types. */
  public static Recorder local(Partitions partitions, Collection<HostedType<?, ?, ?>> types) {
    return new Recorder(
        partitions, new EntityLines(partitions, types, partitions.layout().isPartitioned()));
  }

  /** Returns the recorder of a worker, which reads each entity at its host. */
  public static Recorder inRegion(
      Partitions partitions, Collection<HostedType<?, ?, ?>> types, Region region) {
    return new Recorder(partitions, new RegionEntityLines(partitions, types, region));
  }

  /** Tells whether anybody is recording messages. */
  public boolean isOn() {
    return !taps.isEmpty();
  }

  /** Passes a message to the recordings. Does not block. */
  public void offer(RecordedExchange message) {
    taps.forEach(tap -> tap.offer(message));
  }

  /**
   * Writes a recording, and blocks until it is whole. It has all messages that come after its first
   * line was written.
   *
   * @param prefix of the names of the devices to record
   * @param mostWrites the number of verdicts after which it ends early
   */
  public void record(String prefix, Duration time, int mostWrites, OutputStream out)
      throws IOException, InterruptedException {
    Tap tap = new Tap(prefix, mostWrites);
    long end = System.nanoTime() + time.toNanos();
    taps.add(tap);
    try {
      line(out, header());
      for (long now = System.nanoTime(); tap.isOpen() && end - now > 0; now = System.nanoTime()) {
        out.flush();
        List<byte[]> lines = tap.take(now + Math.min(end - now, HEARTBEAT));
        lines(out, lines.isEmpty() ? List.of(new byte[0]) : lines);
      }
    } finally {
      taps.remove(tap);
    }
    String why = tap.close();
    lines(out, tap.take(end));
    for (String key : tap.written()) {
      if (entities.isServed(key)) {
        entities.write(key, out);
      }
    }
    line(out, Json.object().put("end", why));
  }

  private ObjectNode header() {
    ObjectNode header = Json.object().put("format", FORMAT);
    return entities.namesReplicas
        ? header.put("version", PARTITIONED_VERSION)
        : header
            .put("version", VERSION)
            .put("replica", partitions.get(0).entities().self().toString());
  }

  static void line(OutputStream out, JsonNode line) throws IOException {
    lines(out, List.of(FrameCodec.bytes(line)));
  }

  private static void lines(OutputStream out, List<byte[]> lines) throws IOException {
    for (byte[] line : lines) {
      out.write(line);
      out.write('\n');
    }
  }
}
