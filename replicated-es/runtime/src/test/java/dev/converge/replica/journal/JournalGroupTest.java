package dev.converge.replica.journal;

import static dev.converge.replica.journal.Samples.SELF;
import static dev.converge.replica.journal.Samples.THREE;
import static dev.converge.replica.journal.Samples.TWO;
import static dev.converge.replica.journal.Samples.await;
import static dev.converge.replica.journal.Samples.lsns;
import static dev.converge.replica.journal.Samples.own;
import static dev.converge.replica.journal.Samples.row;
import static dev.converge.replica.journal.Samples.submit;
import static dev.converge.replica.journal.Samples.time;
import static dev.converge.replica.journal.Samples.write;
import static dev.converge.replica.journal.TestDatabase.Kind.POSTGRESQL;
import static dev.converge.replica.journal.TestDatabase.Kind.SQLITE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.internal.frontier.Promise;
import dev.converge.replica.journal.row.Row;
import dev.converge.replica.journal.tables.UnfinishedRestore;
import dev.converge.replica.lifecycle.ReplicaHome;
import dev.converge.replica.membership.Replicas;
import dev.converge.replica.partition.PartitionLayout;
import dev.converge.replica.wire.LogEntry;
import dev.converge.replica.wire.LogRow;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** The journals of several partitions on shared committers and pools. */
@Tag("integration")
class JournalGroupTest {
  private static final Duration LIMIT = Duration.ofSeconds(30);

  @TempDir Path folder;

  private static Write event(JournalDatabase journal, String key) {
    return submit(journal, write(key, own(1, 1_000)));
  }

  private static List<String> keys(JournalDatabase journal) {
    return journal.log(SELF, 0, 100, Long.MAX_VALUE).stream()
        .map(row -> ((LogEntry.Event) row.entry()).key())
        .toList();
  }

  private static List<String> threadsSince(Set<Thread> before) {
    return Thread.getAllStackTraces().keySet().stream()
        .filter(thread -> !before.contains(thread))
        .map(Thread::getName)
        .filter(name -> name.startsWith("converge-"))
        .toList();
  }

  @Test
  void events_and_watermarks_of_all_partitions_take_one_transaction_for_each_committer()
      throws Exception {
    try (GroupedJournals journals = GroupedJournals.of(POSTGRESQL, folder, 8)) {
      List<CompletionStage<?>> jobs = new ArrayList<>();
      journals.inOneRound(() -> {
        for (JournalDatabase journal : journals.all()) {
          jobs.add(event(journal, "a").done());
          jobs.add(journal.promise(time(2_000)));
        }
      });
      jobs.forEach(job -> await(job));
      Set<Long> transactions = new HashSet<>();
      for (int n = 0; n < 8; n++) {
        assertThat(journals.get(n).promise()).isEqualTo(new Promise(1, time(2_000)));
        transactions.add(journals.number(n, "SELECT xmin::text::bigint FROM log_head"));
        transactions.add(
            journals.number(
                n, "SELECT xmin::text::bigint FROM event_log WHERE persistence_id = 'a'"));
      }
      assertThat(transactions).hasSize(2);
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"SQLITE", "POSTGRESQL"})
  void every_kind_of_job_reaches_its_own_partition_and_survives_reopening(TestDatabase.Kind kind)
      throws Exception {
    try (GroupedJournals journals = GroupedJournals.of(kind, folder, 4)) {
      JournalDatabase busy = journals.get(2);
      VersionVector after = VersionVector.of(Map.of(TWO, 1L));
      Row message = new Row(1, null, 1, "", new byte[] {9}, "", "w", 0);
      List<CompletionStage<?>> jobs = new ArrayList<>();
      journals.inOneRound(() -> {
        jobs.add(journals.get(0).promise(time(5)));
        jobs.add(busy.store(List.of(row(TWO, 1, "a"), row(THREE, 1, after, "a"))));
        jobs.add(event(busy, "a").done());
        jobs.add(busy.append((promise, held) -> new LogEntry.Floor(held)));
        jobs.add(submit(busy, write("actor", message)).done());
        jobs.add(busy.saveCheckpoint("a", 3, new byte[] {7}));
        jobs.add(busy.putState("vote", new byte[] {8}));
      });
      jobs.forEach(job -> await(job));
      await(busy.store(List.of(row(TWO, 2, "b"))));
      journals.reopen(2);
      journals.reopen(0);

      JournalDatabase again = journals.get(2);
      assertThat(again.held()).isEqualTo(VersionVector.of(Map.of(SELF, 2L, TWO, 2L, THREE, 1L)));
      assertThat(again.entityRows("a", 0, 10))
          .extracting(LogRow::origin)
          .containsExactly(TWO, THREE, SELF);
      assertThat(again.row(THREE, 1).orElseThrow().after()).isEqualTo(after);
      assertThat(again.row(SELF, 2).orElseThrow().entry()).isInstanceOf(LogEntry.Floor.class);
      assertThat(again.messages().rows("actor", 0, 9, 9)).hasSize(1);
      assertThat(again.checkpoints("a")).hasSize(1);
      assertThat(again.state("vote").orElseThrow()).containsExactly(8);
      assertThat(journals.get(0).promise()).isEqualTo(new Promise(0, time(5)));
      assertThat(journals.get(0).persistenceIds("", "", 10)).containsExactly("busy");
      assertThatThrownBy(() -> busy.state("vote")).hasMessageContaining("closed");
    }
  }

