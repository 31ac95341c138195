package dev.converge.edge.client.telemetry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.converge.edge.client.EdgeConfig;
import dev.converge.edge.client.crypto.AesGcm;
import dev.converge.edge.client.internal.store.DeviceFolder;
import dev.converge.edge.client.store.StorageFullException;
import dev.converge.node.json.Json;
import dev.converge.telemetry.Reading;
import dev.converge.telemetry.ReadingSchemas;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TelemetryLogTest {
  private static final long CLUSTER = 1_800_000_000_000L;

  @TempDir Path folder;
  private long wall = System.currentTimeMillis();
  private long steady;
  private TelemetryOptions options =
      TelemetryOptions.DEFAULT
          .clocks(() -> wall, () -> steady)
          .schemas(ReadingSchemas.NONE.type("alarm", 2).trackingIds("alarm"));
  private TelemetryLog log;

  @BeforeEach
  void open() throws IOException {
    log = new TelemetryLog(folder, options, false, List.of());
  }

  /** Closing writes nothing, so it stands for a crash too. */
  @AfterEach
  void close() throws IOException {
    log.close();
  }

  private void restart() throws IOException {
    close();
    open();
  }

  private void append(int count) throws IOException {
    for (int i = 0; i < count; i++) {
      log.append("t", Json.object().put("text", "value " + i), null);
    }
  }

  private void pass(long millis) {
    wall += millis;
    steady += millis;
  }

  private List<Long> sequences() throws IOException {
    return log.since(0, 10_000).stream().map(Reading::sequence).toList();
  }

  @Test
  void aSignOutSeesReadingsUntilTheyAreDelivered(@TempDir File device) throws IOException {
    close();
    log = new TelemetryLog(device.toPath().resolve("telemetry"), options, false, List.of());
    for (int round = 0; round < 2; round++) {
      assertThat(DeviceFolder.hasUndeliveredReadings(device)).isFalse();
      append(6);
      assertThat(DeviceFolder.hasUndeliveredReadings(device)).isTrue();
      long last = log.seal();
      assertThat(DeviceFolder.hasUndeliveredReadings(device)).isTrue();
      log.deliver(last);
    }
  }

  @Test
  void segmentsAreSealedByCountBySizeAndByAge() throws IOException {
    append(1_000);
    for (int i = 0; i < 10; i++) {
      log.append("t", Json.object().put("text", "x".repeat(8_000)), null);
    }
    log.maintain();
    assertThat(log.segmentAfter(0)).hasSize(1_000);
    assertThat(log.segmentAfter(1_000)).hasSize(8);
    assertThat(log.segmentAfter(1_008)).isEmpty();
    assertThat(log.since(1_006, 3))
        .extracting(Reading::sequence)
        .containsExactly(1_007L, 1_008L, 1_009L);
    pass(60_000);
    log.maintain();
    assertThat(log.segmentAfter(1_008)).hasSize(2);
  }

  @Test
  void aKeyEncryptsTheSnapshotKeepsTheAgeOfSegmentsAndDamageCostsOneOfThem(@TempDir Path device)
      throws IOException {
    close();
    Path files = device.resolve("telemetry");
    log = new TelemetryLog(files, options, false, List.of());
    append(1_001);
    pass(300_000);
    log.maintain();
    close();
    Path first = files.resolve("0000000000001000.segment");
    Files.setLastModifiedTime(first, FileTime.fromMillis(86_400_000));
    assertThat(files.resolve("snapshot")).content().contains("value 1000");

    log = new TelemetryLog(files, options, false, List.of(AesGcm.newKey()));
    assertThat(files.resolve("snapshot")).content().doesNotContain("value 1000");
    assertThat(Files.getLastModifiedTime(first).toMillis()).isEqualTo(86_400_000);
    assertThat(log.latest("t").orElseThrow().sequence()).isEqualTo(1_001);
    assertThat(sequences()).hasSize(1_001);
    Files.write(first, Arrays.copyOf(Files.readAllBytes(first), 100));
    assertThat(sequences()).containsExactly(1_001L);
  }

  @Test
  void aTornLastLineIsDroppedAndADamagedOneCostsOnlyItself() throws IOException {
    append(5);
    Path file = folder.resolve("open.log");
    String text = Files.readString(file).replace("value 1", "value X");
    Files.writeString(file, text.substring(0, text.length() - 9));
    restart();
    assertThat(sequences()).containsExactly(1L, 3L, 4L);
    assertThat(log.status(0, null).damagedFiles()).isOne();
  }

  @Test
  void aCrashBetweenSealingAndTruncatingDoublesNothing() throws IOException {
    append(2);
    byte[] unsealed = Files.readAllBytes(folder.resolve("open.log"));
    log.seal();
    Files.write(folder.resolve("open.log"), unsealed);
    restart();
    append(1);
    assertThat(sequences()).containsExactly(1L, 2L, 3L);
    assertThat(log.status(0, null).bytes()).isEqualTo(4_096);
  }

  @Test
  void damagedFilesAreSetAsideAndHoldNothingUp() throws IOException {
    for (int i = 0; i < 3; i++) {
      append(1);
      log.seal();
    }
    for (String name :
        List.of("0000000000000001.segment", "0000000000000003.segment", "snapshot", "delivered")) {
      Files.writeString(folder.resolve(name), "noise");
    }
    restart();
    assertThat(log.segmentAfter(0)).extracting(Reading::sequence).containsExactly(2L);
    log.deliver(2);
    assertThat(log.segmentAfter(2)).isEmpty();
    assertThat(log.status(0, null)).isEqualTo(new TelemetryStatus(3, 3, 4_096, 4, 0, null));
  }

  @Test
  void retentionSparesUndeliveredSegmentsAndTheSnapshotOutlivesTheOthers() throws IOException {
    Reading alarm = log.append("alarm", Json.object(), null);
    log.deliver(log.seal());
    append(1);
    log.seal();
    log.maintain();
    assertThat(sequences()).containsExactly(1L, 2L);
    wall += Duration.ofDays(31).toMillis();
    log.maintain();
    restart();
    assertThat(sequences()).containsExactly(2L);
    assertThat(log.latest("alarm")).contains(alarm);
    assertThat(log.activeIds()).containsExactly(alarm.eventId());
    assertThat(folder.resolve("deleted.jsonl"))
        .content()
        .contains("\"last\":1,\"reason\":\"retention\",\"sha256\"");
  }

  @Test
  void aFullLogRefusesReadingsUntilSomeAreDelivered() throws IOException {
    options = options.retention(Duration.ofDays(30), 16 * 4_096);
    restart();
    for (int i = 0; i < 16; i++) {
      append(1);
      log.seal();
    }
    assertThatThrownBy(() -> append(1)).isInstanceOf(StorageFullException.class);
    log.deliver(5);
    append(1);
    assertThat(sequences()).hasSize(16).startsWith(2L).endsWith(17L);
  }

  @Test
  void timesOfThisRunAreExactHoweverTheClockWasSet() throws IOException {
    append(1);
    pass(1_000);
    wall = 0;
    append(1);
    pass(1_000);
    log.learnTime(CLUSTER);
    wall = 77;
    append(1);
    assertThat(log.since(0, 9))
        .allMatch(one -> one.clock() == Reading.Clock.STEADY)
        .extracting(Reading::timestamp)
        .containsExactly(CLUSTER, CLUSTER + 1_000, CLUSTER + 2_000);
  }

  @Test
  void timesOfAnEarlierRunGoByTheOffsetUnlessThatIsImpossible() throws IOException {
    wall = 900_000;
    append(1);
    wall = 5_000;
    append(1);
    pass(1_000);
    restart();
    log.learnTime(CLUSTER);
    assertThat(log.segmentAfter(0))
        .extracting(one -> one.clock() + " " + one.timestamp())
        .containsExactly("UNKNOWN 900000", "OFFSET " + CLUSTER);
  }

  @Test
  void theFirstFormOfTheFolderStaysReadable() throws IOException {
    for (String name : List.of("open.log", "snapshot", "delivered")) {
      try (InputStream in = getClass().getResourceAsStream("form-1/" + name + ".txt")) {
        Files.write(folder.resolve(name), in.readAllBytes());
      }
    }
    restart();
    assertThat(log.status(0, null)).isEqualTo(new TelemetryStatus(2, 1, 4_096, 0, 0, null));
    assertThat(log.activeIds()).hasSize(2);
  }

  @Test
  void oneFileConfiguresClientAndTelemetry() throws IOException {
    String json =
        "{\"transport\":{\"gateways\":[\"http://127.0.0.1:1\"]},\"telemetry\":{\"retentionDays\":2}}";
    File file = Files.writeString(folder.resolve("device.json"), json).toFile();
    assertThat(EdgeConfig.read(file).gateways()).hasSize(1);
    assertThat(TelemetryOptions.read(file).retention()).hasDays(2);
    Files.writeString(file.toPath(), json.replace("Days", "Dais"));
    assertThatThrownBy(() -> TelemetryOptions.read(file)).hasMessageContaining("retentionDais");
  }
}
