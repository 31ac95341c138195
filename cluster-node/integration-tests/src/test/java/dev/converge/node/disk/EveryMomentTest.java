package dev.converge.node.disk;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.node.store.Consistency;
import dev.converge.node.store.Key;
import dev.converge.node.store.StoreType;
import dev.converge.node.store.internal.ReplicatedStore;
import dev.converge.replica.journal.JournalDatabase;
import dev.converge.replica.journal.history.StoredSnapshot;
import dev.converge.replica.wire.LogRow;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A node's journal and store have all that they acknowledged, and nothing half, whichever of its
 * calls to the system was the last one before the process was killed, or the power was lost.
 *
 * <p>One process writes while {@code strace} looks on. From its calls the folder is built again as
 * it was after each of them, and opened as a node does. {@code -Dconverge.seed=N} for other losses.
 */
@Tag("integration")
class EveryMomentTest {
  private static final long SEED = Long.getLong("converge.seed", 1L);

  @TempDir Path folder;
  private final Random random = new Random(SEED);

  @Test
  void someMomentsLeaveAllThatWasAcknowledged() throws Exception {
    look(12, 100, 15);
  }

  @Tag("full")
  @Test
  void allMomentsLeaveAllThatWasAcknowledged() throws Exception {
    look(20, 1_000, Integer.MAX_VALUE);
  }

  /** With so much data that the log begins anew and the files shrink. */
  @Tag("full")
  @Test
  void momentsBetweenLargeWritesLeaveAllThatWasAcknowledged() throws Exception {
    look(50, 20_000, 40);
  }

  @Test
  void theH2FilesOfAKilledProcessHaveAllThatWasAcknowledged() throws Exception {
    Path carried = Files.createDirectory(folder.resolve("carried"));
    check(carried, unpackH2(carried), "after the migration");
  }

