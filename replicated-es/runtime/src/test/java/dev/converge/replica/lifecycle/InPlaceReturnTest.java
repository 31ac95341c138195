package dev.converge.replica.lifecycle;

import static dev.converge.replica.journal.Samples.NOTHING;
import static dev.converge.replica.journal.Samples.SELF;
import static dev.converge.replica.journal.Samples.THREE;
import static dev.converge.replica.journal.Samples.TWO;
import static dev.converge.replica.journal.Samples.await;
import static dev.converge.replica.membership.loss.SuspendedJournal.SUCCESSOR;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.converge.crdt.clock.CausalContext;
import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.entity.internal.types.EventRecord;
import dev.converge.replica.journal.DatabaseAddress;
import dev.converge.replica.journal.ErasedException;
import dev.converge.replica.journal.JournalDatabase;
import dev.converge.replica.journal.RemovedTail;
import dev.converge.replica.journal.ReplicaLog;
import dev.converge.replica.journal.Samples;
import dev.converge.replica.journal.TestDatabase;
import dev.converge.replica.journal.history.HistoryMark;
import dev.converge.replica.membership.loss.SuspendedJournal;
import dev.converge.replica.membership.suspension.Handover;
import dev.converge.replica.wire.Erased;
import dev.converge.replica.wire.EventRecordCodec;
import dev.converge.replica.wire.LogEntry;
import dev.converge.replica.wire.LogRow;
import dev.converge.replica.wire.RowHash;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The removal of a suspended member's tail from real journals. */
class InPlaceReturnTest {
  @TempDir Path root;
  private int journals;
  private Path folder;
  private TestDatabase database;
  private DatabaseAddress address;

  /** The rows that the members have too, and those that they lack. */
  private final List<LogRow> kept = new ArrayList<>();

  private final List<LogRow> tail = new ArrayList<>();

  /** All rows in the order of their arrival. */
  private final List<LogRow> rows = new ArrayList<>();

  private static VersionVector ends(List<LogRow> some) {
    VersionVector ends = NOTHING;
    for (LogRow row : some) {
      ends = ends.with(row.origin(), row.lsn());
    }
    return ends;
  }

  /** Adds the next row of a log, which has seen all that it can have. */
  private void add(List<LogRow> part, ReplicaId origin, LogEntry entry) {
    VersionVector seen = ends(part == kept ? kept : rows);
    LogRow row = new LogRow(origin, seen.get(origin) + 1, seen.with(origin, 0), entry, 0);
    part.add(row);
    rows.add(row);
  }

  private void write(List<LogRow> part, ReplicaId origin, String key) {
    add(part, origin, Samples.row(origin, rows.size() + 1, key).entry());
  }

  private EventRecord erase(List<LogRow> part, ReplicaId origin, String key) {
    EventRecord record = record(origin, rows.size() + 1);
    add(part, origin, new LogEntry.Event(key, EventRecordCodec.encode(record)));
    return record;
  }

  private static EventRecord record(ReplicaId origin, long number) {
    return Erased.record(
        new Dot(origin, number), new HybridTimestamp(1_000 + number, 0), CausalContext.empty(), "");
  }

  private void suspend(TestDatabase.Kind kind) {
    folder = root.resolve("journal-" + ++journals);
    database = TestDatabase.create(kind, folder);
    try (JournalDatabase journal = database.open()) {
      address = journal.connections().address();
      // Several commits, so that the rows of a long history reach the stored runs.
      for (int from = 0; from < rows.size(); from += 500) {
        await(journal.store(rows.subList(from, Math.min(rows.size(), from + 500))));
      }
      for (String key : List.of("a", "untouched")) {
        await(journal.saveMark(key, new HistoryMark(1, 1, ""), new byte[1]));
      }
      SuspendedJournal.decide(journal, ends(kept));
    }
  }

  private void smallHistory() {
    write(kept, SELF, "a");
    write(kept, THREE, "a");
    write(kept, TWO, "untouched");
    write(tail, SELF, "a");
    write(kept, TWO, "a");
    write(tail, THREE, "b");
    write(tail, SELF, "b");
  }

