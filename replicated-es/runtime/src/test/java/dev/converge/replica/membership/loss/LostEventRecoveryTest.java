package dev.converge.replica.membership.loss;

import static dev.converge.pekko.TestCluster.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.crdt.clock.CausalContext;
import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.event.EventFields;
import dev.converge.engine.event.OriginId;
import dev.converge.engine.event.ReplicatedEvent;
import dev.converge.engine.internal.membership.Admission;
import dev.converge.engine.internal.membership.EpochChange;
import dev.converge.engine.internal.membership.EpochHistory;
import dev.converge.engine.internal.membership.Membership;
import dev.converge.engine.internal.membership.ReplicaSet;
import dev.converge.entity.internal.types.EventRecord;
import dev.converge.replica.journal.JournalDatabase;
import dev.converge.replica.journal.ReplicaLog;
import dev.converge.replica.journal.Samples;
import dev.converge.replica.journal.TestDatabase;
import dev.converge.replica.membership.codec.MembershipCodec;
import dev.converge.replica.membership.frontier.PendingTails;
import dev.converge.replica.membership.state.Epochs;
import dev.converge.replica.membership.state.MembershipContext;
import dev.converge.replica.membership.state.ReplicasHost;
import dev.converge.replica.membership.state.ReplicasSettings;
import dev.converge.replica.replication.LostWrite;
import dev.converge.replica.threads.Scheduler;
import dev.converge.replica.threads.ThreadScheduler;
import dev.converge.replica.wire.BatchMark;
import dev.converge.replica.wire.EventRecordCodec;
import dev.converge.replica.wire.LogEntry;
import dev.converge.replica.wire.LogRow;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The recovery between real journals, with entities that only record what they receive. */
class LostEventRecoveryTest {
  private final ThreadScheduler thread =
      new ThreadScheduler("recovery", 1, new CompletableFuture<>());
  private final Map<String, List<CausalContext>> written = new ConcurrentHashMap<>();
  private final Map<String, Long> sequences = new HashMap<>();
  private final Set<String> failing = ConcurrentHashMap.newKeySet();

  /** The entities that have their part of a batch already. */
  private final Set<String> duplicates = ConcurrentHashMap.newKeySet();

  private final Set<ReplicaId> released = ConcurrentHashMap.newKeySet();
  private TestDatabase attic;
  private JournalDatabase former;
  private JournalDatabase present;
  private Path presentFolder;
  private Membership set;

  @BeforeEach
  void open(@TempDir Path one, @TempDir Path other) {
    attic = TestDatabase.create(TestDatabase.Kind.SQLITE, one);
    former = attic.open();
    present = JournalDatabase.open(other, "node-1", () -> 99);
    presentFolder = other;
    set = Membership.first(present.self(), ReplicaSet.first(List.of(present.self())));
  }

  @AfterEach
  void close() {
    thread.shutdownNow();
    former.close();
    present.close();
  }

  /** Writes one event to each entity, as a batch if there are several. */
  private void write(String... ids) {
    Map<String, List<EventRecord>> events = new LinkedHashMap<>();
    for (String id : ids) {
      long sequence = sequences.merge(id, 1L, Long::sum);
      byte[] payload = {1};
      EventFields fields =
          ids.length == 1
              ? EventFields.NONE
              : new BatchMark(ids.length - events.size() - 1, 0, 0).addedTo(EventFields.NONE);
      events.put(
          "t|" + id,
          List.of(
              EventRecord.of(
                  ReplicatedEvent.of(
                      new Dot(former.self(), sequence),
                      new HybridTimestamp(1 + former.held().get(former.self()), 0),
                      upTo(former, sequence - 1),
                      1,
                      null,
                      fields,
                      payload,
                      payload),
                  payload)));
    }
    Samples.await(former.write(events));
  }

  private static CausalContext upTo(ReplicaLog log, long sequence) {
    return CausalContext.of(VersionVector.empty().with(log.self(), sequence));
  }

