package dev.converge.node.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.converge.crdt.CausalPNCounter;
import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.node.region.TestPostgres;
import dev.converge.node.store.Consistency;
import dev.converge.node.store.Key;
import dev.converge.node.store.StoreType;
import dev.converge.node.store.internal.ReplicatedStore;
import dev.converge.node.store.internal.StoreDatabase;
import dev.converge.node.store.internal.StoreExport;
import dev.converge.node.store.internal.StoreLimits;
import dev.converge.pekko.NodeClock;
import dev.converge.replica.journal.DatabaseAddress;
import dev.converge.replica.journal.DatabaseFile;
import dev.converge.replica.journal.Dialect;
import dev.converge.replica.journal.JournalDatabase;
import dev.converge.replica.journal.tables.UnfinishedRestore;
import dev.converge.replica.wire.LogEntry;
import dev.converge.replica.wire.LogRow;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A backup's bytes: whole, damaged, cut off, of the first form, and in each database. */
@Tag("integration")
class BackupFileTest {
  private static final ReplicaId B = new ReplicaId("node-2", 5);
  private static final ReplicaId C = new ReplicaId("node-3", 6);
  private static final int ROWS = 120;
  private static final long SEED = Long.getLong("converge.seed", 20_261_220);
  private static final AtomicLong NUMBERS = new AtomicLong(100);

  /** What version 1 of the form has written; to be read for ever. */
  private static final Path FIRST_FORM =
      Path.of("src/test/resources/dev/converge/node/backup/form-1.backup");

  @TempDir static Path shared;
  private static byte[] backup = {};

  @TempDir Path folder;

  private static ReplicatedStore store(@Nullable StoreDatabase database) {
    return new ReplicatedStore(
        "node-1",
        () -> NUMBERS.incrementAndGet() << 30,
        new NodeClock(() -> 1_000),
        1,
        StoreLimits.DEFAULT,
        ForkJoinPool.commonPool(),
        database);
  }

  private static Key<CausalPNCounter> key(int number) {
    return Key.of("key-" + number, StoreType.PNCOUNTER);
  }

  @BeforeAll
  static void aNodeIsBackedUp() throws IOException {
    try (JournalDatabase journal = JournalDatabase.open(shared, "node-1", () -> 4);
        ReplicatedStore store = store(null)) {
      List<LogRow> rows = new ArrayList<>();
      for (long lsn = 1; lsn <= ROWS; lsn++) {
        VersionVector after = VersionVector.empty().with(B, lsn);
        rows.add(BackedUp.row(B, lsn, time(lsn), VersionVector.empty(), "note|" + lsn % 7));
        rows.add(BackedUp.row(C, lsn, time(lsn), after, "note|" + lsn % 5));
      }
      journal.store(rows).toCompletableFuture().join();
      for (int i = 0; i < 50; i++) {
        int by = i;
        store
            .update(key(i), (c, w) -> c.increment(w.replica(), by + 1), Consistency.LOCAL)
            .toCompletableFuture()
            .join();
      }
      StoreExport export = store.export();
      ByteArrayOutputStream bytes = new ByteArrayOutputStream();
      BackedUp.write(journal, () -> export, 2, 1_000_000, bytes);
      backup = bytes.toByteArray();
    }
    if ("write".equals(System.getProperty("converge.golden"))) {
      Files.createDirectories(FIRST_FORM.getParent());
      Files.write(FIRST_FORM, backup);
    }
  }

  private static HybridTimestamp time(long lsn) {
    return new HybridTimestamp(1_000 * lsn, 0);
  }

  private static BackupContents check(byte[] bytes) throws IOException {
    return BackupContents.check(new ByteArrayInputStream(bytes));
  }

  private static void hasAll(BackupContents contents) {
    assertThat(contents.shown())
        .isEqualTo(
            "240 events of 7 entities and 50 keys, taken from node-1 at "
                + Instant.ofEpochMilli(1_000_000));
    assertThat(contents.header().partitions().get(0).level()).isEqualTo(2);
    assertThat(contents.end().held().get(C)).isEqualTo(ROWS);
  }

  @Test
  void aWholeOneSaysWhatItHas() throws IOException {
    hasAll(check(backup));
  }

  @Test
  void aSinglePartitionIsWrittenInFormatVersionOne() throws IOException {
    assertThat(new String(backup, java.nio.charset.StandardCharsets.ISO_8859_1))
        .startsWith("converge backup 1\n")
        .contains(
            "{\"node\":\"node-1\",\"begun\":\"1970-01-01T00:16:40Z\","
                + "\"level\":2,\"documents\":\"\"}",
            "{\"at\":\"1970-01-01T00:16:40Z\",\"held\":{\"node-2~5\":120,\"node-3~6\":120},"
                + "\"hooks\":{},\"sha256\":");
    StringBuilder kinds = new StringBuilder();
    try (BackupReader reader = new BackupReader(new ByteArrayInputStream(backup))) {
      for (BackupReader.Block block = reader.next(); block != null; block = reader.next()) {
        kinds.append(block.kind());
      }
    }
    assertThat(kinds.toString()).isEqualTo("SJ");
  }

