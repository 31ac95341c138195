package dev.converge.replica.entity;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import java.util.BitSet;
import java.util.Random;
import org.junit.jupiter.api.Test;

class ScanPositionTest {
  private static final ReplicaId LOG = ReplicaId.of("node-1");

  private static VersionVector at(long lsn) {
    return VersionVector.empty().with(LOG, lsn);
  }

  @Test
  void itNeverPassesARowThatWasNotHandled() {
    for (int seed = 0; seed < 200; seed++) {
      Random random = new Random(seed);
      ScanPosition position = new ScanPosition(VersionVector.empty());
      BitSet handled = new BitSet();
      for (int lsn = 1; lsn <= 100; lsn++) {
        if (random.nextInt(8) > 0) {
          handled.set(lsn);
          position.seen(LOG, lsn);
        }
        int next = (int) position.upTo().get(LOG) + 1;
        if (random.nextBoolean() && next <= position.gapEnd(LOG, lsn)) {
          handled.set(next);
          position.passed(at(next));
        }
        assertThat(position.upTo().get(LOG))
            .as("seed %d", seed)
            .isLessThan(handled.nextClearBit(1));
      }
    }
  }

  @Test
  void aGapEndsWhereTheNewRowsBegan() {
    ScanPosition position = new ScanPosition(at(3));
    for (int lsn = 11; lsn <= 500; lsn++) {
      position.seen(LOG, lsn);
    }
    assertThat(position.upTo()).isEqualTo(at(3));
    assertThat(position.gapEnd(LOG, 500)).isEqualTo(10);

    position.passed(at(10));
    assertThat(position.upTo()).isEqualTo(at(500));
  }
}
