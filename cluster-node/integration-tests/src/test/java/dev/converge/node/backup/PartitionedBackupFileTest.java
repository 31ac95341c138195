package dev.converge.node.backup;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.node.store.Consistency;
import dev.converge.node.store.Key;
import dev.converge.node.store.StoreType;
import dev.converge.node.store.internal.ReplicatedStore;
import dev.converge.node.store.internal.StoreExport;
import dev.converge.node.store.internal.StoreLimits;
import dev.converge.node.types.DocumentSettings;
import dev.converge.pekko.NodeClock;
import dev.converge.replica.journal.JournalDatabase;
import dev.converge.replica.journal.tables.UnfinishedRestore;
import dev.converge.replica.partition.PartitionLayout;
import dev.converge.replica.wire.LogRow;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.IntPredicate;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Format version 2 of backups, which has a section for each partition. */
@Tag("integration")
class PartitionedBackupFileTest {
  private static final long SEED = Long.getLong("converge.seed", 20_261_226);
  private static final PartitionLayout LAYOUT = new PartitionLayout(4, 2);

  /** The events of each partition, one a second. Partition 1 goes idle early; 2 has no data. */
  private static final List<Long> EVENTS = List.of(60L, 10L, 0L, 90L);

  /** Must stay readable. {@code -Dconverge.golden=write} creates it. */
  private static final Path FIXTURE =
      Path.of("src/test/resources/dev/converge/node/backup/form-2.backup");

  @TempDir static Path shared;
  private static List<JournalDatabase> journals = List.of();
  private static byte[] backup = {};

  @TempDir Path folder;
  private List<JournalDatabase> opened = List.of();

  @BeforeAll
  static void backUpFourPartitions() throws IOException {
    journals = open(shared, "node-1");
    for (int partition = 0; partition < LAYOUT.count(); partition++) {
      for (long lsn = 1; lsn <= EVENTS.get(partition); lsn++) {
        append(journals.get(partition), partition, lsn);
      }
      journals
          .get(partition)
          .putState(DocumentSettings.NAME, documents(partition))
          .toCompletableFuture()
          .join();
    }
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    write(journals, partition -> true, PartitionedBackupFileTest::storeWithOneKey, bytes);
    backup = bytes.toByteArray();
    if ("write".equals(System.getProperty("converge.golden"))) {
      Files.write(FIXTURE, backup);
    }
  }

  @AfterAll
  static void closeSources() {
    journals.forEach(JournalDatabase::close);
  }

  @AfterEach
  void closeOpened() {
    opened.forEach(JournalDatabase::close);
  }

  @Test
  void aBackupDescribesItsLayoutAndContents() throws IOException {
    assertThat(new String(backup, 0, 18, US_ASCII)).isEqualTo("converge backup 2\n");
    assertComplete(check(backup));
  }

  @Test
  void theFixtureIsRestoredPartitionByPartition() throws IOException {
    BackupContents contents = BackupContents.check(FIXTURE);
    assertComplete(contents);
    opened = open(folder, "other");

    BackupRestorer.Report report =
        BackupRestorer.prepare(FIXTURE, contents, null).into(opened, null);

    assertThat(report.events()).isEqualTo(160);
    assertRestored(EVENTS, time(90));
  }

  @Test
  void aRestorePointAppliesToAllPartitionsAndAnIdleOneDoesNotHoldItBack() throws IOException {
    Path file = Files.write(folder.resolve("x.backup"), backup);
    opened = open(folder, "node-1");

    BackupRestorer.Report report =
        BackupRestorer.prepare(file, check(backup), Instant.ofEpochMilli(40_500))
            .into(opened, null);

    assertThat(report.events()).isEqualTo(90);
    assertRestored(List.of(40L, 10L, 0L, 40L), time(40));
  }

  @Test
  void allSectionsEndAtTheSameMoment() throws IOException {
    opened = open(folder, "node-1");
    append(opened.get(3), 3, 1);
    AtomicBoolean isWritten = new AtomicBoolean();
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    // The first check of partition 0 follows its first page, before partition 3 is read.
    IntPredicate writeMeanwhile =
        partition -> {
          if (partition == 0 && isWritten.compareAndSet(false, true)) {
            append(opened.get(3), 3, 2);
          }
          return true;
        };

    write(opened, writeMeanwhile, BackedUp::noStore, bytes);

    BackupContents contents = check(bytes.toByteArray());
    assertThat(opened.get(3).held().get(origin(3))).isEqualTo(2);
    assertThat(contents.end().held().get(origin(3))).isEqualTo(1);
    assertThat(contents.events()).isEqualTo(1);
  }

  @Test
  void aPartitionThatClosesMidwayMakesTheFileInvalid() throws IOException {
    for (int closed : List.of(0, 3)) {
      ByteArrayOutputStream bytes = new ByteArrayOutputStream();
      write(journals, partition -> partition != closed, BackedUp::noStore, bytes);

      assertThatThrownBy(() -> check(bytes.toByteArray()))
          .isInstanceOf(BackupException.class)
          .hasMessageContaining("partition " + closed + " was closed during the backup");
    }
  }

  @Test
  void everyTruncationIsDetected() {
    for (int length = 18; length < backup.length; length += 37) {
      byte[] truncated = Arrays.copyOf(backup, length);
      assertThatThrownBy(() -> check(truncated))
          .isInstanceOf(BackupException.class)
          .hasMessageContaining("is truncated after " + length + " bytes");
    }
  }

