package dev.converge.node.disk;

import dev.converge.crdt.clock.CausalContext;
import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.event.ContentHash;
import dev.converge.entity.internal.types.EventRecord;
import dev.converge.node.store.Consistency;
import dev.converge.node.store.Element;
import dev.converge.node.store.Key;
import dev.converge.node.store.StoreType;
import dev.converge.node.store.internal.ReplicatedStore;
import dev.converge.node.store.internal.StoreDatabase;
import dev.converge.node.store.internal.StoreLimits;
import dev.converge.pekko.NodeClock;
import dev.converge.replica.journal.DatabaseFile;
import dev.converge.replica.journal.JournalDatabase;
import dev.converge.replica.wire.EventRecordCodec;
import dev.converge.replica.wire.LogEntry;
import dev.converge.replica.wire.LogRow;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/**
 * Writes to a node's journal and store, and to the file {@code said} in their folder what was
 * acknowledged. The main class that {@link EveryMomentTest} traces.
 */
final class DiskWriter {
  static final ReplicaId SELF = new ReplicaId("node-1", 1);
  static final ReplicaId PEER = new ReplicaId("node-2", 1);
  static final String SAID = "said";

  /** Each write has so many, so that half of one would be seen. */
  static final int EVENTS = 3;

  static final int ROWS = 7;
  static final int ELEMENTS = 20;

  private static final long EPOCH = 1_000_000;

  private final Path folder;
  private final boolean isFlushed;
  private final OutputStream said;

  private DiskWriter(Path folder, boolean isFlushed, OutputStream said) {
    this.folder = folder;
    this.isFlushed = isFlushed;
    this.said = said;
  }

  /**
   * Takes how many steps to make, how many bytes an element has, and folders. In each there are two
   * lives, the second with every commit on the disk.
   */
  public static void main(String[] args) throws IOException {
    int steps = Integer.parseInt(args[0]);
    int bytes = Integer.parseInt(args[1]);
    for (String folder : List.of(args).subList(2, args.length)) {
      live(Path.of(folder), false, steps, bytes);
      live(Path.of(folder), true, steps, bytes);
    }
  }

  private static void live(Path folder, boolean isFlushed, int steps, int bytes)
      throws IOException {
    try (OutputStream said = new FileOutputStream(folder.resolve(SAID).toFile(), true)) {
      new DiskWriter(folder, isFlushed, said).live(steps, bytes);
    }
  }

  static JournalDatabase openJournal(Path folder, boolean isFlushed) {
    return JournalDatabase.open(
        new DatabaseFile(folder, "journal").address(isFlushed),
        "the database in " + folder,
        SELF.name(),
        SELF::incarnation);
  }

  static ReplicatedStore openStore(Path folder, boolean isFlushed) {
    return new ReplicatedStore(
        SELF.name(),
        () -> System.currentTimeMillis() << 20,
        new NodeClock(System::currentTimeMillis),
        1,
        StoreLimits.DEFAULT,
        Runnable::run,
        StoreDatabase.open(folder, isFlushed));
  }

  private void live(int steps, int bytes) throws IOException {
    try (JournalDatabase journal = openJournal(folder, isFlushed);
        ReplicatedStore store = openStore(folder, isFlushed)) {
      int first = lists(store).stream().mapToInt(Integer::intValue).max().orElse(0);
      for (int step = 1; step <= steps; step++) {
        writeRows(journal);
        writeSmall(journal, step);
        writeStore(store, first + step, bytes);
      }
    }
  }