  @Test
  void a_fenced_partition_is_left_out_while_the_others_commit() {
    try (GroupedJournals journals = GroupedJournals.of(POSTGRESQL, folder, 4);
        JournalDatabase successor =
            JournalDatabase.open(journals.address(2), "partition 2", "node-1", () -> 1L)) {
      List<Write> writes = new ArrayList<>();
      journals.inOneRound(() -> journals.all().forEach(one -> writes.add(event(one, "a"))));
      assertThatThrownBy(() -> await(writes.get(2))).hasCauseInstanceOf(FencedException.class);
      for (int n : new int[] {0, 1, 3}) {
        await(writes.get(n));
        assertThat(keys(journals.get(n))).containsExactly("a");
      }
      assertThat(keys(successor)).isEmpty();
    }
  }

  @ParameterizedTest
  @CsvSource({
    "POSTGRESQL, UPDATE log_head SET id = id",
    "POSTGRESQL, LOCK TABLE event_log",
    "SQLITE, UPDATE log_head SET id = id"
  })
  void a_locked_partition_delays_no_other_and_keeps_its_order(TestDatabase.Kind kind, String lock)
      throws Exception {
    try (GroupedJournals journals = GroupedJournals.of(kind, folder, 4);
        Connection other = journals.address(2).connect();
        Statement statement = other.createStatement()) {
      other.setAutoCommit(false);
      statement.execute(lock);
      List<Write> writes = new ArrayList<>();
      journals.inOneRound(() -> {
        writes.add(event(journals.get(2), "first"));
        writes.add(event(journals.get(0), "a"));
      });
      await(writes.get(1));
      Write second = event(journals.get(2), "second");
      await(event(journals.get(0), "b"));
      assertThat(writes.get(0).done()).isNotDone();

      other.rollback();
      await(writes.get(0));
      await(second);
      assertThat(keys(journals.get(2))).containsExactly("first", "second");
      assertThat(keys(journals.get(0))).containsExactly("a", "b");
    }
  }

  @Test
  void a_rejected_row_and_a_broken_partition_harm_no_other_write() throws Exception {
    try (GroupedJournals journals = GroupedJournals.of(POSTGRESQL, folder, 4)) {
      journals.run(3, "DROP TABLE event_log");
      List<Write> good = new ArrayList<>();
      List<Write> bad = new ArrayList<>();
      journals.inOneRound(() -> {
        good.add(event(journals.get(0), "a"));
        good.add(event(journals.get(1), "a"));
        good.add(event(journals.get(2), "a"));
        bad.add(event(journals.get(2), "x".repeat(601)));
        good.add(event(journals.get(2), "b"));
        bad.add(event(journals.get(3), "a"));
      });
      good.forEach(Samples::await);
      for (Write write : bad) {
        assertThatThrownBy(() -> await(write)).hasMessageContaining("did not accept");
      }
      assertThat(keys(journals.get(0))).containsExactly("a");
      assertThat(keys(journals.get(1))).containsExactly("a");
      assertThat(keys(journals.get(2))).containsExactly("a", "b");
      assertThat(lsns(journals.get(2), SELF)).containsExactly(1L, 2L);
    }
  }

  @Test
  void a_shared_commit_with_an_unknown_outcome_is_not_repeated_and_reuses_no_number()
      throws Exception {
    // The driver gives up after two seconds, and the server commits later.
    DatabaseAddress server =
        TestDatabase.create(POSTGRESQL, folder).address().withPatience(Duration.ofMillis(1_300));
    try (GroupedJournals journals = GroupedJournals.at(server, 4)) {
      journals.run(
          2,
          "CREATE FUNCTION slowly() RETURNS trigger LANGUAGE plpgsql AS"
              + " 'BEGIN PERFORM pg_sleep(4); RETURN NULL; END'");
      journals.run(
          2,
          "CREATE CONSTRAINT TRIGGER slow AFTER INSERT ON event_log DEFERRABLE INITIALLY DEFERRED"
              + " FOR EACH ROW WHEN (NEW.persistence_id = 'late') EXECUTE FUNCTION slowly()");
      List<JournalDatabase> both = List.of(journals.get(0), journals.get(2));
      List<Long> told = new CopyOnWriteArrayList<>();
      journals.get(2).addRowListener(rows -> rows.forEach(row -> told.add(row.lsn())));
      List<Write> writes = new ArrayList<>();
      journals.inOneRound(() -> both.forEach(journal -> writes.add(event(journal, "late"))));
      for (Write write : writes) {
        assertThatThrownBy(() -> await(write)).hasMessageContaining("it is unknown whether");
      }
      for (JournalDatabase journal : both) {
        Awaitility.await().atMost(LIMIT).until(() -> journal.held().get(SELF) == 1);
        await(event(journal, "next"));
        assertThat(keys(journal)).containsExactly("late", "next");
        assertThat(lsns(journal, SELF)).containsExactly(1L, 2L);
      }
      assertThat(told).containsExactly(1L, 2L);
    }
  }

