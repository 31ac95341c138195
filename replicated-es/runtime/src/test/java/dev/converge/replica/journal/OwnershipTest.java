package dev.converge.replica.journal;

import static dev.converge.replica.journal.Samples.SELF;
import static dev.converge.replica.journal.Samples.THREE;
import static dev.converge.replica.journal.Samples.TWO;
import static dev.converge.replica.journal.Samples.await;
import static dev.converge.replica.journal.Samples.own;
import static dev.converge.replica.journal.Samples.row;
import static dev.converge.replica.journal.Samples.submit;
import static dev.converge.replica.journal.Samples.write;
import static dev.converge.replica.journal.TestDatabase.Kind.POSTGRESQL;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.replica.partition.PartitionLayout;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A process that no longer owns a journal neither changes it nor takes it back. */
@Tag("integration")
class OwnershipTest {
  @TempDir Path folder;

  private static JournalDatabase open(TestDatabase place, JournalGroup group) {
    return JournalDatabase.open(place.address(), "the journal", "node-1", () -> 1L, group);
  }

  private static void assertFenced(ThrowingCallable action) {
    assertThatThrownBy(action).isInstanceOf(FencedException.class);
  }

  private static void assertWritable(JournalDatabase journal) {
    await(submit(journal, write("a", own(1, 10))));
    assertThat(journal.isTakenOver()).isFalse();
  }

  @ParameterizedTest
  @EnumSource(names = {"SQLITE", "POSTGRESQL"})
  void a_group_does_not_take_back_a_journal_that_another_has_opened(TestDatabase.Kind kind) {
    TestDatabase place = TestDatabase.create(kind, folder);
    try (JournalGroup stale = new JournalGroup(PartitionLayout.SINGLE)) {
      open(place, stale).close();
      open(place, stale).close();
      try (JournalDatabase successor = place.open()) {
        assertFenced(() -> open(place, stale));
        assertWritable(successor);
      }
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"SQLITE", "POSTGRESQL"})
  void an_opening_that_another_overtakes_loses(TestDatabase.Kind kind) {
    TestDatabase place = TestDatabase.create(kind, folder);
    List<JournalDatabase> faster = new ArrayList<>();
    LongSupplier overtaken =
        () -> {
          faster.add(place.open());
          return 2;
        };
    assertFenced(() -> JournalDatabase.open(place.address(), "the journal", "node-1", overtaken));
    try (JournalDatabase winner = faster.get(0)) {
      assertWritable(winner);
      assertThat(winner.knownReplicas()).containsExactly(SELF);
    }
  }

  @Test
  void a_claim_without_the_lease_leaves_the_owner_in_place() {
    TestDatabase place = TestDatabase.create(POSTGRESQL, folder);
    JournalLease expired =
        (journal, connection) -> {
          throw new FencedException("the lease has expired");
        };
    try (JournalDatabase owner = place.open();
        JournalGroup stale = new JournalGroup(PartitionLayout.SINGLE, expired, System::nanoTime)) {
      assertThatThrownBy(() -> open(place, stale))
          .isInstanceOf(FencedException.class)
          .hasMessageContaining("the lease has expired");
      assertWritable(owner);
    }
  }

  @ParameterizedTest
  @EnumSource(TestDatabase.Kind.class)
  void writes_beside_the_committer_are_fenced_too(TestDatabase.Kind kind) throws Exception {
    TestDatabase place = TestDatabase.create(kind, folder);
    try (JournalDatabase stale = place.open()) {
      await(stale.store(List.of(row(TWO, 1, "a"))));
      place.run("UPDATE \"event_log\" SET \"crc\" = 17");
      try (JournalDatabase successor = place.open()) {
        assertFenced(() -> stale.repair(row(TWO, 1, "a")));
        assertThat(stale.isTakenOver()).isTrue();
        assertThat(stale.isConfirmed()).isFalse();
        assertFenced(() -> stale.addKnownReplica(THREE));
        assertFenced(() -> stale.archiveErased(Set.of("a")));
        assertFenced(() -> stale.messages().delete("actor", 1));
        assertFenced(() -> stale.snapshots().deletePlain("actor", 0, 1, 0, 1));
        assertThatThrownBy(() -> await(stale.store(List.of(row(THREE, 1, "a")))))
            .hasCauseInstanceOf(FencedException.class);
        assertFenced(() -> stale.handOver(new ReplicaId("node-1", 2), Map.of(), Map.of()));

        assertThat(successor.damaged("a")).hasSize(1);
        assertThat(place.number("SELECT COUNT(*) FROM \"converge_replica\"")).isEqualTo(2);
      }
    }
  }

  @Test
  void the_tables_of_another_owner_are_not_moved_to_the_attic() {
    TestDatabase place = TestDatabase.create(POSTGRESQL, folder);
    try (JournalGroup stale = new JournalGroup(PartitionLayout.SINGLE)) {
      open(place, stale).close();
      try (JournalDatabase successor = place.open()) {
        FormerSchemas attic = new FormerSchemas(place.address(), stale);
        assertFenced(() -> attic.move(SELF));
        assertThat(attic.list()).isEmpty();
        assertWritable(successor);
      }
    }
  }

  @Test
  void after_a_pause_a_journal_is_unconfirmed_until_it_has_checked_its_owner() throws Exception {
    TestDatabase place = TestDatabase.create(POSTGRESQL, folder);
    AtomicLong nanos = new AtomicLong();
    try (JournalGroup group =
            new JournalGroup(PartitionLayout.SINGLE, (address, connection) -> {}, nanos::get);
        JournalDatabase journal = open(place, group);
        Connection other = place.connect();
        Statement statement = other.createStatement()) {
      other.setAutoCommit(false);
      statement.execute("UPDATE \"log_head\" SET \"id\" = \"id\""); // delays the check
      assertThat(journal.isConfirmed()).isTrue();

      nanos.addAndGet(place.address().idleLimit().toNanos());
      assertThat(journal.isConfirmed()).isFalse();

      other.rollback();
      Awaitility.await().atMost(Duration.ofSeconds(30)).until(journal::isConfirmed);
    }
  }

  @Test
  void a_paused_process_loses_its_locks_within_the_period_of_its_confirmation() throws Exception {
    DatabaseAddress address = TestDatabase.create(POSTGRESQL, folder).address();
    try (JournalGroup group = new JournalGroup(new PartitionLayout(2, 1))) {
      JournalPools pools = group.server(address);
      for (var pool : List.of(pools.readers(), pools.writers())) {
        try (Connection connection = pool.getConnection()) {
          long millis =
              Ownership.read(
                  connection,
                  "SELECT setting::bigint FROM pg_settings"
                      + " WHERE name = 'idle_in_transaction_session_timeout'");
          assertThat(millis).isBetween(1L, address.idleLimit().toMillis());
        }
      }
    }
  }
}
