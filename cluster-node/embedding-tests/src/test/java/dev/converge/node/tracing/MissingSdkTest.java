package dev.converge.node.tracing;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class MissingSdkTest {
  private static final String EXPORTER = "otel.traces.exporter";

  @Test
  void tracingIsDisabledWithAWarningThatNamesTheArtifacts() {
    List<String> warnings = new ArrayList<>();
    System.setProperty(EXPORTER, "otlp");
    try (Telemetry telemetry = Telemetry.of("a", warnings::add)) {
      assertThat(telemetry.api().getTracer("test").spanBuilder("a").startSpan().isRecording())
          .isFalse();
    } finally {
      System.clearProperty(EXPORTER);
    }

    assertThat(warnings)
        .singleElement()
        .asString()
        .contains("opentelemetry-sdk-extension-autoconfigure", "opentelemetry-exporter-otlp");
  }
}
