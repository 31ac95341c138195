package dev.converge.replica.journal.history;

import static dev.converge.replica.journal.Samples.SELF;
import static dev.converge.replica.journal.Samples.THREE;
import static dev.converge.replica.journal.Samples.TWO;
import static dev.converge.replica.journal.Samples.row;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.converge.crdt.clock.VersionVector;
import dev.converge.replica.wire.Erased;
import dev.converge.replica.wire.LogEntry;
import dev.converge.replica.wire.LogRow;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordingFile;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

class JournalArchiveTest {
  private static final long DAY = 86_400_000L;
  private static final VersionVector AFTER = VersionVector.of(Map.of(SELF, 7L, THREE, 9L));

  @TempDir Path folder;
  private long now;

  private JournalArchive open(long maxFileBytes) {
    return new JournalArchive(folder, maxFileBytes, () -> now);
  }

  private List<String> names() {
    return JournalArchive.files(folder).stream().map(p -> p.getFileName().toString()).toList();
  }

  private static List<LogRow> read(Path file, boolean whole) {
    List<LogRow> rows = new ArrayList<>();
    assertThat(JournalArchive.read(file, rows::add)).isEqualTo(whole);
    return rows;
  }

  @Test
  void rows_are_read_back_as_they_were() {
    List<LogRow> rows =
        List.of(
            row(TWO, 1, AFTER, "a|ü").at(12),
            new LogRow(TWO, 2, AFTER, new LogEntry.Join(new byte[] {1}), 13),
            new LogRow(TWO, 3, AFTER, new LogEntry.Floor(AFTER), 14),
            row(TWO, 4, "b").at(15));
    try (JournalArchive archive = open(1_000_000)) {
      archive.append(rows.subList(0, 2));
      archive.append(rows.subList(2, 4));
    }
    assertThat(names()).containsExactly("journal-1970-01-01-0001.archive");
    assertThat(read(JournalArchive.files(folder).get(0), true))
        .usingRecursiveFieldByFieldElementComparator()
        .containsExactlyElementsOf(rows);
  }

  @Test
  void a_new_file_begins_each_day_each_time_and_when_one_is_large() {
    try (JournalArchive archive = open(1_000_000)) {
      archive.append(List.of(row(TWO, 1, "a")));
      now = DAY;
      archive.append(List.of(row(TWO, 2, "a")));
    }
    try (JournalArchive archive = open(1)) {
      archive.append(List.of(row(TWO, 3, "a")));
      archive.append(List.of(row(TWO, 4, "a")));
    }
    assertThat(names())
        .containsExactly(
            "journal-1970-01-01-0001.archive",
            "journal-1970-01-02-0001.archive",
            "journal-1970-01-02-0002.archive",
            "journal-1970-01-02-0003.archive");
    List<Long> lsns = new ArrayList<>();
    JournalArchive.files(folder).forEach(f -> read(f, true).forEach(row -> lsns.add(row.lsn())));
    assertThat(lsns).containsExactly(1L, 2L, 3L, 4L);
  }

  @Test
  void files_that_0_6_0_numbered_in_arabic_keep_their_order() throws IOException {
    String arabic = "journal-1970-01-01-٠٠٠١.archive";
    assumeTrue(canName(arabic), "needs file names in Unicode; set LC_ALL=C.UTF-8");
    Files.createFile(folder.resolve(arabic));
    try (JournalArchive archive = open(1)) {
      archive.append(List.of(row(TWO, 2, "a")));
    }
    assertThat(names()).containsExactly(arabic, "journal-1970-01-01-0002.archive");
  }

  private boolean canName(String file) {
    try {
      return folder.resolve(file).endsWith(file);
    } catch (InvalidPathException e) {
      return false;
    }
  }

