package dev.converge.node.changes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.edge.protocol.internal.Filter;
import dev.converge.node.derived.ManagedFile;
import dev.converge.node.derived.Renewal;
import dev.converge.replica.journal.JournalGroup;
import dev.converge.replica.journal.RemovedTail;
import dev.converge.replica.journal.Tables;
import dev.converge.replica.partition.PartitionLayout;
import dev.converge.replica.wire.LogEntry;
import dev.converge.replica.wire.LogRow;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Both indexes of changes against a walk through all rows. */
class ScopeIndexTest {
  private static final ReplicaId A = new ReplicaId("a", 1);
  private static final ReplicaId B = new ReplicaId("b", 1);
  private static final List<String> LETTERS = List.of("a", "b", "%", "ｱ", "😀");
  private static final KeySelection ALL = KeySelection.of(List.of(Filter.all("t", "")));

  @TempDir Path folder = Path.of("");
  private final List<LogRow> journal = new ArrayList<>();
  private VersionVector held = VersionVector.empty();

  private final JournalGroup group = new JournalGroup(PartitionLayout.SINGLE);

  @AfterEach
  void closeGroup() {
    group.close();
  }

  private ScopeIndex open(ReplicaId self) throws SQLException {
    return open(new Renewal(self, List.of(), key -> true));
  }

  private ScopeIndex open(Renewal renewal) throws SQLException {
    return new ScopeIndex(
        folder,
        renewal,
        held,
        (origin, after, rows, bytes) ->
            journal.stream()
                .filter(row -> row.origin().equals(origin) && row.lsn() > after)
                .limit(rows)
                .toList(),
        group);
  }

  private LogRow write(ReplicaId origin, String id) {
    held = held.with(origin, held.get(origin) + 1);
    journal.add(
        new LogRow(
            origin,
            held.get(origin),
            VersionVector.empty(),
            new LogEntry.Event("t|" + id, new byte[0]),
            0));
    return journal.get(journal.size() - 1);
  }

  private static String id(Random random, int letters) {
    return random
        .ints(letters, 0, LETTERS.size())
        .mapToObj(LETTERS::get)
        .collect(Collectors.joining());
  }

  @Test
  void aFileThatIsNoDatabaseCountsAsDamaged() throws Exception {
    Files.writeString(folder.resolve("scope-index.db"), "not a database ".repeat(100));

    assertThatThrownBy(() -> open(A)).matches(ManagedFile::isDamage);
    assertThat(ManagedFile.isDamage(new SQLException("the disk is full", null, 13))).isFalse();
  }

  @Test
  void aRemovedTailUnlistsOnlyTheEntitiesThatWereCreatedInIt() throws SQLException {
    try (ScopeIndex index = open(A)) {
      write(A, "x");
      write(A, "y");
      write(A, "x");
      write(A, "z");
      index.follow(held);
    }
    held = held.with(A, 2);
    ReplicaId successor = new ReplicaId(A.name(), 99);
    var removed = List.of(new RemovedTail(A, successor, Map.of(A, 2L), List.of("t|x", "t|z")));
    for (int start = 0; start < 2; start++) {
      try (ScopeIndex index = open(new Renewal(successor, removed, key -> !key.equals("t|z")))) {
        assertThat(index.since(VersionVector.empty(), ALL, "", 9).orElseThrow().keys())
            .containsExactly("t|x", "t|y");
        assertThat(index.since(held, ALL, "", 9).orElseThrow().keys()).isEmpty();
      }
    }
  }

  @Test
  void readsAFileOfTheFirstForm() throws SQLException {
    Tables.open(
            ScopeIndex.file(folder).address(),
            types ->
                List.of(
                    "CREATE TABLE latest (origin TEXT, entity TEXT, lsn BIGINT, PRIMARY KEY (origin, entity))",
                    "CREATE TABLE progress (replica TEXT PRIMARY KEY, since TEXT, up_to TEXT)",
                    "INSERT INTO latest VALUES ('a~1', 't|x', 7)",
                    "INSERT INTO progress VALUES ('a~1', 'AQA', 'AQEBYQEH')"))
        .close();
    held = held.with(A, 7);
    try (ScopeIndex index = open(A)) {
      assertThat(index.since(VersionVector.empty(), ALL, "", 9).orElseThrow().keys())
          .containsExactly("t|x");
    }
  }

  @Test
  void everyPageHasTheWantedEntitiesThatChangedSinceAnyCheckpoint() throws SQLException {
    Random random = new Random(1);
    RecentChanges recent = new RecentChanges(1_000, held, Runnable::run);
    try (ScopeIndex index = open(A)) {
      for (int step = 0; step < 400; step++) {
        recent.committed(
            List.of(write(random.nextBoolean() ? A : B, id(random, 1 + random.nextInt(3)))));
        assertThat(index.follow(held)).isZero();
        int back = random.nextBoolean() ? 3 : 200;
        VersionVector place =
            VersionVector.empty()
                .with(A, Math.max(0, held.get(A) - random.nextInt(back)))
                .with(B, Math.max(0, held.get(B) + 1 - random.nextInt(back)));
        KeySelection want =
            KeySelection.of(
                List.of(
                    Filter.all("t", id(random, random.nextInt(3))),
                    Filter.all("t", id(random, 1)),
                    Filter.of("t", id(random, 1))));
        String after = random.nextBoolean() ? "" : "t|" + id(random, 2);
        List<String> changed =
            journal.stream()
                .filter(row -> row.lsn() > place.get(row.origin()))
                .map(row -> ((LogEntry.Event) row.entry()).key())
                .filter(want::has)
                .toList();
        assertThat(index.since(place, want, after, 8))
            .contains(KeyPage.first(changed, after, 8))
            .isEqualTo(recent.since(place, want, after, 8));
      }
    }
  }

  @Test
  void outlivesCompactionAndARestartButAdmitsRowsThatItNeverSaw() throws SQLException {
    try (ScopeIndex index = open(A)) {
      write(A, "seen");
      index.follow(held);
    }
    journal.clear();
    try (ScopeIndex index = open(A)) {
      assertThat(index.since(VersionVector.empty(), ALL, "", 9).orElseThrow().keys())
          .containsExactly("t|seen");
      VersionVector before = held;
      journal.remove(write(A, "missed"));
      VersionVector after = held;
      write(A, "later");
      index.follow(held);
      assertThat(index.since(before, ALL, "", 9)).isEmpty();
      assertThat(index.since(after, ALL, "", 9).orElseThrow().keys()).containsExactly("t|later");
    }
  }

  @Test
  void beginsAnewBesideAnotherJournalOrOneThatWentBack() throws SQLException {
    try (ScopeIndex index = open(A)) {
      write(A, "x");
      write(A, "y");
      index.follow(held);
    }
    held = VersionVector.empty().with(A, 1);
    VersionVector back = held;
    try (ScopeIndex index = open(A)) {
      assertThat(index.since(back, ALL, "", 9)).contains(KeyPage.EMPTY);
      write(B, "z");
      index.follow(held);
    }
    try (ScopeIndex index = open(B)) {
      assertThat(index.since(back, ALL, "", 9)).isEmpty();
    }
  }
}