  @Test
  void aFlippedBitIsDetected() {
    Random random = new Random(SEED);
    for (int i = 0; i < 600; i++) {
      byte[] damaged = backup.clone();
      int bit = i < 240 ? i : random.nextInt(8 * damaged.length);
      damaged[bit / 8] ^= (byte) (1 << (bit % 8));
      assertThatThrownBy(() -> check(damaged))
          .as("bit %s, seed %s", bit, SEED)
          .isInstanceOf(BackupException.class);
    }
  }

  @Test
  void missingOrReorderedSectionsAreRejectedDespiteValidChecksums() throws IOException {
    assertThat(check(withSections(0, 1, 2, 3)).header().layout()).isEqualTo(LAYOUT);
    assertThatThrownBy(() -> check(withSections(0, 1, 2)))
        .hasMessageContaining("does not contain all of its 4 partitions");
    assertThatThrownBy(() -> check(withSections(0, 2, 1, 3))).hasMessageContaining("out of order");
    assertThatThrownBy(() -> check(withSections(0, 1, 2, 3, 4)))
        .hasMessageContaining("out of order");
  }

  @Test
  void anUnknownVersionIsNamed() {
    byte[] newer = backup.clone();
    newer[16] = '5';
    assertThatThrownBy(() -> check(newer))
        .hasMessage("the backup has format version 5, but this release reads only versions 1 to 4");
  }

  private static void assertComplete(BackupContents contents) {
    assertThat(contents.shown())
        .isEqualTo(
            "160 events of 9 entities in 4 partitions and 1 keys, taken from node-1 at "
                + Instant.ofEpochMilli(1_000_000));
    assertThat(contents.header().layout()).isEqualTo(LAYOUT);
    assertThat(contents.header().partitions())
        .extracting(BackupHeader.Settings::level)
        .containsExactly(2, 2, 2, 2);
  }

  private void assertRestored(List<Long> events, HybridTimestamp newest) {
    for (int partition = 0; partition < LAYOUT.count(); partition++) {
      JournalDatabase journal = opened.get(partition);
      long count = events.get(partition);
      assertThat(UnfinishedRestore.isIn(journal)).isFalse();
      assertThat(journal.state(DocumentSettings.NAME).orElseThrow())
          .isEqualTo(documents(partition));
      assertThat(journal.promise().time()).isGreaterThanOrEqualTo(newest);
      if (count == 0) {
        assertThat(journal.held().isEmpty()).isTrue();
      } else {
        assertThat(journal.held()).isEqualTo(VersionVector.empty().with(origin(partition), count));
        assertThat(journal.log(origin(partition), 0, 1_000, 1 << 20)).hasSize((int) count);
      }
    }
  }

  private static List<JournalDatabase> open(Path directory, String node) {
    List<JournalDatabase> all = new ArrayList<>();
    for (int partition = 0; partition < LAYOUT.count(); partition++) {
      String name = LAYOUT.id(partition).replicaName(node);
      all.add(JournalDatabase.open(directory.resolve(name), name, () -> 4));
    }
    return all;
  }

  private static ReplicaId origin(int partition) {
    return new ReplicaId(LAYOUT.id(partition).replicaName("node-2"), 5);
  }

  private static HybridTimestamp time(long lsn) {
    return new HybridTimestamp(1_000 * lsn, 0);
  }

  private static byte[] documents(int partition) {
    return ("settings of partition " + partition).getBytes(UTF_8);
  }

  private static void append(JournalDatabase journal, int partition, long lsn) {
    String key = "note|" + partition + "-" + (lsn % 3);
    LogRow row = BackedUp.row(origin(partition), lsn, time(lsn), VersionVector.empty(), key);
    journal.store(List.of(row)).toCompletableFuture().join();
  }

  private static StoreExport storeWithOneKey() {
    try (ReplicatedStore store =
        new ReplicatedStore(
            "node-1",
            () -> 1L << 30,
            new NodeClock(() -> 1_000),
            1,
            StoreLimits.DEFAULT,
            ForkJoinPool.commonPool())) {
      store
          .update(
              Key.of("visits", StoreType.PNCOUNTER),
              (counter, writer) -> counter.increment(writer.replica(), 1),
              Consistency.LOCAL)
          .toCompletableFuture()
          .join();
      return store.export();
    }
  }

  private static void write(
      List<JournalDatabase> from,
      IntPredicate isOpen,
      Supplier<StoreExport> store,
      OutputStream out)
      throws IOException {
    List<BackupExport.Source> sources = new ArrayList<>();
    for (JournalDatabase journal : from) {
      int partition = sources.size();
      sources.add(new BackupExport.Source(journal, 2, () -> isOpen.test(partition)));
    }
    new BackupExport("node-1", LAYOUT, sources, () -> 1_000_000, out).write(store);
  }

  /** Returns a file with the backup's header and trailer, and these sections without pages. */
  private static byte[] withSections(int... partitions) throws IOException {
    BackupContents contents = check(backup);
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    BackupWriter writer = new BackupWriter(bytes, contents.header());
    for (int partition : partitions) {
      writer.section(partition);
    }
    writer.end(contents.end());
    return bytes.toByteArray();
  }

  private static BackupContents check(byte[] bytes) throws IOException {
    return BackupContents.check(new ByteArrayInputStream(bytes));
  }
}
