package dev.converge.replica.journal;

import dev.converge.crdt.clock.CausalContext;
import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.event.ContentHash;
import dev.converge.entity.internal.types.EventRecord;
import dev.converge.replica.journal.row.Row;
import dev.converge.replica.wire.EventRecordCodec;
import dev.converge.replica.wire.LogEntry;
import dev.converge.replica.wire.LogRow;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/** Events, rows and writes for tests. */
public final class Samples {
  public static final ReplicaId SELF = new ReplicaId("node-1", 1);
  public static final ReplicaId TWO = new ReplicaId("node-2", 1);
  public static final ReplicaId THREE = new ReplicaId("node-3", 1);
  public static final VersionVector NOTHING = VersionVector.empty();

  private Samples() {}

  static HybridTimestamp time(long millis) {
    return new HybridTimestamp(millis, 0);
  }

  /** Returns an event with its right hash. */
  static EventRecord event(ReplicaId origin, long sequence, long millis) {
    byte[] payload = ("event " + sequence).getBytes(StandardCharsets.UTF_8);
    Dot dot = Dot.of(origin, sequence);
    CausalContext context = CausalContext.empty();
    ContentHash hash = ContentHash.of(dot, time(millis), context, 1, null, payload);
    return new EventRecord(dot, time(millis), context, 1, null, hash.bytes(), payload);
  }

  static LogEntry.Event entry(String key, EventRecord event) {
    return new LogEntry.Event(key, EventRecordCodec.encode(event));
  }

  /**
   * Returns a row of a log as a peer would send it: its event has the same number, and time 1,000 +
   * it.
   */
  public static LogRow row(ReplicaId origin, long lsn, VersionVector after, String key) {
    return new LogRow(origin, lsn, after, entry(key, event(origin, lsn, 1_000 + lsn)), 0);
  }

  public static LogRow row(ReplicaId origin, long lsn, String key) {
    return row(origin, lsn, NOTHING, key);
  }

  /** Returns a replicated event as an entity hands it to Pekko. */
  static Row message(long sequence, EventRecord event) {
    return new Row(
        sequence, event, 170_521, "event", EventRecordCodec.encode(event), "", "writer", 7);
  }

  public static Row own(long sequence, long millis) {
    return message(sequence, event(SELF, sequence, millis));
  }

  public static Write write(String key, Row... rows) {
    return new Write(key, List.of(rows), new CompletableFuture<>());
  }

  /** Hands a write to the journal. */
  public static Write submit(JournalDatabase database, Write write) {
    database.commits().submit(write);
    return write;
  }

  public static void await(Write write) {
    await(write.done());
  }

  public static <T> T await(CompletionStage<T> stage) {
    return stage.toCompletableFuture().orTimeout(60, TimeUnit.SECONDS).join();
  }

  static List<Long> lsns(JournalDatabase database, ReplicaId origin) {
    return database.log(origin, 0, 10_000, Long.MAX_VALUE).stream().map(LogRow::lsn).toList();
  }
}