  private LostEventRecovery restart() {
    Scheduler loop =
        new Scheduler() {
          @Override
          public long nanoTime() {
            return 0;
          }

          @Override
          public void execute(Runnable task) {
            thread.execute(task);
          }

          /** Retries a write at once, and a blocked entity never. */
          @Override
          public void later(Duration delay, Runnable task) {
            if (delay.toMinutes() == 0) {
              execute(task);
            }
          }
        };
    return new LostEventRecovery(
        new MembershipContext(
            loop, thread, present, null, null, new Host(), ReplicasSettings.DEFAULT, new Random(1)),
        List.of(former),
        () -> set,
        () -> PendingTails.NONE);
  }

  private LostEventRecovery runUntil(Predicate<LostEventRecovery> condition) {
    LostEventRecovery recovery = restart();
    CompletableFuture<LostEventRecovery> done = new CompletableFuture<>();
    thread.execute(recovery::start);
    thread.repeat(
        Duration.ZERO,
        Duration.ofMillis(5),
        () -> {
          recovery.settle(VersionVector.empty());
          if (condition.test(recovery)) {
            done.complete(recovery);
          }
        });
    return Samples.await(done);
  }

  @Test
  void eachEntityKeepsItsOrderAcrossPagesAndARestartIsDoneAtOnce() {
    for (int i = 0; i < 100; i++) {
      write("a", "b");
      write("b");
    }
    assertThat(runUntil(LostEventRecovery::isDone).progress()).isEqualTo("300 of 300 rows");
    assertThat(written.get("t|b"))
        .isEqualTo(IntStream.range(0, 200).mapToObj(n -> upTo(present, n)).toList());
    eventually(() -> assertThat(released).containsExactly(former.self()));
    assertThat(restart().isDone()).isTrue();
  }

  @Test
  void aFailingEventKeepsTheAtticAndItsEntityContinuesThereLater() {
    write("a");
    write("a");
    write("a", "b");
    write("c");
    failing.add("t|a 2");
    assertThat(runUntil(LostEventRecovery::isDone).alarms())
        .satisfiesExactly(
            it -> assertThat(it).contains("t/a", "broken"),
            it -> assertThat(it).contains("t/b", "a batch with t/a"));
    assertThat(written).containsOnlyKeys("t|a", "t|c");
    assertThat(released).isEmpty();
    assertThat(restart().isDone()).isTrue();

    failing.clear();
    runUntil(it -> it.alarms().isEmpty());
    assertThat(written.get("t|a"))
        .containsExactly(upTo(present, 0), upTo(present, 1), upTo(present, 2));
    assertThat(written.get("t|b")).hasSize(1);
    assertThat(written.get("t|c")).hasSize(1);
    eventually(() -> assertThat(released).containsExactly(former.self()));
  }

  @Test
  void writesThatHaveOvertakenABlockedBatchAreNotWrittenAgainWithIt() {
    write("a");
    write("a", "counter", "escrow");
    write("counter");
    write("escrow");
    failing.add("t|a 1");
    assertThat(runUntil(LostEventRecovery::isDone).alarms()).hasSize(2);
    assertThat(written).containsOnlyKeys("t|counter", "t|escrow");
    assertThat(written.get("t|counter")).singleElement().isNull();
    assertThat(written.get("t|escrow")).containsExactly(upTo(present, 0), upTo(present, 1));

    failing.clear();
    runUntil(it -> it.alarms().isEmpty());
    assertThat(written).hasSize(3).allSatisfy((_, events) -> assertThat(events).hasSize(2));
  }

  @Test
  void aBatchIsCompletedIfOnlyItsEscrowHadReturnedBeforeACrash() {
    write("a", "escrow");
    write("b", "retried");
    duplicates.addAll(List.of("t|escrow", "t|retried"));
    assertThat(runUntil(LostEventRecovery::isDone).alarms()).isEmpty();
    assertThat(written).containsOnlyKeys("t|a");
  }

