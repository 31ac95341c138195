package dev.converge.replica.journal;

import static dev.converge.replica.journal.Samples.await;
import static dev.converge.replica.journal.Samples.submit;
import static dev.converge.replica.journal.Samples.write;
import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.replica.journal.row.Row;
import java.io.File;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The log beside an SQLite file. */
@Tag("integration")
class SqliteLogTest {
  private static final int ROW = 100_000;

  @TempDir Path folder;

  @Test
  void it_does_not_grow_without_end_while_there_is_always_somebody_who_reads() {
    TestDatabase place = TestDatabase.create(TestDatabase.Kind.SQLITE, folder);
    File log = folder.resolve("journal.db-wal").toFile();
    AtomicBoolean enough = new AtomicBoolean();
    long largest = 0;
    try (JournalDatabase database = place.open()) {
      List<CompletableFuture<Void>> readers = new ArrayList<>();
      for (int i = 0; i < 4; i++) {
        readers.add(
            CompletableFuture.runAsync(
                () -> {
                  while (!enough.get()) {
                    database.read("it", () -> database.messages().rows("actor", 1, 9_999, 5));
                  }
                },
                task -> new Thread(task).start()));
      }
      for (int number = 1; number <= 1_500; number++) { // 150 MB
        Row row = new Row(number, null, 4, "m", new byte[ROW], "", "w", 9);
        await(submit(database, write("actor", row)));
        largest = Math.max(largest, log.length());
      }
      enough.set(true);
      readers.forEach(CompletableFuture::join);
    }
    assertThat(largest).isLessThan(5L * DatabaseAddress.LOG_BYTES);
  }
}