  @Test
  void partitions_that_erase_from_a_former_archive_at_once_keep_each_others_erasures() {
    try (JournalArchive whole = open(1_000_000)) {
      whole.append(IntStream.range(0, 2_000).mapToObj(i -> row(TWO, i + 1, "k" + i % 9)).toList());
    }
    List<CompletableFuture<Boolean>> erasures = new ArrayList<>();
    for (int number = 0; number < 8; number++) {
      Set<String> keys = Set.of("k" + number);
      JournalArchive part =
          new JournalArchive(folder.resolve("p" + number), Set.of(folder), 1_000_000, () -> now);
      erasures.add(
          CompletableFuture.supplyAsync(() -> part.erase(keys), task -> new Thread(task).start()));
    }

    assertThat(erasures.stream().map(CompletableFuture::join)).containsOnly(true);
    assertThat(read(JournalArchive.files(folder).get(0), true))
        .hasSize(2_000)
        .map(row -> (LogEntry.Event) row.entry())
        .filteredOn(event -> !Erased.shows(event))
        .extracting(LogEntry.Event::key)
        .containsOnly("k8");
  }

  @Test
  void erasure_from_a_former_archive_is_postponed_while_another_process_has_the_lock()
      throws Exception {
    try (JournalArchive whole = open(1_000_000)) {
      whole.append(List.of(row(TWO, 1, "a")));
    }
    Path file = JournalArchive.files(folder).get(0);
    byte[] before = Files.readAllBytes(file);
    JournalArchive part = new JournalArchive(folder.resolve("p"), Set.of(folder), 1_000, () -> now);
    Process other =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-cp",
                Path.of(
                        LockHolder.class
                            .getProtectionDomain()
                            .getCodeSource()
                            .getLocation()
                            .toURI())
                    .toString(),
                LockHolder.class.getName(),
                folder.resolve("erasure.lock").toString())
            .start();
    try {
      assertThat(other.getInputStream().read()).isNotNegative();
      assertThat(part.erase(Set.of("a"))).isFalse();
      assertThat(file).hasBinaryContent(before);
    } finally {
      other.destroyForcibly().waitFor();
    }

    assertThat(part.erase(Set.of("a"))).isTrue();
    assertThat(Erased.shows((LogEntry.Event) read(file, true).get(0).entry())).isTrue();
  }

  /** A process that locks a file, prints a line, and waits for the end of its input. */
  static final class LockHolder {
    private LockHolder() {}

    public static void main(String[] args) throws IOException {
      try (FileOutputStream file = new FileOutputStream(args[0])) {
        System.out.println(file.getChannel().lock());
        System.in.readAllBytes();
      }
    }
  }

  @Test
  void a_file_that_is_cut_short_anywhere_or_damaged_gives_the_rows_before() throws Exception {
    try (JournalArchive archive = open(1_000_000)) {
      for (int lsn = 1; lsn <= 20; lsn++) {
        archive.append(List.of(row(TWO, lsn, "a")));
      }
    }
    Path file = JournalArchive.files(folder).get(0);
    byte[] whole = Files.readAllBytes(file);
    int last = 0;
    for (int length = 0; length < whole.length; length += 13) {
      Files.write(file, Arrays.copyOf(whole, length));
      List<LogRow> rows = new ArrayList<>();
      JournalArchive.read(file, rows::add);
      assertThat(rows.size()).isGreaterThanOrEqualTo(last);
      for (int i = 0; i < rows.size(); i++) {
        assertThat(rows.get(i).lsn()).isEqualTo(i + 1);
      }
      last = rows.size();
    }
    assertThat(last).isBetween(18, 20);
    byte[] rotten = whole.clone();
    rotten[whole.length / 2] ^= 1;
    Files.write(file, rotten);
    assertThat(read(file, false)).hasSizeBetween(5, 15);
  }

  @Test
  @DisabledOnOs(OS.WINDOWS)
  void the_directory_is_flushed_for_a_new_file_and_after_an_erasure() throws IOException {
    Path flushes = folder.resolve("flushes.jfr");
    try (Recording recording = new Recording();
        JournalArchive archive = open(1_000_000)) {
      recording.enable("jdk.FileForce").withoutThreshold();
      recording.start();
      archive.append(List.of(row(TWO, 1, "a")));
      archive.erase(Set.of("a"));
      recording.dump(flushes);
    }

    String file = JournalArchive.files(folder).get(0).toString();
    assertThat(RecordingFile.readAllEvents(flushes))
        .map(flush -> flush.getString("path"))
        .containsSubsequence(folder.toString(), file, file + ".new", folder.toString());
  }
}
