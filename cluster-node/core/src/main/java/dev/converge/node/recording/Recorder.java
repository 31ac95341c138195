package dev.converge.node.recording;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.edge.protocol.FrameCodec;
import dev.converge.engine.fold.UserCodeException;
import dev.converge.node.entity.GuardedType;
import dev.converge.node.entity.HostedType;
import dev.converge.node.json.Json;
import dev.converge.pekko.EntityAnswer;
import dev.converge.pekko.Partition;
import dev.converge.pekko.PartitionUnavailableException;
import dev.converge.pekko.Partitions;
import dev.converge.pekko.ReadLevel;
import dev.converge.pekko.SessionToken;
import dev.converge.pekko.journal.JournalDatabase;
import dev.converge.pekko.journal.JournalException;
import dev.converge.pekko.journal.StoredCheckpoint;
import dev.converge.pekko.peer.Keys;
import dev.converge.pekko.region.Region;
import dev.converge.pekko.region.Region.Delivery;
import dev.converge.pekko.remote.Service;
import dev.converge.pekko.remote.Wire;
import dev.converge.pekko.threads.Daemon;
import dev.converge.pekko.threads.Failures;
import dev.converge.pekko.wire.LogEntry;
import dev.converge.pekko.wire.LogRow;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;

/** The recordings of one gateway; {@code docs/storage-formats.md} has their format. Thread-safe. */
public final class Recorder {
  static final String FORMAT = "converge-sync-recording";
  static final int VERSION = 1;

  /**
   * The version of a node with several partitions, and of a worker: each entity names the gateway's
   * replica.
   */
  static final int PARTITIONED_VERSION = 2;

  /** The most bytes of one entity's lines that pass between workers. */
  private static final int ENTITY_BYTES = 32 << 20;

  private static final int PAGE = 500;
  private static final Duration READ_LIMIT = Duration.ofSeconds(10);

  /** Takes the key of an entity, and returns its lines. */
  private static final Service<String, byte[]> ENTITY =
      Service.of("recording-entity/1", Delivery.REPEATABLE, Wire.REST_STRING, Wire.REST)
          .withTimeout(READ_LIMIT.plus(Region.DEFAULT_TIMEOUT));

  /** An empty line now and then keeps the connection open, and finds a reader that has gone. */
  private static final long HEARTBEAT = Duration.ofSeconds(5).toNanos();

  private final List<Tap> taps = new CopyOnWriteArrayList<>();
  private final Partitions partitions;
  private final Map<String, HostedType<?, ?, ?>> types = new HashMap<>();

  /** Creates the recorder of a node that serves these types. */
  public Recorder(Partitions partitions, Collection<HostedType<?, ?, ?>> types) {
    this.partitions = partitions;
    types.forEach(type -> this.types.put(type.type().name(), type));
    partitions.region().ifPresent(region -> ENTITY.serve(region, (call, key) -> serve(key)));
  }

  /** Tells whether anybody is recording messages. */
  public boolean isOn() {
    return !taps.isEmpty();
  }

