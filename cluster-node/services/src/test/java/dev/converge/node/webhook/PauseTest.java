package dev.converge.node.webhook;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PauseTest {
  private static final Instant NOW = Instant.parse("2027-01-01T00:00:00Z");

  @ParameterizedTest
  @CsvSource({
    "429, 120, 120",
    "503, 'Fri, 01 Jan 2027 00:01:00 GMT', 60",
    "429, soon, 5",
    "429, 1.5, 2",
    "429, 99999999999999999999999, 86400",
    "500, '', 0",
    "202, 120, 0"
  })
  void aResponsePausesAllRequestsForItsTime(int status, String retryAfter, long seconds) {
    Pause pause = new Pause();
    pause.after(status, retryAfter, NOW);
    pause.after(200, "", NOW); // of a request that was in flight

    assertThat(pause.reason(NOW.plusSeconds(seconds - 1)) != null).isEqualTo(seconds > 0);
    assertThat(pause.reason(NOW.plusSeconds(seconds))).isNull();
  }
}
