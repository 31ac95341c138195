package dev.converge.replica.journal;

import static dev.converge.replica.journal.Samples.NOTHING;
import static dev.converge.replica.journal.Samples.SELF;
import static dev.converge.replica.journal.Samples.THREE;
import static dev.converge.replica.journal.Samples.TWO;
import static dev.converge.replica.journal.Samples.await;
import static dev.converge.replica.journal.Samples.entry;
import static dev.converge.replica.journal.Samples.event;
import static dev.converge.replica.journal.Samples.lsns;
import static dev.converge.replica.journal.Samples.own;
import static dev.converge.replica.journal.Samples.row;
import static dev.converge.replica.journal.Samples.submit;
import static dev.converge.replica.journal.Samples.time;
import static dev.converge.replica.journal.Samples.write;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.converge.crdt.clock.CausalContext;
import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.entity.internal.types.EventRecord;
import dev.converge.pekko.Erasure;
import dev.converge.replica.journal.history.HistoryMark;
import dev.converge.replica.journal.history.JournalArchive;
import dev.converge.replica.journal.history.MarkSql;
import dev.converge.replica.journal.history.ResultRow;
import dev.converge.replica.journal.history.ResultSql;
import dev.converge.replica.journal.index.ErasedEntities;
import dev.converge.replica.wire.CborRecords;
import dev.converge.replica.wire.Erased;
import dev.converge.replica.wire.LogEntry;
import dev.converge.replica.wire.LogRow;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What an erasure leaves in a journal, whatever comes when. */
class ErasureTest {
  private static final String KEY = "note|a";

  @TempDir Path folder;

  private static EventRecord record(ReplicaId replica, long sequence, long millis) {
    return Erased.record(
        Dot.of(replica, sequence), time(millis), CausalContext.empty(), "by order of a court");
  }

  /** The erasure as a row of a peer's log. */
  private static LogRow erasure(ReplicaId origin, long lsn) {
    return new LogRow(origin, lsn, NOTHING, entry(KEY, record(origin, lsn, 9_000 + lsn)), 0);
  }

  private static List<EventRecord> events(JournalDatabase database) {
    return database.entityRows(KEY, 0, 10_000).stream()
        .map(row -> ((LogEntry.Event) row.entry()).record())
        .toList();
  }

  /** How often contents of the entity stand in the tables: all contents begin with 'event'. */
  private static int contents(TestDatabase database) throws SQLException {
    int found = 0;
    try (Connection connection = database.connect();
        Statement statement = connection.createStatement()) {
      for (String query :
          List.of(
              "SELECT \"event_payload\" FROM \"event_log\" WHERE \"persistence_id\" = '"
                  + KEY
                  + "'",
              "SELECT \"snapshot_payload\" FROM \"snapshot\" WHERE \"persistence_id\" = '"
                  + KEY
                  + "'",
              "SELECT \"content\" FROM \"history_mark\" WHERE \"persistence_id\" = '"
                  + KEY
                  + "'")) {
        try (ResultSet rows = statement.executeQuery(query)) {
          while (rows.next()) {
            String bytes = new String(rows.getBytes(1), StandardCharsets.ISO_8859_1);
            found += bytes.contains("event ") ? 1 : 0;
          }
        }
      }
    }
    return found;
  }

  private static void awaitErased(JournalDatabase database) {
    await().until(database::hasErased);
  }

  @Test
  void erasures_beyond_the_cached_records_are_known_before_and_after_a_start() {
    TestDatabase tables = TestDatabase.create(TestDatabase.Kind.SQLITE, folder);
    ReplicaId peer = ReplicaId.of("peer");
    List<LogRow> rows = new ArrayList<>();
    for (int lsn = 1; lsn <= ErasedEntities.PAGE + 10; lsn++) {
      rows.add(new LogRow(peer, lsn, NOTHING, entry("note|" + lsn, record(peer, lsn, lsn)), 0));
    }
    for (int start = 0; start < 2; start++) {
      try (JournalDatabase database = tables.open()) {
        if (start == 0) {
          await(database.store(rows));
        }
        for (LogRow row : rows) {
          assertThat(database.isErased("note|" + row.lsn())).isTrue();
          assertThat(database.isErased("note|-" + row.lsn())).isFalse();
          assertThat(database.erasure("note|" + row.lsn()).map(EventRecord::dot))
              .contains(Dot.of(peer, row.lsn()));
        }
      }
    }
  }

