package dev.converge.replica.journal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.internal.frontier.Promise;
import dev.converge.replica.entity.hooks.HookMarks;
import dev.converge.replica.journal.row.Row;
import dev.converge.replica.journal.row.Snapshot;
import dev.converge.replica.journal.write.Job;
import dev.converge.replica.lifecycle.ReplicaHome;
import dev.converge.replica.membership.Replicas;
import dev.converge.replica.wire.LogRow;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Databases of incarnations that are over, in a folder and at a server. */
class ReplicaHomeTest {
  private final AtomicLong incarnations = new AtomicLong(40);

  @TempDir Path folder;

  private ReplicaHome open(TestDatabase database) {
    return database.address().dialect().isFile()
        ? ReplicaHome.open(folder, "node-1", false, incarnations::incrementAndGet)
        : ReplicaHome.at(database.address(), "node-1", incarnations::incrementAndGet);
  }

  private static void write(ReplicaHome home) {
    ReplicaId self = home.database().self();
    Samples.await(
        Samples.submit(
            home.database(),
            Samples.write("cart|1", Samples.message(1, Samples.event(self, 1, 1_000)))));
  }

  @ParameterizedTest
  @EnumSource(TestDatabase.Kind.class)
  void aSuccessorKeepsTheRowsAndStartsItsOwnLog(TestDatabase.Kind kind) {
    TestDatabase database = TestDatabase.create(kind, folder);
    ReplicaId former = new ReplicaId("node-1", 41);
    ReplicaId successor = new ReplicaId("node-1", 99);
    try (ReplicaHome home = open(database)) {
      write(home);
      Samples.await(home.database().promise(new HybridTimestamp(5_000, 0)));
      Samples.await(home.database().putState("final-hooks", new byte[] {0, 0, 0, 0, 0, 0, 0, 1}));
      home.database()
          .handOver(successor, Map.of("value", new byte[] {7}), HookMarks.renamedAfter(former));
    }
    try (ReplicaHome home = open(database)) {
      JournalDatabase journal = home.database();
      assertThat(journal.self()).isEqualTo(successor);
      assertThat(journal.promise()).isEqualTo(new Promise(0, HybridTimestamp.ZERO));
      assertThat(journal.state("value").orElseThrow()).containsExactly(7);
      write(home);
      assertThat(journal.held()).isEqualTo(VersionVector.of(Map.of(former, 1L, successor, 1L)));
      assertThat(journal.entityRows("cart|1", 0, 10))
          .extracting(LogRow::origin)
          .containsExactly(former, successor);
      assertThat(HookMarks.of(journal)).isEqualTo(VersionVector.empty().with(former, 1));
    }
  }

  @ParameterizedTest
  @EnumSource(TestDatabase.Kind.class)
  void whatIsOverGoesToTheAtticAndIsKeptWhenItIsDone(TestDatabase.Kind kind) {
    TestDatabase database = TestDatabase.create(kind, folder);
    for (long incarnation = 41; incarnation <= 42; incarnation++) {
      try (ReplicaHome home = open(database)) {
        assertThat(home.database().self()).isEqualTo(new ReplicaId("node-1", incarnation));
        assertThat(home.database().held()).isEqualTo(VersionVector.empty());
        write(home);
        Samples.await(Replicas.markRestored(home.database()));
      }
    }
    ReplicaId first = new ReplicaId("node-1", 41);
    ReplicaId second = new ReplicaId("node-1", 42);
    try (ReplicaHome home = open(database)) {
      assertThat(home.attics()).extracting(ReplicaLog::self).containsExactly(first, second);
      assertThat(home.attics().get(0).held()).isEqualTo(VersionVector.empty().with(first, 1));
      assertThat(home.attics().get(1).entityRows("cart|1", 0, 10)).hasSize(1);
      home.done(first);
    }
    try (ReplicaHome home = open(database)) {
      assertThat(home.database().self()).isEqualTo(new ReplicaId("node-1", 43));
      assertThat(home.attics()).extracting(ReplicaLog::self).containsExactly(second);
    }
  }

