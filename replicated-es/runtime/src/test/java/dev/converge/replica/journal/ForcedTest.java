package dev.converge.replica.journal;

import static dev.converge.replica.journal.Samples.NOTHING;
import static dev.converge.replica.journal.Samples.SELF;
import static dev.converge.replica.journal.Samples.TWO;
import static dev.converge.replica.journal.Samples.await;
import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.replica.wire.LogEntry;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What an SQLite file has on the disk, and not only in the file, when it is said to be stored. */
class ForcedTest {
  /** The value of {@code PRAGMA synchronous} with which a commit is flushed. */
  private static final int FULL = 2;

  @TempDir Path folder;
  private TestDatabase tables;

  /** Makes each writing transaction record whether it is flushed. */
  @BeforeEach
  void recordCommits() throws SQLException {
    tables = TestDatabase.create(TestDatabase.Kind.SQLITE, folder);
    tables.open().close();
    tables.run("CREATE TABLE seen (mode INTEGER)");
    tables.run(
        "CREATE TRIGGER seeing AFTER UPDATE ON log_head"
            + " BEGIN INSERT INTO seen SELECT synchronous FROM pragma_synchronous; END");
  }

  private JournalDatabase open(boolean flushed) {
    return JournalDatabase.open(
        tables.address().flushing(flushed), "the test's database", "node-1", () -> 1L);
  }

  private boolean forces(Callable<?> work) throws Exception {
    String after = " FROM seen WHERE rowid > " + tables.number("SELECT COUNT(*) FROM seen");
    work.call();
    assertThat(tables.number("SELECT COUNT(*)" + after)).as("commits").isPositive();
    return tables.number("SELECT MAX(mode)" + after) == FULL;
  }

  @Test
  void promisesRecordsAndVotesAreForcedWhereEventsAreNot() throws Exception {
    try (JournalDatabase database = open(false)) {
      Write event = Samples.write("cart|1", Samples.own(1, 1_000));
      assertThat(
              forces(() -> {
                await(Samples.submit(database, event));
                return true;
              }))
          .as("an event")
          .isFalse();
      assertThat(forces(() -> await(database.store(List.of(Samples.row(TWO, 1, "cart|1"))))))
          .as("a row of a peer")
          .isFalse();
      assertThat(forces(() -> await(database.promise(Samples.time(2_000)))))
          .as("a promise")
          .isTrue();
      assertThat(
              forces(() -> await(database.append((promise, held) -> new LogEntry.Floor(NOTHING)))))
          .as("a record")
          .isTrue();
      assertThat(forces(() -> await(database.putState("vote", new byte[] {1}))))
          .as("a named value")
          .isTrue();
      assertThat(database.held().get(SELF)).isEqualTo(2);
    }
  }

  @Test
  void theEndOfATransferIsForced() throws Exception {
    try (JournalDatabase database = open(false)) {
      await(database.importBegin());
      assertThat(forces(() -> await(database.importEnd(NOTHING.with(TWO, 3), Map.of())))).isTrue();
    }
  }

  @Test
  void whereASettingSaysSoEverythingIs() throws Exception {
    try (JournalDatabase database = open(true)) {
      Write event = Samples.write("cart|1", Samples.own(1, 1_000));
      assertThat(
              forces(() -> {
                await(Samples.submit(database, event));
                return true;
              }))
          .isTrue();
    }
  }
}
