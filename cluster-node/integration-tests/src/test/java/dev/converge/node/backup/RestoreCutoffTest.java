package dev.converge.node.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.event.EventFields;
import dev.converge.engine.internal.fold.FoldCheckpoint;
import dev.converge.engine.internal.frontier.Retention;
import dev.converge.pekko.StateCodec;
import dev.converge.replica.journal.JournalDatabase;
import dev.converge.replica.snapshot.EntitySnapshot;
import dev.converge.replica.snapshot.SnapshotCodec;
import dev.converge.replica.wire.BatchMark;
import dev.converge.replica.wire.Forms;
import dev.converge.replica.wire.LogRow;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Random histories of three logs, whose events are committed some time after they are made. */
class RestoreCutoffTest {
  private static final long SEED = Long.getLong("converge.seed", 20_261_220);
  private static final List<ReplicaId> NODES =
      List.of(new ReplicaId("a", 1), new ReplicaId("b", 1), new ReplicaId("c", 1));
  private static final int EVENTS = 150;

  private static final SnapshotCodec.Payloads<byte[]> BYTES =
      new SnapshotCodec.Payloads<>() {
        @Override
        public int schemaVersion() {
          return 1;
        }

        @Override
        public byte[] encode(byte[] payload) {
          return payload;
        }

        @Override
        public byte[] decode(byte[] bytes, int version) {
          return bytes;
        }
      };

  private static final StateCodec<byte[]> STATES =
      new StateCodec<>() {
        @Override
        public byte[] encode(byte[] state) {
          return state;
        }

        @Override
        public byte[] decode(byte[] bytes) {
          return bytes;
        }
      };

  @TempDir Path folder;

  private record Made(LogRow row, long time) {}

  /** Rows in an order in which one node can store them. */
  private static List<Made> history(Random random) {
    List<Made> rows = new ArrayList<>();
    Map<ReplicaId, VersionVector> held = new HashMap<>();
    NODES.forEach(node -> held.put(node, VersionVector.empty()));
    for (int i = 0; i < EVENTS; i++) {
      ReplicaId node = NODES.get(random.nextInt(NODES.size()));
      // Another's rows come here whole logs at a time, with all that is behind them.
      ReplicaId from = NODES.get(random.nextInt(NODES.size()));
      VersionVector here = held.getOrDefault(node, VersionVector.empty());
      if (random.nextInt(3) > 0) {
        here = here.merge(held.getOrDefault(from, VersionVector.empty()));
      }
      long lsn = here.get(node) + 1;
      long time = 10L * i + 1_000 - random.nextInt(60); // made up to six events before its commit
      VersionVector after = without(here, node);
      LogRow row =
          BackedUp.row(node, lsn, new HybridTimestamp(time, 0), after, "note|" + random.nextInt(9));
      rows.add(new Made(row, time));
      held.put(node, here.with(node, lsn));
    }
    return rows;
  }

  private static VersionVector without(VersionVector vector, ReplicaId node) {
    Map<ReplicaId, Long> entries = new HashMap<>(vector.entries());
    entries.remove(node);
    return VersionVector.of(entries);
  }

  /** Row by row: it is kept if it is not later, and all before it in its log and its past are. */
  private static VersionVector expected(List<Made> rows, long until) {
    Set<String> kept = new HashSet<>();
    VersionVector held = VersionVector.empty();
    for (Made made : rows) {
      LogRow row = made.row();
      boolean[] isKept = {made.time() <= until};
      isKept[0] &= row.lsn() == 1 || kept.contains(row.origin() + " " + (row.lsn() - 1));
      row.after().forEach((origin, lsn) -> isKept[0] &= kept.contains(origin + " " + lsn));
      if (isKept[0]) {
        kept.add(row.origin() + " " + row.lsn());
        held = held.with(row.origin(), row.lsn());
      }
    }
    return held;
  }

  @Test
  void whatIsKeptIsJustWhatRestsOnNothingLater() throws Exception {
    compare(5);
  }

  @Test
  @Tag("full")
  void theSameOfManyHistories() throws Exception {
    compare(200);
  }

  private void compare(int runs) throws Exception {
    int shortened = 0;
    for (int run = 0; run < runs; run++) {
      Random random = new Random(SEED + run);
      List<Made> rows = history(random);
      Path file = folder.resolve(run + ".backup");
      try (JournalDatabase journal =
              JournalDatabase.open(folder.resolve("" + run), "node-1", () -> 4);
          OutputStream out = Files.newOutputStream(file)) {
        journal.store(rows.stream().map(Made::row).toList()).toCompletableFuture().join();
        BackedUp.write(journal, BackedUp::noStore, 1, 9_999, out);
      }
      BackupEnd end = BackupContents.check(file).end();
      for (long until = 900; until < 2_600; until += 1 + random.nextInt(120)) {
        VersionVector held = RestoreCutoff.at(file, end, Instant.ofEpochMilli(until)).held();
        assertThat(held)
            .as("run %s until %s, seed %s", run, until, SEED)
            .isEqualTo(expected(rows, until));
        shortened += held.equals(byTimeAlone(rows, until)) ? 0 : 1;
      }
    }
    assertThat(shortened).as("moments at which the times alone would not do").isGreaterThan(5);
  }