  @Test
  void aDamagedRowBlocksItsEntityAndItsWholeBatch() throws SQLException {
    write("a");
    write("ok");
    write("b", "c");
    write("d", "e");
    write("ok", "fine");
    write("a");
    attic.run("UPDATE \"event_log\" SET \"crc\" = 1 WHERE \"lsn\" IN (1, 3, 6)");
    assertThat(runUntil(LostEventRecovery::isDone).alarms())
        .hasSize(5)
        .allMatch(it -> it.contains("damaged"));
    assertThat(written).containsOnlyKeys("t|ok", "t|fine");
    assertThat(written.get("t|ok")).hasSize(2);
    assertThat(released).isEmpty();
  }

  /** Gives the members the former log's first rows, then other rows, and retires it after those. */
  private void retireWithMembersHaving(int same, int different) {
    List<LogRow> rows = new ArrayList<>(former.log(former.self(), 0, same, Long.MAX_VALUE));
    LogEntry.Event model = (LogEntry.Event) rows.get(0).entry();
    for (int lsn = same + 1; lsn <= same + different; lsn++) {
      LogEntry entry = new LogEntry.Event("t|other" + lsn, model.encoded());
      rows.add(new LogRow(former.self(), lsn, VersionVector.empty(), entry, 0));
    }
    Samples.await(present.store(rows));
    set = Membership.restored(present.self(), List.of(former.self()), present.held());
  }

  private void compactAtMembers() throws SQLException {
    String url = "jdbc:sqlite:" + presentFolder.resolve("journal.db");
    try (Connection connection = DriverManager.getConnection(url);
        Statement statement = connection.createStatement()) {
      assertThat(statement.executeUpdate("DELETE FROM \"event_log\"")).isPositive();
    }
  }

  private void putInDoubtAfter(long lsn) {
    Samples.await(
        former.putState(UnconfirmedRows.STATE, UnconfirmedRows.encode(former.self(), lsn)));
  }

  private void assertReleased() {
    LostEventRecovery recovery = runUntil(LostEventRecovery::isDone);
    recovery.settle(present.held());
    assertThat(recovery.alarms()).isEmpty();
    eventually(() -> assertThat(released).containsExactly(former.self()));
  }

  private void assertKeptFor(String doubt) {
    for (LostEventRecovery recovery : List.of(runUntil(LostEventRecovery::isDone), restart())) {
      recovery.settle(present.held());
      assertThat(recovery.alarms()).singleElement().asString().contains(doubt, "kept in the attic");
    }
    assertThat(released).isEmpty();
  }

  @Test
  void rowsThatDifferBelowTheCutOffAreRecovered() {
    List.of("a", "b", "c", "d").forEach(this::write);
    retireWithMembersHaving(2, 5);

    assertReleased();
    assertThat(written).containsOnlyKeys("t|c", "t|d");
  }

  @Test
  void confirmedRowsCountAsPresentAfterTheirCompaction() throws SQLException {
    List.of("a", "b", "c").forEach(this::write);
    putInDoubtAfter(2);
    retireWithMembersHaving(2, 0);
    compactAtMembers();

    assertReleased();
    assertThat(written).containsOnlyKeys("t|c");
  }

  @Test
  void unconfirmedRowsThatCannotBeComparedKeepTheAttic() throws SQLException {
    List.of("a", "b", "c", "d").forEach(this::write);
    putInDoubtAfter(2);
    retireWithMembersHaving(2, 5);
    compactAtMembers();

    assertKeptFor("2 rows of " + former.self());
    assertThat(written).isEmpty();
  }

  @Test
  void compactedRowsThatNoMemberHasKeepTheAttic() throws SQLException {
    List.of("a", "b", "c").forEach(this::write);
    attic.run("DELETE FROM \"event_log\" WHERE \"lsn\" IN (1, 3)");

    assertKeptFor("2 compacted rows");
    assertThat(written).containsOnlyKeys("t|b");
  }

