package dev.converge.replica.membership.join;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.crdt.clock.ReplicaId;
import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PageSizesTest {
  private static final int MAX_BYTES = 512 << 10;

  @ParameterizedTest
  @CsvSource({"128000, 64, 32", "128000, 1, 64", "2000000, 4, 256", "1000000000, 64, 512"})
  void pagesFollowTheLinkAndNoCursorExpires(long bitsPerSecond, int partitions, int kibibytes) {
    PageSizes sizes = new PageSizes(MAX_BYTES);
    long nanos = 0;
    int bytes = 0;
    for (int page = 0; page < 20; page++) {
      bytes = sizes.next(ReplicaId.of("n4"), page == 0, nanos);
      Duration took = Duration.ofMillis(8_000L * bytes * partitions / bitsPerSecond);
      assertThat(took).isLessThan(Duration.ofMinutes(4));
      nanos += took.toNanos();
    }
    assertThat(bytes).isEqualTo(kibibytes << 10);
  }
}