  private ReplicaHome open() {
    return address.dialect().isFile()
        ? ReplicaHome.open(folder, SELF.name(), false, () -> 99)
        : ReplicaHome.at(address, SELF.name(), () -> 99);
  }

  private static List<String> shown(List<LogRow> some) {
    return some.stream()
        .map(it -> it.origin() + " " + it.lsn() + " " + HexFormat.of().formatHex(RowHash.of(it)))
        .sorted()
        .toList();
  }

  private static List<String> logsOf(ReplicaLog journal) {
    List<LogRow> all = new ArrayList<>();
    journal.held().forEach((log, end) -> all.addAll(journal.log(log, 0, 100_000, Long.MAX_VALUE)));
    return shown(all);
  }

  private static List<String> entitiesOf(JournalDatabase journal) {
    List<String> all = new ArrayList<>(shown(journal.marks(0, 500)));
    for (String key : journal.persistenceIds("", "", 100_000)) {
      all.add(key + shown(journal.entityRows(key, 0, 500)));
    }
    return all;
  }

  private void assertHasReturned() {
    try (ReplicaHome home = open()) {
      JournalDatabase journal = home.database();
      assertThat(journal.self()).isEqualTo(SUCCESSOR);
      assertThat(journal.held()).isEqualTo(ends(kept));
      assertThat(logsOf(journal)).isEqualTo(shown(kept));
      assertThat(home.attics()).extracting(ReplicaLog::self).containsExactly(SELF);
      assertThat(home.attics().get(0).held()).isEqualTo(ends(rows));
      assertThat(logsOf(home.attics().get(0))).isEqualTo(shown(tail));
    }
    assertThat(folder.resolve("next-journal")).doesNotExist();
  }

  private void assertNeedsCopy() {
    for (int start = 0; start < 2; start++) {
      try (ReplicaHome home = open()) {
        assertThat(home.database().self()).isEqualTo(SELF);
        assertThat(home.database().held()).isEqualTo(ends(rows));
        assertThat(home.attics()).isEmpty();
        assertThat(SuspendedJournal.wantsCopy(home.database())).isTrue();
      }
    }
  }

  @ParameterizedTest
  @EnumSource(TestDatabase.Kind.class)
  void theTailsMoveToTheAtticAndTheirEntitiesAreListedForRenewal(TestDatabase.Kind kind) {
    smallHistory();
    suspend(kind);

    assertHasReturned();

    try (ReplicaHome home = open()) {
      JournalDatabase journal = home.database();
      assertThat(journal.persistenceIds("", "", 9)).containsExactly("a", "untouched");
      assertThat(journal.marks("a")).isEmpty();
      assertThat(journal.marks("untouched")).hasSize(1);
      assertThat(Handover.removedTailsOf(journal))
          .containsExactly(
              new RemovedTail(SELF, SUCCESSOR, Map.of(SELF, 1L, THREE, 1L), List.of("a", "b")));
      assertThat(HexFormat.of().formatHex(journal.state(RemovedTail.STATE).orElseThrow()))
          .isEqualTo(
              "01066e6f64652d3101066e6f64652d3102" // the version and both ids
                  + "02066e6f64652d310101066e6f64652d330101"
                  + "0201610162");
      // The version that earlier releases read.
      assertThat(journal.state("handover").orElseThrow()).startsWith((byte) 0x9f, (byte) 1);
      home.done(SELF);
    }
    try (ReplicaHome home = open()) {
      assertThat(home.attics()).isEmpty();
    }
  }

