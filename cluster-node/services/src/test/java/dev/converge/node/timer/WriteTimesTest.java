package dev.converge.node.timer;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.replica.clock.ClockVote;
import java.util.HexFormat;
import java.util.Map;
import org.junit.jupiter.api.Test;

class WriteTimesTest {
  private static final ReplicaId A = new ReplicaId("a", 1);
  private static final long HOUR = 3_600_000;

  private final WriteTimes times = new WriteTimes(VersionVector.empty());

  private static VersionVector row(long lsn) {
    return VersionVector.empty().with(A, lsn);
  }

  private void store(long lsn, long timestamp, long now) {
    times.stored(A, lsn, timestamp, ClockVote.alone(now));
    times.settle(ClockVote.alone(now));
  }

  @Test
  void aRowThatNoMajorityHasDatedWaitsForOne() {
    ClockVote isolated = ClockVote.of(5_000, 3, Map.of());
    times.stored(A, 1, 5_000, isolated);
    times.settle(isolated);
    assertThat(times.writtenBy(row(1), 5_000)).isEmpty();
    times.settle(ClockVote.alone(HOUR));
    assertThat(times.writtenBy(row(1), 5_000)).hasValue(HOUR);
  }

  @Test
  void aSteadyLagNeedsBoundedSpaceAndPostponesARowOnlyByThatLag() {
    for (long lsn = 1; lsn <= 5_000; lsn++) {
      store(lsn, lsn * HOUR, lsn * HOUR + 3_000);
    }
    assertThat(times.encode()).hasSizeLessThan(8_000);
    for (long lsn = 1; lsn <= 5_000; lsn++) {
      assertThat(times.writtenBy(row(lsn), lsn * HOUR)).hasValue(lsn * HOUR + 3_000);
    }
  }

  @Test
  void theStoredFormatStaysReadable() {
    store(1, 1_000, 1_500);
    store(2, 2_000, 9_000);
    String stored = "9f0101616101020101616101010161610102192328191b58ff";
    assertThat(HexFormat.of().formatHex(times.encode())).isEqualTo(stored);

    WriteTimes read = WriteTimes.decode(HexFormat.of().parseHex(stored), row(3));
    assertThat(read.writtenBy(row(1), 1_000)).hasValue(1_000);
    assertThat(read.writtenBy(row(2), 2_000)).hasValue(9_000);
    assertThat(read.writtenBy(row(3), 9_000)).as("stored after the last save").isEmpty();
  }
}