  /** Issues several concurrent writes, as entities and peers do. */
  private void writeRows(JournalDatabase journal) throws IOException {
    long own = journal.held().get(SELF);
    long peer = journal.held().get(PEER);
    List<CompletionStage<Void>> writes = new ArrayList<>();
    for (int write = 0; write < 3; write++) {
      long from = own;
      writes.add(
          journal.write(
              "cart|" + write,
              IntStream.rangeClosed(1, EVENTS).mapToObj(i -> event(SELF, from + i)).toList()));
      own += EVENTS;
    }
    long from = peer;
    writes.add(
        journal.store(
            IntStream.rangeClosed(1, ROWS)
                .mapToObj(i -> event(PEER, from + i))
                .map(DiskWriter::row)
                .toList()));
    writes.forEach(DiskWriter::await);
    say("journal/own", own, isFlushed);
    say("journal/peer", peer + ROWS, isFlushed);
  }

  private void writeSmall(JournalDatabase journal, int step) throws IOException {
    long own = journal.held().get(SELF);
    if (step % 4 == 0) {
      await(journal.promise(time(own)));
      say("journal/promise", own, true);
    } else if (step % 4 == 2) {
      await(journal.putState("vote", ByteBuffer.allocate(Long.BYTES).putLong(own).array()));
      say("journal/vote", own, true);
    } else if (step % 4 == 3) {
      await(journal.saveCheckpoint("cart|0", own, new byte[300]));
      say("journal/checkpoint", own, isFlushed);
    }
  }

  private void writeStore(ReplicatedStore store, int list, int bytes) throws IOException {
    List<CompletionStage<?>> writes = new ArrayList<>();
    for (int i = 0; i < 5; i++) {
      writes.add(
          store.update(
              Key.of("count", StoreType.PNCOUNTER),
              (counter, writer) -> counter.increment(writer.replica(), 1),
              Consistency.LOCAL));
    }
    List<Element> elements =
        IntStream.range(0, ELEMENTS).mapToObj(i -> Element.of(i + "e".repeat(bytes))).toList();
    writes.add(
        store.update(
            Key.of("list-" + list, StoreType.ORSET),
            (set, writer) -> set.addAll(writer.replica(), elements),
            Consistency.LOCAL));
    writes.forEach(DiskWriter::await);
    say("store/count", count(store), isFlushed);
    say("store/list", list, isFlushed);
    if (list % 5 == 0) {
      await(store.delete("list-" + (list - 3), Consistency.LOCAL));
      say("store/deleted", list - 3, isFlushed);
    }
  }

  static long count(ReplicatedStore store) {
    return await(store.get(Key.of("count", StoreType.PNCOUNTER), Consistency.LOCAL))
        .map(counter -> counter.value().longValueExact())
        .orElse(0L);
  }

  /** Returns the numbers of the lists that are there. */
  static List<Integer> lists(ReplicatedStore store) {
    return store.keys("list-", "", 10_000).stream()
        .map(entry -> Integer.valueOf(entry.key().substring("list-".length())))
        .toList();
  }

  static HybridTimestamp time(long sequence) {
    return new HybridTimestamp(EPOCH + sequence, 0);
  }

  static EventRecord event(ReplicaId origin, long sequence) {
    byte[] payload = ("event " + sequence).getBytes(StandardCharsets.UTF_8);
    Dot dot = Dot.of(origin, sequence);
    CausalContext context = CausalContext.empty();
    ContentHash hash = ContentHash.of(dot, time(sequence), context, 1, null, payload);
    return new EventRecord(dot, time(sequence), context, 1, null, hash.bytes(), payload);
  }

  private static LogRow row(EventRecord event) {
    return new LogRow(
        event.dot().replica(),
        event.dot().sequence(),
        VersionVector.empty(),
        new LogEntry.Event("cart|peer", EventRecordCodec.encode(event)),
        0);
  }

  static <T> T await(CompletionStage<T> stage) {
    CompletableFuture<T> future = stage.toCompletableFuture();
    return future.orTimeout(60, TimeUnit.SECONDS).join();
  }

  /** Reports an acknowledgement in a single system call, which marks it in the trace. */
  private void say(String name, long value, boolean isForced) throws IOException {
    String line = name + " " + value + (isForced ? " forced\n" : "\n");
    said.write(line.getBytes(StandardCharsets.US_ASCII));
  }
}