  @ParameterizedTest
  @Tag("integration")
  @CsvSource({"SQLITE, 200", "POSTGRESQL, 10"})
  void generatedJournalsEqualTheCopyOfAMember(TestDatabase.Kind kind, int histories) {
    long first = Long.getLong("converge.seed", 1);
    for (long seed = first; seed < first + histories; seed++) {
      generate(new Random(seed));
      suspend(kind);
      try (JournalDatabase member = JournalDatabase.open(folder.resolve("member"), "m", () -> 1);
          JournalDatabase copy = JournalDatabase.open(folder.resolve("copy"), "c", () -> 1)) {
        await(member.store(kept));
        ReplicaLog.ExportPage all = member.exportPage(new byte[0], Integer.MAX_VALUE / 2);
        await(copy.importPage(all.body()));
        await(copy.importEnd(all.held(), Map.of()));

        assertHasReturned();
        try (ReplicaHome home = open()) {
          assertThat(entitiesOf(home.database())).isEqualTo(entitiesOf(copy));
        }
      } catch (AssertionError e) {
        throw new AssertionError("with -Dconverge.seed=" + seed, e);
      }
    }
  }

  /** Each suspended log ends at a random row, and the active one continues among the tails. */
  private void generate(Random random) {
    List.of(kept, tail, rows).forEach(List::clear);
    int size = 2 + random.nextInt(random.nextInt(10) == 0 ? 400 : 30);
    Map<ReplicaId, Integer> ends =
        Map.of(SELF, random.nextInt(size), TWO, size, THREE, random.nextInt(size + 5));
    for (int i = 0; i < size; i++) {
      ReplicaId origin = List.of(SELF, TWO, THREE).get(random.nextInt(3));
      List<LogRow> part = i < ends.get(origin) ? kept : tail;
      if (random.nextInt(10) == 0) {
        add(part, origin, new LogEntry.Floor(NOTHING));
      } else {
        write(part, origin, "k" + random.nextInt(8));
      }
    }
    write(tail, SELF, "a");
  }

  @Test
  @Tag("integration")
  void aLongTailLeavesTheStoredRuns() throws SQLException {
    for (int lsn = 1; lsn <= 20_000; lsn++) {
      LogRow row = Samples.row(SELF, lsn, "k" + lsn % 100 + (lsn > 10_000 ? "-new" : ""));
      (lsn <= 5_000 ? kept : tail).add(row);
      rows.add(row);
    }
    suspend(TestDatabase.Kind.SQLITE);
    assertThat(database.number("SELECT count(*) FROM entity_run")).isEqualTo(200);

    assertHasReturned();

    try (ReplicaHome home = open()) {
      assertThat(home.database().persistenceIds("", "", 500)).hasSize(100);
      assertThat(home.database().entityRows("k7", 0, 500)).hasSize(50);
    }
  }

  @Test
  void earlierReturnsAreKeptAsFarAsTheyLeadToThisOne() {
    smallHistory();
    suspend(TestDatabase.Kind.SQLITE);
    RemovedTail earlier = new RemovedTail(TWO, SELF, Map.of(TWO, 3L), List.of("c"));
    RemovedTail unrelated = new RemovedTail(SUCCESSOR, THREE, Map.of(), List.of());
    try (JournalDatabase journal = database.open()) {
      await(journal.putState(RemovedTail.STATE, earlier.encode()));
      await(journal.putState(RemovedTail.EARLIER, RemovedTail.encodeAll(List.of(unrelated))));
    }

    try (ReplicaHome home = open()) {
      JournalDatabase journal = home.database();
      assertThat(Handover.removedTailsOf(journal).stream().reduce(RemovedTail::then))
          .contains(
              new RemovedTail(
                  TWO, SUCCESSOR, Map.of(SELF, 1L, TWO, 3L, THREE, 1L), List.of("c", "a", "b")));
      assertThat(HexFormat.of().formatHex(journal.state(RemovedTail.EARLIER).orElseThrow()))
          .isEqualTo(
              "01011e" // the version, one return, and its length
                  + "01066e6f64652d3201066e6f64652d3101"
                  + "01066e6f64652d320103010163");
    }
  }

  private static final class Crash extends Error {
    private static final long serialVersionUID = 1L;
  }

  @ParameterizedTest
  @EnumSource(names = {"SQLITE", "POSTGRESQL"})
  void aCrashBeforeOrAfterEachStepLosesNothing(TestDatabase.Kind kind) {
    smallHistory();
    int points = 0;
    do {
      suspend(kind);
    } while (crashesAt(++points));
    assertThat(points).as("those around three calls, and none").isEqualTo(7);
  }