  /** Makes the former journal that of a set of two, with one event of the other member. */
  private void storeEventOf(ReplicaId other) {
    byte[] payload = {1};
    ReplicatedEvent<byte[]> foreign =
        ReplicatedEvent.of(
            new Dot(other, 1),
            new HybridTimestamp(1, 0),
            upTo(former, 0),
            1,
            null,
            EventFields.NONE,
            payload,
            payload);
    LogEntry event =
        new LogEntry.Event("t|b", EventRecordCodec.encode(EventRecord.of(foreign, payload)));
    Samples.await(former.store(List.of(new LogRow(other, 1, VersionVector.empty(), event, 0))));
    Membership left =
        Membership.first(former.self(), ReplicaSet.first(List.of(former.self(), other)));
    Samples.await(former.putState(Epochs.STATE, MembershipCodec.durable(left.durable())));
  }

  @Test
  void theRowsOfOtherMembersOfAFormerSetKeepTheAttic() {
    write("a");
    ReplicaId other = new ReplicaId("node-2", 5);
    storeEventOf(other);

    assertKeptFor("rows 1 to 1 of " + other);
    assertThat(written).containsOnlyKeys("t|a");
  }

  @Test
  void theRowsThatARestoreLeftOutOnPurposeDoNotKeepTheAttic() {
    ReplicaId other = new ReplicaId("node-2", 5);
    storeEventOf(other);
    VersionVector none = VersionVector.empty();
    List<ReplicaId> retired = List.of(former.self(), other, Membership.ROLLED_BACK);
    Admission successor = new Admission(new ReplicaId("node-2", 6), present.self());
    Membership.Durable first = Membership.restored(present.self(), retired, none).durable();
    EpochHistory history =
        EpochHistory.of(
            List.of(
                new EpochChange(1, null, new TreeSet<>(retired), none),
                new EpochChange(2, successor, new TreeSet<>(), none)));
    set =
        Membership.of(
            new Membership.Durable(
                first.self(),
                first.first(),
                history,
                none,
                first.promised(),
                null,
                first.fenced()));

    assertReleased();
  }

  /** Does not deduplicate, as if the request ids had expired. */
  private final class Host implements ReplicasHost {
    @Override
    public void comeBack() {}

    @Override
    public long newIncarnation() {
      return 0;
    }

    @Override
    public void imported() {}

    @Override
    public CompletionStage<ReplicaLog> newJournal(ReplicaId successor) {
      throw new AssertionError("a recovery needs no new journal");
    }

    @Override
    public void formerRecovered(ReplicaId id) {
      released.add(id);
    }

    @Override
    public CompletionStage<VersionVector> dots(String key) {
      return CompletableFuture.completedFuture(
          upTo(present, written.getOrDefault(key, List.of()).size()).vector());
    }

    @Override
    public CompletionStage<Dot> recover(
        String key, EventRecord event, OriginId origin, CausalContext seen) {
      return failing.contains(key + " " + event.dot().sequence())
          ? CompletableFuture.failedFuture(new IllegalStateException("broken"))
          : CompletableFuture.completedFuture(add(key, seen));
    }

    @Override
    public CompletionStage<Map<String, List<Dot>>> recover(List<LostWrite> batch) {
      boolean isDuplicate = batch.stream().map(LostWrite::key).anyMatch(duplicates::contains);
      Map<String, List<Dot>> dots = new HashMap<>();
      for (LostWrite part : batch) {
        List<Dot> earlier =
            duplicates.contains(part.key()) ? List.of(new Dot(present.self(), 1)) : List.of();
        dots.put(part.key(), isDuplicate ? earlier : List.of(add(part.key(), part.seen())));
      }
      return CompletableFuture.completedFuture(dots);
    }

    @Override
    public LostWrite.Dependence dependenceOf(String key) {
      return switch (key) {
        case "t|escrow" -> LostWrite.Dependence.NONE;
        case "t|counter" -> LostWrite.Dependence.BATCH;
        default -> LostWrite.Dependence.ORDER_AND_BATCH;
      };
    }

    private Dot add(String key, CausalContext seen) {
      written.computeIfAbsent(key, it -> new ArrayList<>()).add(seen);
      return new Dot(present.self(), written.get(key).size());
    }
  }
}
