package dev.converge.node.http.files;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import dev.converge.node.http.Problem;
import dev.converge.node.http.ProblemType;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ByteRangeTest {
  @ParameterizedTest
  @CsvSource({
    "bytes=0-0, bytes 0-0/10",
    "bytes=2-, bytes 2-9/10",
    "bytes=8-99, bytes 8-9/10",
    "bytes=-3, bytes 7-9/10",
    "bytes=-99, bytes 0-9/10"
  })
  void aRangeIsLimitedToTheFile(String header, String expected) {
    assertThat(ByteRange.parse(header, 10).orElseThrow().within(10)).isEqualTo(expected);
  }

  @ParameterizedTest
  @ValueSource(strings = {"bytes=0-1,4-5", "bytes=5-2", "bytes=-", "lines=1-2", ""})
  void otherHeadersAreIgnored(String header) {
    assertThat(ByteRange.parse(header, 10)).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"bytes=10-", "bytes=-0"})
  void aRangeOutsideTheFileIsRejected(String header) {
    assertThatExceptionOfType(Problem.class)
        .isThrownBy(() -> ByteRange.parse(header, 10))
        .matches(problem -> problem.is(ProblemType.RANGE_NOT_SATISFIABLE));
  }
}