  private static HybridTimestamp time(long lsn) {
    return new HybridTimestamp(1_000 * lsn, 0);
  }

  /** Of 60 events, the last of them at 60 s. */
  private static byte[] checkpoint(ReplicaId origin) {
    VersionVector covered = VersionVector.empty().with(origin, 60);
    FoldCheckpoint<byte[], byte[]> fold =
        new FoldCheckpoint<>(
            new byte[0],
            60,
            time(60),
            Dot.of(origin, 60),
            covered,
            covered,
            List.of(),
            List.of(),
            List.of());
    return new SnapshotCodec<>(BYTES, STATES).encode(new EntitySnapshot<>(fold, covered, 60));
  }

  @Test
  void anEntityGoesBackNoFurtherThanToWhatIsLeftOfIt() throws Exception {
    ReplicaId origin = NODES.get(0);
    Path file = folder.resolve("x.backup");
    try (JournalDatabase journal = JournalDatabase.open(folder, "node-1", () -> 4);
        OutputStream out = Files.newOutputStream(file)) {
      List<LogRow> rows = new ArrayList<>();
      for (long lsn = 1; lsn <= 100; lsn++) {
        rows.add(BackedUp.row(origin, lsn, time(lsn), VersionVector.empty(), "note|x"));
      }
      journal.store(rows).toCompletableFuture().join();
      journal.saveCheckpoint("note|x", 60, checkpoint(origin)).toCompletableFuture().join();
      VersionVector all = VersionVector.empty().with(origin, 100);
      Retention retention = new Retention(time(100), all, all, time(31));
      assertThat(journal.compact(retention, (id, saved) -> true, null, "", 10).rows())
          .isEqualTo(30);
      BackedUp.write(journal, BackedUp::noStore, 1, 200_000, out);
    }
    BackupEnd end = BackupContents.check(file).end();
    assertThatThrownBy(() -> RestoreCutoff.at(file, end, Instant.ofEpochMilli(59_500)))
        .isInstanceOf(BackupException.class)
        .hasMessageContaining("state of 1 entities at that time, such as note/x")
        .hasMessageContaining("The earliest possible restore point is 1970-01-01T00:01:01Z");
    assertThat(RestoreCutoff.at(file, end, Instant.ofEpochMilli(61_000)).held().get(origin))
        .isEqualTo(61);
  }

  @ParameterizedTest(name = "the long part is number {0}")
  @ValueSource(ints = {0, 1, 2})
  void aTimeInsideABatchOmitsAllOfIt(int longPart) throws Exception {
    ReplicaId a = NODES.get(0);
    ReplicaId b = NODES.get(1);
    VersionVector none = VersionVector.empty();
    // The third event of the long part is in the next millisecond.
    long start = new HybridTimestamp(1_000, HybridTimestamp.MAX_COUNTER - 1).packed();
    List<LogRow> rows = new ArrayList<>(List.of(BackedUp.row(a, 1, time(1), none, "note|x")));
    for (int part = 0; part < 3; part++) {
      for (int offset = 0; offset < (part == longPart ? 3 : 1); offset++) {
        int lsn = rows.size() + 1;
        EventFields mark = new BatchMark(6 - lsn, offset, 2).addedTo(EventFields.NONE);
        HybridTimestamp time = HybridTimestamp.ofPacked(start + offset);
        rows.add(BackedUp.row(a, lsn, time, none, "note|" + part, mark));
      }
    }
    rows.add(BackedUp.row(b, 1, time(1), none.with(a, 1), "note|y"));
    rows.add(BackedUp.row(b, 2, time(1), none.with(a, 6), "note|z"));
    Path file = folder.resolve("x.backup");
    try (JournalDatabase journal = JournalDatabase.open(folder, "node-1", () -> 4);
        OutputStream out = Files.newOutputStream(file)) {
      journal.store(rows).toCompletableFuture().join();
      BackedUp.write(journal, BackedUp::noStore, Forms.CURRENT, 9_999, out);
    }
    BackupEnd end = BackupContents.check(file).end();

    assertThat(RestoreCutoff.at(file, end, Instant.ofEpochMilli(1_000)).held())
        .isEqualTo(none.with(a, 1).with(b, 1));
    assertThat(RestoreCutoff.at(file, end, Instant.ofEpochMilli(1_001)).held())
        .isEqualTo(none.with(a, 6).with(b, 2));
  }

  private static VersionVector byTimeAlone(List<Made> rows, long until) {
    Map<ReplicaId, Long> ends = new HashMap<>();
    VersionVector held = VersionVector.empty();
    for (Made made : rows) {
      LogRow row = made.row();
      if (made.time() <= until && row.lsn() == ends.getOrDefault(row.origin(), 0L) + 1) {
        ends.put(row.origin(), row.lsn());
        held = held.with(row.origin(), row.lsn());
      }
    }
    return held;
  }
}