  /** Passes a message to the recordings. Does not block. */
  public void offer(Exchanged message) {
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
      HostedType<?, ?, ?> type = types.get(Keys.typeOf(key));
      if (type != null && partitions.region().isPresent()) {
        out.write(fromHost(partitions.region().get(), key));
      } else if (type != null) {
        entity(type, Keys.idOf(key), out);
      }
    }
    line(out, Json.object().put("end", why));
  }

  private boolean namesReplicas() {
    return partitions.layout().isPartitioned() || partitions.region().isPresent();
  }

  /** Returns the lines of an entity, from the worker that hosts it. */
  private byte[] fromHost(Region region, String key) throws InterruptedException {
    int partition = partitions.layout().partitionOf(Keys.idOf(key));
    try {
      return ENTITY.call(region, partition, key).toCompletableFuture().get();
    } catch (ExecutionException e) {
      ObjectNode last = Json.object().put("type", Keys.typeOf(key)).put("id", Keys.idOf(key));
      last.put("unreadable", String.valueOf(Failures.cause(e).getMessage()));
      return (new String(FrameCodec.bytes(last), UTF_8) + '\n').getBytes(UTF_8);
    }
  }

  /** Reads on a thread of its own; each of a worker's few recordings makes one call at a time. */
  private CompletionStage<byte[]> serve(String key) {
    return CompletableFuture.supplyAsync(
        () -> linesOf(key), task -> Daemon.thread("recording", task).start());
  }

  private byte[] linesOf(String key) {
    HostedType<?, ?, ?> type = types.get(Keys.typeOf(key));
    if (type == null) {
      throw new IllegalStateException("its type is unknown to the partition's host");
    }
    ByteArrayOutputStream lines =
        new ByteArrayOutputStream() {
          @Override
          public synchronized void write(byte[] bytes, int from, int length) {
            if (size() > ENTITY_BYTES) {
              throw new IllegalStateException("its events exceed " + ENTITY_BYTES + " bytes");
            }
            super.write(bytes, from, length);
          }
        };
    try {
      entity(type, Keys.idOf(key), lines);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("its host is stopping", e);
    }
    return lines.toByteArray();
  }

  private ObjectNode header() {
    ObjectNode header = Json.object().put("format", FORMAT);
    return namesReplicas()
        ? header.put("version", PARTITIONED_VERSION)
        : header
            .put("version", VERSION)
            .put("replica", partitions.get(0).entities().self().toString());
  }

  /** Writes the events of an entity that are in its present state, then that state. */
  private <S> void entity(HostedType<?, ?, S> type, String id, OutputStream out)
      throws IOException, InterruptedException {
    ObjectNode last = Json.object().put("type", type.type().name()).put("id", id);
    try {
      Partition partition = partitions.of(id);
      JournalDatabase journal = partition.database();
      if (namesReplicas()) {
        last.put("replica", journal.self().toString());
      }
      String key = type.type().key(id);
      // Read before the state, so that it covers no event which that lacks.
      List<StoredCheckpoint> checkpoints = journal.checkpoints(key);
      EntityAnswer<S> now =
          partition
              .entities()
              .get(type.type(), id)
              .get(ReadLevel.local(), READ_LIMIT)
              .toCompletableFuture()
              .get();
      events(journal, key, now.version(), out);
      if (!checkpoints.isEmpty()) {
        last.put("checkpoint", checkpoints.get(checkpoints.size() - 1).bytes());
      }
      last.put("version", SessionToken.of(now.version()).text())
          .set("state", GuardedType.of(type).state(now.state()));
    } catch (ExecutionException
        | IllegalArgumentException
        | JournalException
        | PartitionUnavailableException
        | UserCodeException e) {
      last.put("unreadable", String.valueOf(Failures.cause(e).getMessage()));
    }
    line(out, last);
  }

  private static void events(
      JournalDatabase journal, String key, VersionVector version, OutputStream out)
      throws IOException {
    long position = 0;
    VersionVector sent = VersionVector.empty();
    while (!sent.covers(version)) {
      List<LogRow> page = journal.entityRows(key, position, PAGE);
      if (page.isEmpty()) {
        return;
      }
      for (LogRow row : page) {
        position = row.position();
        if (row.entry() instanceof LogEntry.Event event && version.contains(event.record().dot())) {
          Dot dot = event.record().dot();
          sent = sent.with(dot.replica(), dot.sequence());
          line(out, Json.object().put("lsn", row.lsn()).put("event", event.encoded()));
        }
      }
    }
  }

  private static void line(OutputStream out, JsonNode line) throws IOException {
    lines(out, List.of(FrameCodec.bytes(line)));
  }

  private static void lines(OutputStream out, List<byte[]> lines) throws IOException {
    for (byte[] line : lines) {
      out.write(line);
      out.write('\n');
    }
  }
}