  @Test
  void whatTheFirstFormHasIsRead() throws IOException {
    try (InputStream first = BackupFileTest.class.getResourceAsStream("form-1.backup")) {
      hasAll(BackupContents.check(java.util.Objects.requireNonNull(first)));
    }
  }

  @Test
  void aBitThatIsFlippedAnywhereIsFound() {
    Random random = new Random(SEED);
    for (int i = 0; i < 2_000; i++) {
      byte[] damaged = backup.clone();
      int bit = i < 800 ? i : random.nextInt(8 * damaged.length);
      damaged[bit / 8] ^= (byte) (1 << bit % 8);
      assertThatThrownBy(() -> check(damaged))
          .as("bit %s, seed %s", bit, SEED)
          .isInstanceOf(BackupException.class);
    }
  }

  @Test
  void oneThatIsCutOffSaysSo() {
    Random random = new Random(SEED);
    for (int i = 0; i < 300; i++) {
      int length = i < 20 ? backup.length - 1 - i : 18 + random.nextInt(backup.length - 18);
      assertThatThrownBy(() -> check(Arrays.copyOf(backup, length)))
          .as("%s of %s bytes, seed %s", length, backup.length, SEED)
          .isInstanceOf(BackupException.class)
          .hasMessageContaining("is truncated after " + length + " bytes");
    }
    assertThatThrownBy(() -> check("PK, a zip".getBytes(java.nio.charset.StandardCharsets.UTF_8)))
        .hasMessage("the file is not a Converge backup");
    assertThatThrownBy(() -> check(Arrays.copyOf(backup, backup.length + 1)))
        .hasMessageContaining("data follows the end block");
  }

  @Test
  void aNodeThatCannotGoOnSaysWhyInTheFile() throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (JournalDatabase journal = JournalDatabase.open(folder, "node-1", () -> 4)) {
      BackedUp.write(
          journal,
          () -> {
            throw new IllegalStateException("row 17 is damaged; repair it");
          },
          1,
          0,
          bytes);
    }
    assertThatThrownBy(() -> check(bytes.toByteArray()))
        .hasMessageContaining("node aborted it: row 17 is damaged; repair it");
  }

  @ParameterizedTest
  @EnumSource(Dialect.class)
  void itGoesIntoEachDatabaseAlsoAfterAnAttemptThatWasCutShort(Dialect dialect) throws IOException {
    Path file = folder.resolve("x.backup");
    Files.write(file, backup);
    Path damaged = folder.resolve("y.backup");
    Files.write(damaged, Arrays.copyOf(backup, backup.length - 10));
    BackupContents contents = BackupContents.check(file);
    Instant until = Instant.ofEpochMilli(100_500);
    boolean isServer = dialect == Dialect.POSTGRESQL;
    DatabaseAddress address =
        isServer
            ? DatabaseAddress.postgresql(TestPostgres.newDatabase(), "postgres", "")
            : new DatabaseFile(folder, "journal").address(false);
    DatabaseAddress ofStore = isServer ? address : new DatabaseFile(folder, "store").address(false);
    try (JournalDatabase journal = JournalDatabase.open(address, "it", "node-1", () -> 9);
        StoreDatabase store = StoreDatabase.at(ofStore)) {
      BackupRestorer cut = BackupRestorer.prepare(damaged, contents, null);
      assertThatThrownBy(() -> cut.into(List.of(journal), store))
          .isInstanceOf(BackupException.class);
      assertThat(UnfinishedRestore.isIn(journal)).isTrue();
    }
    assertThat(UnfinishedRestore.isPossibleAt(address)).isTrue();
    try (JournalDatabase journal = JournalDatabase.open(address, "it", "node-1", () -> 9);
        StoreDatabase store = StoreDatabase.at(ofStore)) {
      BackupRestorer.Report report =
          BackupRestorer.prepare(file, contents, until).into(List.of(journal), store);
      assertThat(report.events()).isEqualTo(200);
      assertThat(UnfinishedRestore.isIn(journal)).isFalse();
      for (ReplicaId origin : List.of(B, C)) {
        List<LogRow> rows = journal.log(origin, 0, 1_000, 1 << 20);
        assertThat(rows).hasSize(100);
        assertThat(((LogEntry.Event) rows.get(99).entry()).record().time()).isEqualTo(time(100));
      }
      assertThat(journal.promise().time()).isGreaterThanOrEqualTo(time(100));
    }
    assertThat(UnfinishedRestore.isPossibleAt(address)).isFalse();
    try (ReplicatedStore store = store(StoreDatabase.at(ofStore))) {
      for (int i = 0; i < 50; i++) {
        assertThat(store.get(key(i), Consistency.LOCAL).toCompletableFuture().join().orElseThrow())
            .extracting(counter -> counter.value().intValueExact())
            .isEqualTo(i + 1);
      }
    }
  }
}