  @ParameterizedTest
  @EnumSource(TestDatabase.Kind.class)
  void what_an_older_version_left_of_an_erased_entity_goes_at_the_next_start(TestDatabase.Kind kind)
      throws Exception {
    TestDatabase tables = TestDatabase.create(kind, folder);
    try (JournalDatabase database = tables.open()) {
      await(database.write(KEY, List.of(record(SELF, 1, 3_000))));
      awaitErased(database);
    }
    try (Connection connection = tables.connect()) {
      byte[] state = "event state".getBytes(StandardCharsets.UTF_8);
      MarkSql.save(connection, KEY, new HistoryMark(1, 1, ""), state);
    }
    assertThat(contents(tables)).isOne();
    tables.open().close();
    assertThat(contents(tables)).isZero();
  }

  @ParameterizedTest
  @EnumSource(TestDatabase.Kind.class)
  void stored_results_are_read_only_if_current_and_intact_and_are_erased(TestDatabase.Kind kind)
      throws Exception {
    TestDatabase tables = TestDatabase.create(kind, folder);
    byte[] first = "event 0".getBytes(StandardCharsets.UTF_8);
    byte[] second = "event 64".getBytes(StandardCharsets.UTF_8);
    List<ResultRow> rows =
        List.of(new ResultRow(0, 0, 1, first), new ResultRow(64, 64, Long.MAX_VALUE, second));
    List<Long> both = List.of(1L, Long.MAX_VALUE);
    try (JournalDatabase database = tables.open()) {
      await(database.replaceResults(KEY, 0, 128, rows));
      await(database.replaceResults(KEY, 0, 64, rows.subList(0, 1)));
      assertThat(database.results(KEY, 63, both)).hasValue(first);
      assertThat(database.results(KEY, 64, both)).hasValue(second);
      assertThat(database.results(KEY, ResultSql.END, List.of(1L))).hasValue(first);
      assertThat(database.marks(KEY)).isEmpty();
    }
    try (Connection connection = tables.connect();
        Statement statement = connection.createStatement()) {
      statement.execute("UPDATE \"history_mark\" SET \"crc\" = 0 WHERE \"position\" = 0");
      // Older releases parse this column of every row.
      try (ResultSet row = statement.executeQuery("SELECT MAX(\"dots\") FROM \"history_mark\"")) {
        row.next();
        assertThat(CborRecords.vector(row.getString(1)).entries()).hasSize(1);
      }
    }
    try (JournalDatabase database = tables.open()) {
      assertThat(database.results(KEY, 63, both)).isEmpty();
      await(database.write(KEY, List.of(record(SELF, 1, 3_000))));
      assertThat(database.results(KEY, 64, both)).isEmpty();
      awaitErased(database);
      await(database.replaceResults(KEY, 0, 128, rows));
    }
    assertThat(contents(tables)).isZero();
  }

  @ParameterizedTest
  @EnumSource(TestDatabase.Kind.class)
  void rows_keep_their_places_and_lose_their_contents_and_checkpoints_go(TestDatabase.Kind kind)
      throws Exception {
    TestDatabase tables = TestDatabase.create(kind, folder);
    try (JournalDatabase database = tables.open()) {
      for (int i = 1; i <= 450; i++) {
        submit(database, write(KEY, own(i, 1_000 + i)));
      }
      await(submit(database, write("note|b", own(1, 2_000))).done());
      byte[] state = "event checkpoint".getBytes(StandardCharsets.UTF_8);
      await(database.saveCheckpoint(KEY, 3, state));
      HistoryMark mark = new HistoryMark(3, 3, "");
      await(database.saveMark(KEY, mark, state));
      assertThat(database.marks(KEY)).containsExactly(mark);
      assertThat(database.content(KEY, mark)).hasValue(state);
      List<EventRecord> before = events(database);
      assertThat(before).hasSize(450);

      await(database.write(KEY, List.of(record(SELF, 451, 3_000))));

      // At once, before anything is overwritten:
      assertThat(database.isErased(KEY)).isTrue();
      assertThat(database.erasure(KEY).map(Erasure::of).map(Erasure::reason))
          .hasValue("by order of a court");
      assertThat(database.checkpoints(KEY)).isEmpty();
      assertThat(database.marks(KEY)).isEmpty();
      List<EventRecord> after = events(database);
      assertThat(after).hasSize(451);
      for (int i = 0; i < 450; i++) {
        assertThat(after.get(i)).isEqualTo(Erased.of(before.get(i)));
        assertThat(after.get(i).payload()).isEmpty();
      }
      awaitErased(database);
      assertThat(lsns(database, SELF)).hasSize(452);
      assertThat(database.damaged(KEY)).isEmpty();
      assertThat(database.isErased("note|b")).isFalse();
    }
    assertThat(contents(tables)).isZero();
    try (JournalDatabase again = tables.open()) {
      assertThat(again.isErased(KEY)).isTrue();
      assertThat(again.hasErased()).isTrue();
      assertThat(events(again)).hasSize(451);
    }
  }

