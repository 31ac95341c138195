package dev.converge.multinode;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectMethod;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import org.junit.jupiter.api.Test;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;

class SuiteRunnerTest {
  private final ByteArrayOutputStream report = new ByteArrayOutputStream();

  /** Surefire does not run nested classes. */
  static class Sample {
    @Test
    void aSetOf2000Converges() {}

    @Test
    void aWriteIsLost() {
      throw new AssertionError("7 instead of 8");
    }
  }

  private boolean run(String... methods) {
    var request = LauncherDiscoveryRequestBuilder.request();
    for (String method : methods) {
      request.selectors(selectMethod(Sample.class, method));
    }
    return SuiteRunner.run(request, new PrintStream(report, true, UTF_8));
  }

  @Test
  void itPassesOnlyIfScenariosRanAndNoneFailed() {
    assertThat(run()).isFalse();
    assertThat(run("aSetOf2000Converges")).isTrue();
    assertThat(run("aSetOf2000Converges", "aWriteIsLost")).isFalse();
    assertThat(report.toString(UTF_8))
        .contains(
            "passed   A set of 2000 converges (Sample)",
            "FAILED   A write is lost (Sample)",
            "7 instead of 8",
            "1 passed, 1 failed.");
  }
}
