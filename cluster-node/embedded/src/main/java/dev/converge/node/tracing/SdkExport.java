package dev.converge.node.tracing;

import io.opentelemetry.api.OpenTelemetry;
import io.opentelemetry.api.common.AttributeKey;
import io.opentelemetry.sdk.OpenTelemetrySdk;
import io.opentelemetry.sdk.autoconfigure.AutoConfiguredOpenTelemetrySdk;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** A node's own OpenTelemetry SDK. The SDK is optional, so no other class may refer to it. */
final class SdkExport {
  private static final long LAST_SPANS_SECONDS = 3;

  /** The settings that apply unless a variable overrides them. */
  private static final Map<String, String> DEFAULTS =
      Map.of(
          "otel.service.name", "converge",
          "otel.exporter.otlp.protocol", "http/protobuf",
          "otel.metrics.exporter", "none", // GET /metrics has them
          "otel.logs.exporter", "none");

  private final OpenTelemetrySdk sdk;

  SdkExport(String node, Map<String, String> overrides) {
    sdk =
        AutoConfiguredOpenTelemetrySdk.builder()
            .disableShutdownHook() // the node ends before it
            .addPropertiesSupplier(() -> DEFAULTS)
            .addPropertiesCustomizer(_ -> overrides)
            .addResourceCustomizer((resource, _) ->
                resource.toBuilder()
                    .put(AttributeKey.stringKey("service.instance.id"), node)
                    .build())
            .build()
            .getOpenTelemetrySdk();
  }

  OpenTelemetry api() {
    return sdk;
  }

  /** Sends the remaining spans, within seconds. */
  void close() {
    sdk.shutdown().join(LAST_SPANS_SECONDS, TimeUnit.SECONDS);
  }
}
