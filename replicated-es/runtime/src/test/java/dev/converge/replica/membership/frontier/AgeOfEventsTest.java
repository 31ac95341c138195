package dev.converge.replica.membership.frontier;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.internal.membership.Lineage;
import java.time.Duration;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;

/** The two frontiers that follow the age of events: the floor and the end of repetitions. */
class AgeOfEventsTest {
  private static final ReplicaId A = ReplicaId.of("a");
  private static final Duration HORIZON = Duration.ofDays(30);
  private static final long MINUTE = 60_000;
  private static final long HOUR = 60 * MINUTE;

  private static VersionVector upTo(long lsn) {
    return VersionVector.empty().with(A, lsn);
  }

  private static HybridTimestamp at(long millis) {
    return new HybridTimestamp(millis, 0);
  }

  @Test
  void theFloorTrailsByTheHorizonAndAtMostAnHourMoreThroughDailyRestarts() {
    StableHistory history = new StableHistory(HORIZON);
    for (long minute = 5; minute <= Duration.ofDays(70).toMinutes(); minute += 5) {
      history.add(minute * MINUTE, upTo(minute));
      long floor = history.beyondHorizon(minute * MINUTE).get(A);
      long due = Math.max(0, minute - HORIZON.toMinutes());
      assertThat(floor).isBetween(due - 60, due);
      if (minute % Duration.ofDays(1).toMinutes() == 0) {
        byte[] stored = history.encode(Lineage.NONE);
        assertThat(stored.length).isLessThan(32 * 1024);
        history = new StableHistory(HORIZON);
        history.load(stored);
      }
    }
  }

  @Test
  void aDueSampleSurvivesARestartBeforeItsFloorIsAnnounced() {
    StableHistory history = new StableHistory(HORIZON);
    history.add(HOUR, upTo(7));
    long later = Duration.ofDays(31).toMillis();
    assertThat(history.beyondHorizon(later)).isEqualTo(upTo(7));
    assertThat(history.add(later, VersionVector.empty())).as("after a start").isFalse();
    assertThat(HexFormat.of().formatHex(history.encode(Lineage.NONE)))
        .isEqualTo("9f01011a0036ee800161610007ff");
    StableHistory read = new StableHistory(HORIZON);
    read.load(history.encode(Lineage.NONE));
    assertThat(read.beyondHorizon(later)).isEqualTo(upTo(7));
  }

  @Test
  void repetitionsEndAnHourAfterEveryReplicaHasTheEventHoweverOldItIs() {
    DuplicateWindow window = new DuplicateWindow();
    window.advance(at(HOUR), HOUR, at(HOUR), upTo(5), upTo(4));
    window.advance(at(9 * HOUR), 9 * HOUR, at(9 * HOUR), upTo(8), upTo(4));
    window.advance(at(10 * HOUR), 10 * HOUR, at(10 * HOUR), upTo(9), upTo(9));
    assertThat(window.closed()).as("stable only just now").isEqualTo(HybridTimestamp.ZERO);
    window.advance(at(12 * HOUR), 12 * HOUR, at(10 * HOUR + MINUTE), upTo(9), upTo(9));
    assertThat(window.closed()).as("a peer is silent").isEqualTo(HybridTimestamp.ZERO);
    window.advance(at(99 * HOUR), 10 * HOUR, at(99 * HOUR), upTo(9), upTo(9));
    assertThat(window.closed()).as("event time has jumped").isEqualTo(HybridTimestamp.ZERO);
    window.advance(at(12 * HOUR), 12 * HOUR, at(11 * HOUR), upTo(9), upTo(9));
    assertThat(window.closed()).isEqualTo(at(HOUR));
  }
}