  /**
   * Unpacks the files that {@link DiskWriter} of 0.7.0 left on H2 when it was killed after 12
   * steps.
   *
   * @return what it had acknowledged
   */
  private static Map<String, Long> unpackH2(Path target) throws IOException {
    try (ZipInputStream zip =
        new ZipInputStream(EveryMomentTest.class.getResourceAsStream("killed-on-h2.zip"))) {
      for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
        Files.copy(zip, target.resolve(entry.getName()));
      }
    }
    Map<String, Long> acknowledged = new HashMap<>();
    for (String line : Files.readAllLines(target.resolve(DiskWriter.SAID))) {
      Trace.Said said = Trace.Said.read(line);
      acknowledged.put(said.name(), said.value());
    }
    return acknowledged;
  }

  /**
   * Looks at what is written to two folders: one is empty at first, the other has files of H2.
   *
   * @param bytes of each element of a set
   * @param moments how many of each folder, by chance
   */
  private void look(int steps, int bytes, int moments) throws Exception {
    Path fresh = Files.createDirectory(folder.resolve("fresh"));
    Path carried = Files.createDirectory(folder.resolve("carried"));
    Map<String, Long> ofH2 = unpackH2(carried);
    Disk empty = Disk.of(fresh);
    Disk old = Disk.of(carried);
    Path trace = Trace.record(folder, DiskWriter.class, steps, bytes, fresh, carried);
    look(empty, Map.of(), Trace.read(trace, fresh), moments);
    look(old, ofH2, Trace.read(trace, carried), moments);
  }

  /**
   * Looks at so many moments, by chance, or at all of them.
   *
   * @param before what was acknowledged of what the disk begins with
   */
  private void look(Disk disk, Map<String, Long> before, List<Trace.Call> calls, int moments)
      throws Exception {
    Map<String, Long> acknowledged = new HashMap<>(before);
    Map<String, Long> stored = new HashMap<>(before);
    int looked = 0;
    long begun = System.nanoTime();
    for (int at = 0; at < calls.size(); at++) {
      Trace.Call call = calls.get(at);
      call.apply(disk);
      if (call instanceof Trace.Said said) {
        acknowledged.put(said.name(), said.value());
        if (said.isForced()) {
          String database = said.name().replaceFirst("/.*", "/");
          acknowledged.forEach((name, value) -> {
            if (name.startsWith(database)) {
              stored.put(name, value);
            }
          });
        }
      } else if (random.nextDouble() * calls.size() < moments) {
        String when = " at call " + at + " of " + calls.size() + ", seed " + SEED;
        Path killed = Files.createDirectory(folder.resolve("killed"));
        disk.writeTo(killed);
        check(killed, acknowledged, "killed" + when);
        Path dark = Files.createDirectory(folder.resolve("dark"));
        disk.writeSomeTo(dark, random);
        check(dark, stored, "without power" + when);
        looked++;
      }
    }
    System.out.printf(
        "%s of %s calls: all is there after each, with and without power; %s s%n",
        looked, calls.size(), TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - begun));
  }

  private static void check(Path folder, Map<String, Long> least, String when) throws Exception {
    try {
      try (JournalDatabase journal = DiskWriter.openJournal(folder, false)) {
        check(journal, least);
      }
      try (ReplicatedStore store = DiskWriter.openStore(folder, false)) {
        check(store, least);
      }
      for (String name : List.of("journal.db", "store.db")) {
        assertThat(problems(folder.resolve(name))).as(name).isEqualTo("ok");
      }
    } catch (AssertionError | RuntimeException e) {
      throw new AssertionError(when + ": " + e.getMessage(), e);
    }
    delete(folder);
  }

  private static void check(JournalDatabase journal, Map<String, Long> least) {
    long own = journal.held().get(DiskWriter.SELF);
    long peer = journal.held().get(DiskWriter.PEER);
    assertThat(own).isGreaterThanOrEqualTo(least.getOrDefault("journal/own", 0L));
    assertThat(own % DiskWriter.EVENTS).isZero();
    assertThat(peer).isGreaterThanOrEqualTo(least.getOrDefault("journal/peer", 0L));
    assertThat(peer % DiskWriter.ROWS).isZero();
    for (ReplicaId origin : List.of(DiskWriter.SELF, DiskWriter.PEER)) {
      long next = 1;
      for (LogRow row : journal.log(origin, 0, Integer.MAX_VALUE, Long.MAX_VALUE)) {
        assertThat(row.lsn()).isEqualTo(next++);
      }
      assertThat(next - 1).isEqualTo(journal.held().get(origin));
    }
    long rows = 0;
    for (String key : journal.persistenceIds("", "", 100)) {
      List<LogRow> page = journal.entityRows(key, 0, 500);
      while (!page.isEmpty()) {
        rows += page.size();
        page = journal.entityRows(key, page.get(page.size() - 1).position(), 500);
      }
    }
    assertThat(rows).isEqualTo(own + peer);
    assertThat(journal.promise().time())
        .isGreaterThanOrEqualTo(
            least.containsKey("journal/promise")
                ? DiskWriter.time(least.get("journal/promise"))
                : HybridTimestamp.ZERO);
    assertThat(journal.state("vote").map(value -> ByteBuffer.wrap(value).getLong()).orElse(0L))
        .isGreaterThanOrEqualTo(least.getOrDefault("journal/vote", 0L));
    assertThat(
            journal.checkpoints("cart|0").stream()
                .mapToLong(StoredSnapshot::position)
                .max()
                .orElse(0))
        .isGreaterThanOrEqualTo(least.getOrDefault("journal/checkpoint", 0L));
  }

  private static void check(ReplicatedStore store, Map<String, Long> least) {
    assertThat(DiskWriter.count(store))
        .isGreaterThanOrEqualTo(least.getOrDefault("store/count", 0L));
    List<Integer> lists = DiskWriter.lists(store);
    for (long list = 1; list <= least.getOrDefault("store/list", 0L); list++) {
      boolean isDeleted = list % 5 == 2;
      if (!isDeleted) {
        assertThat(lists).contains((int) list);
      } else if (list <= least.getOrDefault("store/deleted", 0L)) {
        assertThat(lists).doesNotContain((int) list);
      }
    }
    for (int list : lists) {
      assertThat(
              DiskWriter.await(
                      store.get(Key.of("list-" + list, StoreType.ORSET), Consistency.LOCAL))
                  .orElseThrow()
                  .size())
          .isEqualTo(DiskWriter.ELEMENTS);
    }
  }

  private static String problems(Path file) throws SQLException {
    try (Connection connection = DriverManager.getConnection("jdbc:sqlite:" + file);
        Statement statement = connection.createStatement();
        ResultSet rows = statement.executeQuery("PRAGMA integrity_check")) {
      rows.next();
      return rows.getString(1);
    }
  }

  static void delete(Path folder) throws IOException {
    try (var found = Files.walk(folder)) {
      for (Path each : found.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(each);
      }
    }
  }
}