  /** Ends the return at the start or end of a call to the location, and then opens the journal. */
  private boolean crashesAt(int point) {
    AtomicInteger left = new AtomicInteger(point);
    Runnable step =
        () -> {
          if (left.decrementAndGet() == 0) {
            throw new Crash();
          }
        };
    try (JournalDatabase old = database.open()) {
      DatabaseLocation real =
          address.dialect().isFile()
              ? new DatabaseLocation.Folder(folder, false)
              : new DatabaseLocation.Server(address, old.group());
      DatabaseLocation place =
          (DatabaseLocation)
              Proxy.newProxyInstance(
                  getClass().getClassLoader(),
                  new Class<?>[] {DatabaseLocation.class},
                  (proxy, method, arguments) -> {
                    step.run();
                    Object result = method.invoke(real, arguments);
                    step.run();
                    return result;
                  });
      InPlaceReturn.run(
          Handover.dueIn(old).orElseThrow(),
          old,
          place,
          database::open,
          () -> JournalDatabase.open(place.next(), "next", SELF.name(), () -> 1, old.group()));
    } catch (Crash e) {
      assertHasReturned();
      return true;
    }
    assertHasReturned();
    return false;
  }

  @Test
  void aRemovalThatFailsForAnotherReasonKeepsEveryRowAndIsRepeated() throws SQLException {
    smallHistory();
    suspend(TestDatabase.Kind.SQLITE);
    database.run(
        "CREATE TRIGGER refuse BEFORE UPDATE ON converge_replica"
            + " BEGIN SELECT RAISE(ABORT, 'no space'); END");

    assertThatThrownBy(this::open)
        .hasMessageContainingAll("cannot return", "no space", "start the node again");

    try (JournalDatabase journal = database.open()) {
      assertThat(logsOf(journal)).isEqualTo(shown(rows));
      assertThat(SuspendedJournal.wantsCopy(journal)).isFalse();
    }
    database.run("DROP TRIGGER refuse");
    assertHasReturned();
  }

  @ParameterizedTest
  @EnumSource(names = {"SQLITE", "POSTGRESQL"})
  void anErasureInTheTailLeavesTheEntityErasedUntilItsRecordIsWrittenAgain(TestDatabase.Kind kind) {
    write(kept, TWO, "a");
    erase(tail, SELF, "a");
    erase(tail, THREE, "b");
    EventRecord atMembers = erase(kept, TWO, "b");
    suspend(kind);

    try (ReplicaHome home = open()) {
      JournalDatabase journal = home.database();
      assertThat(journal.isErased("a")).isTrue();
      assertThat(journal.erasure("a")).isEmpty();
      assertThat(journal.erasure("b").orElseThrow().dot()).isEqualTo(atMembers.dot());

      await(journal.write("a", List.of(record(SUCCESSOR, 1))));
      assertThat(journal.erasure("a").orElseThrow().dot()).isEqualTo(new Dot(SUCCESSOR, 1));
      for (String key : List.of("a", "b")) {
        assertThatThrownBy(() -> await(journal.write(key, List.of(record(SUCCESSOR, 2)))))
            .hasCauseInstanceOf(ErasedException.class);
      }
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"foreign erasure", "dependency", "fork", "snapshot", "damage", "compaction"})
  void whatCannotBeProvedTakesACopy(String obstacle) throws SQLException {
    smallHistory();
    switch (obstacle) {
      case "foreign erasure" -> erase(tail, THREE, "a");
      case "dependency" -> write(tail, TWO, "a");
      default -> {}
    }
    suspend(TestDatabase.Kind.SQLITE);
    try (JournalDatabase journal = database.open()) {
      switch (obstacle) {
        case "fork" -> SuspendedJournal.fork(journal);
        case "snapshot" -> await(journal.saveCheckpoint("a", 1, new byte[] {1}));
        case "damage" -> database.run("UPDATE event_log SET crc = 0 WHERE position = 4");
        case "compaction" -> database.run("DELETE FROM event_log WHERE position = 4");
        default -> {}
      }
    }

    assertNeedsCopy();
  }
}