  @Test
  void an_own_event_after_it_is_refused_and_one_from_a_peer_loses_its_contents() throws Exception {
    TestDatabase tables = TestDatabase.create(TestDatabase.Kind.SQLITE, folder);
    try (JournalDatabase database = tables.open()) {
      await(database.store(List.of(row(TWO, 1, KEY), erasure(TWO, 2))));
      awaitErased(database); // what comes now is not overwritten any more
      assertThatThrownBy(() -> await(database.write(KEY, List.of(event(SELF, 1, 20_000)))))
          .isInstanceOf(CompletionException.class)
          .hasCauseInstanceOf(ErasedException.class);
      // Written at a node that had not heard of it.
      await(database.store(List.of(row(THREE, 1, KEY), row(THREE, 2, "note|b"))));
      assertThat(database.held()).isEqualTo(VersionVector.of(Map.of(TWO, 2L, THREE, 2L)));
      assertThat(events(database))
          .filteredOn(event -> !Erased.isRecord(event))
          .hasSize(2)
          .allMatch(Erased::isErased);
      assertThat(((LogEntry.Event) database.row(THREE, 2).orElseThrow().entry()).record().payload())
          .isNotEmpty();
      await(database.saveCheckpoint(KEY, 1, new byte[] {1}));
      assertThat(database.checkpoints(KEY)).isEmpty();
      byte[] state = "event state".getBytes(StandardCharsets.UTF_8);
      await(database.saveMark(KEY, new HistoryMark(1, 1, ""), state));
    }
    assertThat(contents(tables)).isZero();
  }

  @Test
  void an_erased_row_that_comes_before_the_record_shows_it_and_of_two_records_the_first_counts() {
    try (JournalDatabase database = TestDatabase.create(TestDatabase.Kind.SQLITE, folder).open()) {
      await(submit(database, write(KEY, own(1, 1_000))).done());
      await(database.store(List.of(Erased.of(row(TWO, 1, KEY)))));
      assertThat(database.isErased(KEY)).isTrue();
      assertThat(database.erasure(KEY)).isEmpty();
      await(database.store(List.of(erasure(THREE, 1))));
      await(database.store(List.of(row(TWO, 2, "note|b"), erasure(TWO, 3))));
      assertThat(database.erasure(KEY).orElseThrow().dot().replica()).isEqualTo(THREE);
      assertThat(events(database)).filteredOn(Erased::isErased).hasSize(2);
    }
  }

  @Test
  void a_start_goes_on_with_an_erasure_that_was_cut_short() throws Exception {
    TestDatabase tables = TestDatabase.create(TestDatabase.Kind.SQLITE, folder);
    try (JournalDatabase database = tables.open()) {
      await(database.store(List.of(row(TWO, 1, KEY), row(TWO, 2, KEY))));
    }
    // As a crash leaves it between the commit of the record and the first row.
    tables.run(
        "INSERT INTO \"erased_entity\" (\"persistence_id\", \"record\", \"stage\") VALUES ('"
            + KEY
            + "', NULL, 0)");
    assertThat(contents(tables)).isEqualTo(2);
    try (JournalDatabase database = tables.open()) {
      awaitErased(database);
    }
    assertThat(contents(tables)).isZero();
  }

