package dev.converge.replica.entity.memory;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AuthorRetentionTest {
  private static final long MILLI = 1_000_000;

  private final AuthorRetention retention = new AuthorRetention();

  private static VersionVector seen(long first, long second) {
    return VersionVector.empty().with(ReplicaId.of("n1"), first).with(ReplicaId.of("n2"), second);
  }

  private void fold(VersionVector seen, long startMillis, long endMillis) {
    retention.folded(seen, startMillis * MILLI, endMillis * MILLI);
  }

  @Test
  void the_first_fold_retains_nothing() {
    fold(seen(1, 1), 0, 0);
    assertThat(retention.limit(0)).isNull();
  }

  @ParameterizedTest
  @CsvSource({"1, 1000", "200, 4000", "60000, 30000"})
  void the_period_follows_the_time_of_the_fold(long foldMillis, long periodMillis) {
    fold(seen(1, 1), -foldMillis, -foldMillis);
    fold(seen(2, 2), -foldMillis, 0);
    assertThat(retention.limit(periodMillis * MILLI - 1)).isEqualTo(seen(2, 2));
    assertThat(retention.limit(periodMillis * MILLI)).isNull();
  }

  @Test
  void further_authors_retain_more_events_but_not_for_longer() {
    fold(seen(1, 1), 0, 0);
    fold(seen(5, 2), 0, 0);
    fold(seen(3, 7), 0, 900);
    assertThat(retention.limit(900 * MILLI)).isEqualTo(seen(3, 2));
    fold(seen(2, 2), 900, 2_000);
    assertThat(retention.limit(2_000 * MILLI)).isNull();
  }
}
