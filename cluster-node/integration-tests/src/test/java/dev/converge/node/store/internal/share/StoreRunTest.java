package dev.converge.node.store.internal.share;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.converge.node.region.TestPostgres;
import dev.converge.node.store.internal.StoreDatabase;
import dev.converge.replica.journal.DatabaseAddress;
import dev.converge.replica.journal.FencedException;
import dev.converge.replica.journal.JournalDatabase;
import dev.converge.replica.journal.tables.PartitionTables;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** When a partition's writer continues its life, and that a former host cannot write. */
@Tag("integration")
public class StoreRunTest {
  private static final long FIRST = 1L << 50;

  private final String url = TestPostgres.newDatabase();
  private final DatabaseAddress address = DatabaseAddress.postgresql(url, "postgres", "");
  private final List<JournalDatabase> journals = new ArrayList<>();

  @BeforeEach
  void commitSynchronously() {
    commitSynchronously(url);
  }

  /** Restores PostgreSQL's default, which the embedded server turns off. */
  public static void commitSynchronously(String url) {
    String name = url.substring(url.lastIndexOf('/') + 1);
    TestPostgres.execute(url, "ALTER DATABASE " + name + " SET synchronous_commit = on");
  }

  @AfterEach
  void close() {
    journals.forEach(JournalDatabase::close);
  }

  private JournalDatabase openJournal() {
    JournalDatabase journal = JournalDatabase.open(address, "the test's journal", "eu", () -> 1);
    journals.add(journal);
    return journal;
  }

  private PartitionTables claim(JournalDatabase journal) throws SQLException {
    return new PartitionTables(journal, types -> List.of(StoreRun.TABLE));
  }

  @Test
  void theNextHostContinuesTheLifeAndTheFormerOneCannotWrite() throws Exception {
    PartitionTables former = claim(openJournal());
    assertThat(StoreRun.begin(former, FIRST)).isEqualTo(new StoreRun(FIRST, false));
    StoreRun.markSealed(former);

    JournalDatabase next = openJournal();

    assertThatThrownBy(() -> former.write(connection -> true))
        .as("even before the next host has claimed the store's tables")
        .isInstanceOf(FencedException.class);
    assertThat(StoreRun.begin(claim(next), 2 * FIRST)).isEqualTo(new StoreRun(FIRST, true));
  }

  @Test
  void aDatabaseThatMayHaveLostWritesBeginsALaterLifeEvenIfTheClockIsBehind() throws Exception {
    JournalDatabase journal = openJournal();
    List<Runnable> doubts =
        List.of(
            this::copyRow,
            () ->
                TestPostgres.execute(
                    url, "UPDATE store_run SET server = '1', written_by = txid_current()"),
            () -> StoreDatabase.at(address).close());
    PartitionTables tables = claim(journal);
    long life = StoreRun.begin(tables, FIRST).runStart();
    for (Runnable doubt : doubts) {
      StoreRun.markSealed(tables);
      tables = claim(journal);
      assertThat(StoreRun.begin(tables, 1)).isEqualTo(new StoreRun(life, true));
      doubt.run();
      tables = claim(journal);

      StoreRun run = StoreRun.begin(tables, 1);

      assertThat(run.runStart()).isGreaterThan(life + 1_000_000_000L);
      assertThat(run.isSealed()).isFalse();
      life = run.runStart();
    }
  }

  /** Writes the same row again, as restoring a dump does. */
  private void copyRow() {
    TestPostgres.execute(
        url, "WITH old AS (DELETE FROM store_run RETURNING *) INSERT INTO store_run TABLE old");
  }
}