  @Test
  void sixty_four_journals_share_eleven_connections_and_two_committers() throws Exception {
    TestDatabase place = TestDatabase.create(POSTGRESQL, folder);
    DatabaseAddress server =
        new DatabaseAddress(
            Dialect.POSTGRESQL,
            place.address().url()
                + "&ApplicationName=grouped&options=-c%20synchronous_commit%3Doff",
            place.address().user(),
            "",
            place.address().patience());
    String connections = "SELECT count(*) FROM pg_stat_activity WHERE application_name = 'grouped'";
    Set<Thread> before = Set.copyOf(Thread.getAllStackTraces().keySet());
    try (GroupedJournals journals = GroupedJournals.at(server, 64)) {
      journals.all().stream().map(one -> event(one, "a")).toList().forEach(Samples::await);
      journals.all().stream()
          .map(one -> CompletableFuture.supplyAsync(() -> keys(one), r -> new Thread(r).start()))
          .toList()
          .forEach(read -> assertThat(await(read)).containsExactly("a"));
      assertThat(place.number(connections)).isBetween(2L, 11L);
      assertThat(threadsSince(before)).filteredOn("converge-log"::equals).hasSize(2);
    }
    Awaitility.await().atMost(LIMIT).until(() -> place.number(connections) == 0);
    Awaitility.await()
        .atMost(LIMIT)
        .untilAsserted(() -> assertThat(threadsSince(before)).isEmpty());
  }

  @Test
  void files_share_their_threads_and_closing_leaves_nothing_open() {
    Set<Thread> before = Set.copyOf(Thread.getAllStackTraces().keySet());
    try (GroupedJournals journals = GroupedJournals.of(SQLITE, folder, 8)) {
      for (int i = 0; i < 24; i++) {
        await(event(journals.get(i % 8), "a" + i));
        journals.reopen(i % 8);
      }
      assertThat(keys(journals.get(7))).containsExactly("a7", "a15", "a23");
      // A pool has a short-lived thread while it opens or closes connections.
      assertThat(threadsSince(before))
          .filteredOn(name -> !name.contains("connection"))
          .containsExactlyInAnyOrder(
              "converge-log", "converge-log", "converge-space", "converge-database-timers");
    }
    Awaitility.await()
        .atMost(LIMIT)
        .untilAsserted(() -> assertThat(threadsSince(before)).isEmpty());
    // SQLite deletes the write-ahead log with the last connection.
    assertThat(folder).isDirectoryRecursivelyContaining("glob:**/journal.db");
    assertThat(folder.resolve("p0")).isDirectoryNotContaining("glob:**-wal");
  }

  @Test
  void each_partition_has_an_attic_and_a_successor_of_its_own() {
    DatabaseAddress server = TestDatabase.create(POSTGRESQL, folder).address();
    PartitionLayout layout = new PartitionLayout(16, 1);
    DatabaseAddress one = server.ofPartition(layout.id(1));
    DatabaseAddress ten = server.ofPartition(layout.id(10));
    AtomicLong numbers = new AtomicLong(Long.MAX_VALUE - 10);
    ReplicaId successor = new ReplicaId("node-1.1", 7);
    assertThat(UnfinishedRestore.isPossibleAt(ten)).isTrue();
    try (JournalGroup group = new JournalGroup(layout)) {
      assertThat(group.hasSchema(ten)).isFalse();
      ReplicaId former;
      try (ReplicaHome home = ReplicaHome.at(ten, "node-1.10", numbers::incrementAndGet, group)) {
        assertThat(group.hasSchema(ten)).isTrue();
        former = home.database().self();
        await(home.database().store(List.of(row(TWO, 1, "a"))));
        await(Replicas.markRestored(home.database()));
      }
      try (ReplicaHome home = ReplicaHome.at(ten, "node-1.10", numbers::incrementAndGet, group);
          ReplicaHome other = ReplicaHome.at(one, "node-1.1", numbers::incrementAndGet, group)) {
        assertThat(home.database().held().get(TWO)).isZero();
        assertThat(home.attics()).extracting(ReplicaLog::self).containsExactly(former);
        assertThat(home.attics().get(0).entityRows("a", 0, 10)).hasSize(1);
        assertThat(other.attics()).isEmpty();
        home.done(former);
        other.database().handOver(successor, Map.of(), Map.of());
      }
      try (ReplicaHome home = ReplicaHome.at(ten, "node-1.10", numbers::incrementAndGet, group);
          ReplicaHome other = ReplicaHome.at(one, "node-1.1", numbers::incrementAndGet, group)) {
        assertThat(home.attics()).isEmpty();
        assertThat(other.database().self()).isEqualTo(successor);
      }
    }
  }
}