  @ParameterizedTest
  @EnumSource(TestDatabase.Kind.class)
  void persistentActorsMoveToEachNewJournalOnce(TestDatabase.Kind kind) throws SQLException {
    TestDatabase database = TestDatabase.create(kind, folder);
    try (ReplicaHome home = open(database)) {
      JournalDatabase journal = home.database();
      Row[] rows =
          IntStream.rangeClosed(1, 250)
              .mapToObj(n -> new Row(n, null, 7, "m", new byte[] {(byte) n}, "", "w", 9))
              .toArray(Row[]::new);
      Samples.await(Samples.submit(journal, Samples.write("actor", rows)));
      Samples.await(Samples.submit(journal, Samples.write("emptied", rows)));
      journal.messages().delete("emptied", 250);
      journal
          .commits()
          .submit(
              new Job.Save(
                  new Snapshot("saved", 0, 9, 7, Snapshot.ENTITY_MANIFEST, new byte[] {1}),
                  new CompletableFuture<>()));
      Samples.await(journal.saveCheckpoint("cart|1", 1, new byte[] {1}));
      Samples.await(Replicas.markRestored(journal));
    }
    try (ReplicaHome home = open(database)) {
      JournalDatabase journal = home.database();
      assertThat(journal.checkpoints("cart|1")).isEmpty();
      Samples.await(journal.importBegin());
      Samples.await(journal.importEnd(VersionVector.empty(), Map.of()));
      assertThat(journal.persistenceIds("", "", 9)).containsExactly("actor", "emptied", "saved");
      journal.snapshots().deletePlain("saved", 0, 9, 0, 99);
      journal.messages().delete("actor", 10);
    }
    for (int start = 0; start < 2; start++) {
      try (ReplicaHome home = open(database)) {
        JournalDatabase journal = home.database();
        assertThat(journal.persistenceIds("", "", 9)).containsExactly("actor", "emptied");
        assertThat(journal.messages().rows("actor", 1, 999, 999))
            .hasSize(240)
            .allSatisfy(StoredRow::verify);
        assertThat(journal.messages().rows("emptied", 1, 999, 999)).isEmpty();
        assertThat(journal.messages().highestSequence("emptied")).isEqualTo(250);
        Samples.await(Replicas.markRestored(journal));
      }
    }
  }

  /** As a node draws them: 19 digits. */
  @ParameterizedTest
  @EnumSource(TestDatabase.Kind.class)
  void anAtticIsFoundHoweverLongItsNumberIs(TestDatabase.Kind kind) {
    incarnations.set(Long.MAX_VALUE - 3);
    TestDatabase database = TestDatabase.create(kind, folder);
    ReplicaId former;
    try (ReplicaHome home = open(database)) {
      former = home.database().self();
      write(home);
      Samples.await(Replicas.markRestored(home.database()));
    }
    try (ReplicaHome home = open(database)) {
      assertThat(home.attics()).extracting(ReplicaLog::self).containsExactly(former);
    }
  }

  @Test
  void aUserWhoMayNotCreateSchemasIsToldWhatToDo() throws Exception {
    TestDatabase database = TestDatabase.create(TestDatabase.Kind.POSTGRESQL, folder);
    database.run("CREATE ROLE plain_user LOGIN");
    database.run(
        "DO $$ BEGIN EXECUTE 'ALTER SCHEMA ' || current_schema() || ' OWNER TO plain_user';"
            + " END $$");
    DatabaseAddress address =
        new DatabaseAddress(
            Dialect.POSTGRESQL,
            database.address().url(),
            "plain_user",
            "",
            database.address().patience(),
            false);
    try (ReplicaHome home = ReplicaHome.at(address, "node-1", incarnations::incrementAndGet)) {
      Samples.await(Replicas.markRestored(home.database()));
    }
    assertThatThrownBy(() -> ReplicaHome.at(address, "node-1", incarnations::incrementAndGet))
        .isInstanceOf(JournalException.class)
        .hasMessageContaining("GRANT CREATE ON DATABASE");
    // Nothing was changed: it is still what it was.
    try (JournalDatabase same = JournalDatabase.open(address, "it", "node-1", () -> 99L)) {
      assertThat(Replicas.isOver(same)).isTrue();
    }
  }
}
