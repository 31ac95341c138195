package dev.converge.pekko.threads;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CommitPaceTest {
  @ParameterizedTest
  @CsvSource({"5, 5, 0", "6, 1, 3", "1000, 1, 3", "6, 6, 3", "20, 8, 8", "128, 2, 6", "128, 8, 15"})
  void only_many_writers_in_several_journals_lengthen_the_interval(
      int writers, int journals, long millis) {
    assertThat(CommitPace.interval(writers, journals)).isEqualTo(millis * 1_000_000);
  }
}
