package dev.converge.replica.journal;

import static dev.converge.replica.journal.Samples.TWO;
import static dev.converge.replica.journal.Samples.await;
import static dev.converge.replica.journal.Samples.row;
import static dev.converge.replica.journal.Samples.time;
import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.internal.frontier.Retention;
import dev.converge.replica.wire.LogRow;
import java.io.File;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a journal takes of the disk when events come all the time, and old ones are let go. */
@Tag("integration")
class SteadyLoadTest {
  private static final int ROUNDS = 40;
  private static final int EVENTS = 2_000;
  private static final int ENTITIES = 10;

  @TempDir Path folder;

  @Test
  void the_file_stops_growing() {
    File file = folder.resolve("journal.db").toFile();
    long early = 0;
    long late = 0;
    try (JournalDatabase database = TestDatabase.create(TestDatabase.Kind.SQLITE, folder).open()) {
      for (int round = 1; round <= ROUNDS; round++) {
        long last = (long) round * EVENTS;
        List<LogRow> rows = new ArrayList<>();
        for (long lsn = last - EVENTS + 1; lsn <= last; lsn++) {
          rows.add(row(TWO, lsn, "k" + lsn % ENTITIES));
        }
        await(database.store(rows));
        for (int entity = 0; entity < ENTITIES; entity++) {
          await(database.saveCheckpoint("k" + entity, last - entity, new byte[300]));
        }
        VersionVector old = VersionVector.of(Map.of(TWO, Math.max(0, last - 2 * EVENTS)));
        Retention retention = new Retention(time(1_000_000), old, old, time(1_000_000));
        database.compact(retention, (id, checkpoint) -> true, null, "", ENTITIES);
        if (round <= ROUNDS / 2) {
          early = Math.max(early, file.length());
        } else {
          late = Math.max(late, file.length());
        }
      }
    }
    assertThat(late).isLessThan(early * 5 / 4);
  }
}
