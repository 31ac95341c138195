package dev.converge.node.tracing;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.opentelemetry.api.GlobalOpenTelemetry;
import io.opentelemetry.api.OpenTelemetry;
import io.opentelemetry.context.propagation.ContextPropagators;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TelemetryTest {
  private static final String ENDPOINT = "otel.exporter.otlp.endpoint";

  @BeforeEach
  @AfterEach
  void clean() {
    GlobalOpenTelemetry.resetForTest();
    System.clearProperty(ENDPOINT);
  }

  @Test
  void spansGoWhereTheUsualVariablesSayOverHttp() throws Exception {
    List<String> came = new CopyOnWriteArrayList<>();
    HttpServer collector =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    collector.createContext(
        "/",
        exchange -> {
          byte[] body = exchange.getRequestBody().readAllBytes();
          came.add(exchange.getRequestURI() + " " + new String(body, StandardCharsets.ISO_8859_1));
          exchange.sendResponseHeaders(200, -1);
          exchange.close();
        });
    collector.start();
    try {
      System.setProperty(ENDPOINT, "http://127.0.0.1:" + collector.getAddress().getPort());
      try (Telemetry telemetry = Telemetry.of("node-7")) {
        telemetry.api().getTracer("test").spanBuilder("a request").startSpan().end();
      }
      assertThat(came)
          .singleElement()
          .asString()
          .startsWith("/v1/traces ")
          .contains("a request", "converge", "node-7");
    } finally {
      collector.stop(0);
    }
  }

  @Test
  void withoutThemThereAreNone() {
    assertThat(switchedOn(Map.of())).isFalse();
    assertThat(switchedOn(Map.of("OTEL_TRACES_EXPORTER", "none"))).isFalse();
    assertThat(switchedOn(Map.of("OTEL_SERVICE_NAME", "shop"))).isFalse();
    assertThat(switchedOn(Map.of("OTEL_TRACES_EXPORTER", "otlp"))).isTrue();
    assertThat(switchedOn(Map.of("OTEL_EXPORTER_OTLP_ENDPOINT", "http://collector"))).isTrue();
  }

  private static boolean switchedOn(Map<String, String> variables) {
    return Telemetry.isSwitchedOn(variables::get, property -> null);
  }

  @Test
  void aProgramsOwnTelemetryComesFirst() {
    OpenTelemetry own = OpenTelemetry.propagating(ContextPropagators.noop());
    GlobalOpenTelemetry.set(own);
    System.setProperty(ENDPOINT, "http://127.0.0.1:1");
    try (Telemetry telemetry = Telemetry.of("node-7")) {
      assertThat(telemetry.api().getPropagators()).isSameAs(own.getPropagators());
    }
  }

  @ParameterizedTest
  @CsvSource({
    "otel.exporter.otlp.protocol, grpc, OTEL_EXPORTER_OTLP_PROTOCOL, false",
    "otel.exporter.otlp.endpoint, not a url, OTEL_EXPORTER_OTLP_ENDPOINT, false",
    "otel.traces.exporter, zipkin, OTEL_TRACES_EXPORTER, false",
    "otel.exporter.otlp.headers, Bearer secret, OTEL_EXPORTER_OTLP_HEADERS, false",
    "otel.propagators, 'tracecontext,baggage,b3', OTEL_PROPAGATORS, true",
    "otel.metrics.exporter, prometheus, OTEL_METRICS_EXPORTER, true"
  })
  void aVariableThatCannotBeFollowedIsNamedInAWarning(
      String property, String value, String variable, boolean hasTraces) {
    List<String> warnings = new ArrayList<>();
    System.setProperty(ENDPOINT, "http://127.0.0.1:1");
    System.setProperty(property, value);
    try (Telemetry telemetry = Telemetry.of("node-7", warnings::add)) {
      assertThat(warnings).singleElement().asString().contains(variable).doesNotContain("secret");
      // The span is never ended, so nothing is sent.
      assertThat(telemetry.api().getTracer("test").spanBuilder("a").startSpan().isRecording())
          .isEqualTo(hasTraces);
    } finally {
      System.clearProperty(property);
    }
  }
}