  @Test
  void a_damaged_row_loses_its_bytes_and_is_repaired_by_a_peers_erased_one() throws Exception {
    TestDatabase tables = TestDatabase.create(TestDatabase.Kind.SQLITE, folder);
    try (JournalDatabase database = tables.open()) {
      await(database.store(List.of(row(TWO, 1, KEY), row(TWO, 2, KEY))));
    }
    tables.run("UPDATE \"event_log\" SET \"crc\" = 7 WHERE \"lsn\" = 1");
    try (JournalDatabase database = tables.open()) {
      await(database.store(List.of(erasure(TWO, 3))));
      awaitErased(database);
      assertThat(database.damaged(KEY)).hasSize(1);
      assertThat(database.repair(row(TWO, 1, KEY))).isTrue();
      assertThat(database.damaged(KEY)).isEmpty();
      assertThat(events(database)).hasSize(3).noneMatch(event -> event.schemaVersion() == 1);
    }
    assertThat(contents(tables)).isZero();
  }

  @Test
  void the_files_of_an_open_database_have_no_byte_of_it_once_it_is_reported_as_erased()
      throws Exception {
    try (JournalDatabase database = TestDatabase.create(TestDatabase.Kind.SQLITE, folder).open()) {
      for (int i = 1; i <= 450; i++) {
        submit(database, write(KEY, own(i, 1_000 + i)));
      }
      byte[] state = "event state".repeat(1_000).getBytes(StandardCharsets.UTF_8);
      await(database.saveCheckpoint(KEY, 3, state));
      await(database.saveCheckpoint(KEY, 4, state));
      await(database.saveMark(KEY, new HistoryMark(-1, 3, ""), state)); // a tentative checkpoint
      assertThat(ScrubbedFileTest.hits(folder, "event [0-9s]")).isGreaterThan(450);

      await(database.write(KEY, List.of(record(SELF, 451, 3_000))));
      awaitErased(database);

      assertThat(ScrubbedFileTest.hits(folder, "event [0-9s]")).isZero();
      assertThat(database.damaged(KEY)).isEmpty();
    }
  }

  @Test
  void a_replica_that_joins_gets_no_contents_and_knows_that_the_entity_is_erased() {
    try (JournalDatabase from = JournalDatabase.open(folder.resolve("f"), "node-1", () -> 1);
        JournalDatabase to = JournalDatabase.open(folder.resolve("t"), "node-2", () -> 1)) {
      await(from.store(List.of(row(THREE, 1, KEY), row(THREE, 2, "note|b"))));
      await(from.saveCheckpoint(KEY, 1, new byte[] {1}));
      await(from.write(KEY, List.of(record(from.self(), 1, 9_000))));
      await(to.importBegin());
      byte[] cursor = {};
      VersionVector held;
      do {
        ReplicaLog.ExportPage page = from.exportPage(cursor, 100);
        assertThat(new String(page.body(), StandardCharsets.ISO_8859_1)).doesNotContain("event 1");
        await(to.importPage(page.body()));
        cursor = page.cursor();
        held = page.held();
      } while (cursor.length > 0);
      await(to.importEnd(held, Map.of()));
      assertThat(to.isErased(KEY)).isTrue();
      assertThat(to.erasure(KEY)).isEqualTo(from.erasure(KEY)).isPresent();
      assertThat(events(to)).isEqualTo(events(from));
      await(to.store(List.of(row(THREE, 3, KEY))));
      assertThat(events(to)).filteredOn(Erased::isErased).hasSize(2);
    }
  }

  @Test
  void an_archive_loses_the_contents_and_nothing_else() {
    List<LogRow> rows = new ArrayList<>();
    for (int lsn = 1; lsn <= 1_200; lsn++) {
      rows.add(row(TWO, lsn, lsn % 3 == 0 ? KEY : "note|b").at(lsn));
    }
    try (JournalArchive archive = new JournalArchive(folder, 1 << 20, () -> 0)) {
      archive.append(rows);
      archive.erase(Set.of(KEY));
      archive.append(List.of(row(TWO, 1_201, "note|b")));
    }
    List<Path> files = JournalArchive.files(folder);
    assertThat(files).hasSize(2);
    List<LogRow> left = new ArrayList<>();
    assertThat(JournalArchive.read(files.get(0), left::add)).isTrue();
    assertThat(left).hasSize(1_200);
    for (int i = 0; i < 1_200; i++) {
      LogRow wanted = (i + 1) % 3 == 0 ? Erased.of(rows.get(i)) : rows.get(i);
      assertThat(((LogEntry.Event) left.get(i).entry()).encoded())
          .isEqualTo(((LogEntry.Event) wanted.entry()).encoded());
    }
  }
}
