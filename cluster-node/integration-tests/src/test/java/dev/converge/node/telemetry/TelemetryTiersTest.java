package dev.converge.node.telemetry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.converge.crdt.clock.CausalContext;
import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.entity.internal.types.EventRecord;
import dev.converge.node.config.TelemetryConfig;
import dev.converge.replica.wire.EventRecordCodec;
import dev.converge.replica.wire.LogEntry;
import dev.converge.replica.wire.LogRow;
import dev.converge.telemetry.ReadingSchemas;
import dev.converge.telemetry.TelemetryEvent;
import dev.converge.telemetry.TelemetryType;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TelemetryTiersTest {
  private static final long DAY = Duration.ofDays(1).toMillis();
  private static final TelemetryQuery ALL =
      new TelemetryQuery("d", 0, Long.MAX_VALUE, "", Long.MAX_VALUE);

  @TempDir Path root;
  private final List<LogRow> journal = new ArrayList<>();
  private Optional<BaseSnapshot> base = Optional.empty();
  private final Map<ReplicaId, Long> dots = new HashMap<>();
  private long now;
  private int position;
  private TelemetryTiers tiers;

  @BeforeEach
  void start() {
    tiers = tiersOf("a");
  }

  private TelemetryTiers tiersOf(String replica) {
    HotSegments.Rows rows =
        (key, after, most) ->
            journal.stream().filter(row -> row.position() > after).limit(most).toList();
    return new TelemetryTiers(
        new HotSegments.Journal(replica, rows, key -> base),
        root,
        new TelemetryConfig(Duration.ofDays(7), Optional.empty(), Duration.ofDays(30)),
        ReadingSchemas.NONE,
        () -> now);
  }

  private void arrive(String gateway, long first, long last) {
    ReplicaId origin = ReplicaId.of(gateway);
    byte[] payload =
        TelemetryType.TYPE
            .events()
            .encode(new TelemetryEvent.Appended(Segments.range(first, last)));
    position++;
    EventRecord event =
        new EventRecord(
            Dot.of(origin, dots.merge(origin, 1L, Long::sum)),
            new HybridTimestamp(now, position),
            CausalContext.empty(),
            1,
            null,
            new byte[32],
            payload);
    journal.add(
        new LogRow(
            origin,
            position,
            VersionVector.empty(),
            new LogEntry.Event(TelemetryType.TYPE.key("d"), EventRecordCodec.encode(event)),
            position));
  }

  private List<Integer> read(TelemetryQuery query) throws IOException {
    return drain(tiers.open(query));
  }

  private static List<Integer> drain(ReadingCursor cursor) throws IOException {
    try (cursor) {
      List<Integer> found = new ArrayList<>();
      for (var page = cursor.next(); page.isPresent(); page = cursor.next()) {
        page.get().forEach(reading -> found.add(reading.at("/fields/n").asInt()));
      }
      return found;
    }
  }

  private Path firstFile() {
    return root.resolve("d/1970-01-01-000001.jsonl.gz");
  }

  @Test
  void readingsGoFromHotToColdToForgottenAndShowOnceOnTheWay() throws IOException {
    arrive("a", 1, 2);
    arrive("b", 1, 2);
    now += 6 * DAY;
    arrive("b", 2, 4);
    tiers.archive("d", 0);
    assertThat(root).isEmptyDirectory();
    assertThat(read(ALL)).containsExactly(1, 2, 3, 4);

    now += 2 * DAY;
    tiers.archive("d", 0);
    assertThat(read(ALL)).containsExactly(1, 2, 3, 4);
    journal.subList(0, 2).clear();
    assertThat(read(new TelemetryQuery("d", 2, 4, "t", 9))).containsExactly(2, 3);

    now += 23 * DAY;
    assertThat(read(ALL)).containsExactly(3, 4);
    assertThat(firstFile()).exists();
    tiers.archive("d", 0);
    assertThat(firstFile()).doesNotExist();
    journal.clear();
    arrive("a", 1, 5);
    assertThat(read(ALL)).containsExactly(3, 4, 5);
  }

  @Test
  void rowsMayLeaveOnlyWhenTheyAreArchivedAndNoQueryNeedsThem() throws IOException {
    for (int n = 1; n <= 600; n++) {
      arrive("a", n, n);
    }
    ReadingCursor slow = tiers.open(ALL);
    assertThat(tiers.archive("d", position)).isFalse();
    assertThat(drain(slow)).hasSize(600);
    assertThat(tiers.archive("d", position)).isTrue();
    journal.clear();
    assertThat(read(ALL)).hasSize(600).isSorted();
  }

  @Test
  void aCrashBeforeTheManifestIsWrittenLosesAndDoublesNothing() throws IOException {
    arrive("a", 1, 1);
    tiers.archive("d", position);
    arrive("a", 2, 2);
    Path obstacle = Files.createDirectory(root.resolve("d/manifest.json.part"));
    assertThatThrownBy(() -> tiers.archive("d", position)).isInstanceOf(IOException.class);
    assertThat(read(ALL)).containsExactly(1, 2);
    Files.delete(obstacle);
    tiers.archive("d", position);
    journal.clear();
    assertThat(read(ALL)).containsExactly(1, 2);
  }

  @Test
  void theFilesFitTheJournalOfAnotherReplica() throws IOException {
    position = 10;
    arrive("a", 1, 1);
    tiers.archive("d", position);
    arrive("b", 2, 2);
    journal.add(0, journal.remove(1).at(3));
    tiers = tiersOf("b");
    assertThat(read(ALL)).containsExactly(1, 2);
  }

  @Test
  void damageIsReportedByTheQueriesThatMeetIt() throws IOException {
    arrive("a", 1, 1);
    tiers.archive("d", position);
    arrive("a", 2, 2);
    Files.writeString(firstFile(), "noise");
    assertThatThrownBy(() -> read(ALL)).hasMessageContaining("does not match its hash");
    assertThat(read(new TelemetryQuery("d", 2, 9, "", 9))).containsExactly(2);
    Files.delete(root.resolve("d/manifest.json"));
    assertThatThrownBy(() -> tiers.archive("d", position))
        .hasMessageContaining("manifest.json is missing");
  }

  /** Takes a snapshot of all events so far. */
  private void snapshot() {
    base =
        Optional.of(new BaseSnapshot(VersionVector.of(dots), new HybridTimestamp(now, position)));
  }

  @Test
  void aQueryFailsOverCompactedReadingsThatNoFileHas() throws IOException {
    now = 1;
    arrive("a", 1, 1);
    snapshot();
    assertThat(read(ALL)).containsExactly(1);
    journal.clear();
    now += 8 * DAY;
    arrive("a", 2, 2);
    for (int archived = 0; archived < 2; archived++) {
      assertThatThrownBy(() -> read(ALL)).hasMessageContaining("lacks readings of d");
      assertThat(read(new TelemetryQuery("d", 2, 9, "", 9))).containsExactly(2);
      assertThat(tiers.archive("d", position)).isTrue();
    }
    now += 23 * DAY;
    assertThat(read(ALL)).as("the missing ones have expired").containsExactly(2);
  }

  @Test
  void aLaterEventOfAnotherReplicaDoesNotHideAMissingOne() throws IOException {
    now = 1;
    arrive("b", 1, 1);
    journal.clear();
    arrive("a", 2, 2);
    tiers.archive("d", position);
    snapshot();
    assertThatThrownBy(() -> read(ALL)).hasMessageContaining("lacks readings of d");
  }

  @Test
  void aManifestWithoutDotsIsTrustedAsFarAsItsTimesGo() throws IOException {
    now = 1;
    arrive("a", 1, 1);
    tiers.archive("d", position);
    Manifest old = tiers.cold("d").manifest();
    old.dots.clear();
    tiers.cold("d").install(old);
    snapshot();
    journal.clear();
    assertThat(read(ALL)).containsExactly(1);
    arrive("a", 2, 2);
    snapshot();
    assertThat(read(ALL)).containsExactly(1, 2);
    journal.clear();
    assertThatThrownBy(() -> read(ALL)).hasMessageContaining("lacks readings of d");
  }

  @Test
  void aRestorePointCutsTheFiles() throws IOException {
    for (now = 1; now <= 3; now++) {
      arrive("a", now, now);
    }
    tiers.archive("d", position);
    journal.clear();
    Manifest manifest = tiers.cold("d").manifest();
    tiers.cold("d").cut(manifest, 2);
    tiers.cold("d").install(manifest);
    assertThat(read(ALL)).containsExactly(1, 2);
    assertThat(firstFile()).doesNotExist();
  }

  @Test
  void theFirstFormOfTheFilesStaysReadable() throws IOException {
    Path folder = Files.createDirectory(root.resolve("d"));
    for (String name : List.of("manifest.json.txt", "1970-01-01-000001.jsonl.gz")) {
      try (InputStream in = getClass().getResourceAsStream("form-1/" + name)) {
        Files.copy(in, folder.resolve(name.replace(".txt", "")));
      }
    }
    assertThat(read(ALL)).containsExactly(1);
    arrive("b", 1, 2);
    assertThat(read(ALL)).containsExactly(1, 2);
  }
}
