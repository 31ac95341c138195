package dev.converge.replica.journal;

import static dev.converge.replica.journal.Samples.SELF;
import static dev.converge.replica.journal.Samples.TWO;
import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.replica.journal.database.H2Journal;
import dev.converge.replica.wire.LogEntry;
import dev.converge.replica.wire.LogRow;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A journal keeps all that it has acknowledged when its process is killed, also while it carries an
 * H2 file over. {@code -Dconverge.kills=300} for more, {@code -Dconverge.seed=N} for others.
 */
@Tag("integration")
class JournalKillTest {
  private static final int KILLS =
      Integer.getInteger("converge.kills", Boolean.getBoolean("tests.full") ? 5 : 3);
  private static final long SEED = Long.getLong("converge.seed", 1L);

  @TempDir Path folder;
  private final Random random = new Random(SEED);

  /** The last row that was said to be stored, or found. */
  private long acknowledged;

  private int kills;

  private static Process start(Path folder, int size) throws IOException {
    String classPath =
        System.getProperty("surefire.test.class.path", System.getProperty("java.class.path"));
    ProcessBuilder builder =
        new ProcessBuilder(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-Xmx128m",
            "-XX:+UseSerialGC",
            "-XX:TieredStopAtLevel=1",
            KilledJournal.class.getName(),
            folder.toString(),
            Integer.toString(size));
    builder.environment().put("CLASSPATH", classPath);
    return builder
        .redirectError(ProcessBuilder.Redirect.appendTo(folder.resolve("errors").toFile()))
        .start();
  }

  /** Kills it after so many transactions, and reads on: all in the pipe had been committed. */
  private void killAfter(Process process, long lines) throws Exception {
    kills++;
    long left = lines;
    try (BufferedReader said =
        new BufferedReader(
            new InputStreamReader(process.getInputStream(), StandardCharsets.UTF_8))) {
      for (String line = said.readLine(); line != null; line = said.readLine()) {
        long number = Long.parseLong(line.split(" ")[1]);
        if (line.startsWith("FOUND")) {
          assertThat(number)
              .as("rows after kill %d of seed %d", kills, SEED)
              .isGreaterThanOrEqualTo(acknowledged);
        }
        acknowledged = number;
        if (left-- == 0) {
          process.toHandle().destroyForcibly(); // unlike the process, it leaves the pipe open
        }
      }
      assertThat(left).as(Files.readString(folder.resolve("errors"))).isNegative();
    } finally {
      process.destroyForcibly().waitFor();
    }
  }

  /** All rows are there and right, by the log and by entity. */
  private void check() {
    try (JournalDatabase database =
        JournalDatabase.open(
            new DatabaseFile(folder, "journal").address(false),
            "it",
            SELF.name(),
            SELF::incarnation)) {
      long held = database.held().get(TWO);
      assertThat(held).isGreaterThanOrEqualTo(acknowledged);
      long next = 1;
      while (next <= held) {
        List<LogRow> rows = database.log(TWO, next - 1, 10_000, Long.MAX_VALUE);
        assertThat(rows).isNotEmpty();
        for (LogRow row : rows) {
          assertThat(row.lsn()).isEqualTo(next);
          assertThat(((LogEntry.Event) row.entry()).key()).isEqualTo("cart|" + next % 50);
          next++;
        }
      }
      long found = 0;
      for (String key : database.persistenceIds("", "", 100)) {
        assertThat(database.damaged(key)).isEmpty();
        List<LogRow> rows = database.entityRows(key, 0, 100);
        while (!rows.isEmpty()) {
          found += rows.size();
          rows = database.entityRows(key, rows.get(rows.size() - 1).position(), 100);
        }
      }
      assertThat(found).isEqualTo(held);
    }
  }

  @Test
  void nothing_acknowledged_is_lost_by_kill_9() throws Exception {
    while (kills < KILLS) {
      killAfter(start(folder, 1 + random.nextInt(20)), random.nextInt(300));
    }
    check();
  }

  @Test
  void what_h2_had_is_whole_however_often_carrying_it_over_is_killed() throws Exception {
    killAfter(start(folder, 500), 60);
    H2Journal.replace(folder);
    Path old = folder.resolve("journal.mv.db");
    Path kept = Files.copy(old, folder.resolve("kept"));
    check();
    long size = size("journal.db");
    int finished = 0;
    for (int kill = 0; kill < KILLS; kill++) {
      if (!Files.exists(old)) {
        check();
        finished++;
        Files.delete(folder.resolve("journal.db"));
        Files.copy(kept, old);
      }
      Process process = start(folder, 500);
      // Sizes that it never has stand for the moments when all is copied.
      long most = (long) (size * random.nextDouble() * 1.3);
      while (process.isAlive() && size("journal.db.part") < most && Files.exists(old)) {
        Thread.onSpinWait();
      }
      assertThat(process.isAlive()).as(Files.readString(folder.resolve("errors"))).isTrue();
      process.destroyForcibly().waitFor();
    }
    check();
    System.out.println(KILLS + " kills while a file was carried over, " + finished + " at the end");
  }

  private long size(String name) {
    return folder.resolve(name).toFile().length(); // 0 if it is not there
  }
}
