package dev.converge.examples.edgetelemetry;

import dev.converge.edge.client.EdgeConfig;
import dev.converge.edge.client.telemetry.EdgeTelemetry;
import dev.converge.edge.client.telemetry.TelemetryOptions;
import dev.converge.telemetry.Reading;
import dev.converge.telemetry.ReadingSchemas;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/** A simulated thermometer. It keeps its readings for comparison with the cluster's copy. */
final class Sensor implements AutoCloseable {
  private static final ReadingSchemas SCHEMAS =
      ReadingSchemas.NONE
          .type("climate", 1, "celsius")
          .type("alarm", 1, "text")
          .trackingIds("alarm");

  final String name;
  final EdgeTelemetry telemetry;
  final List<Reading> taken = new ArrayList<>();

  Sensor(String name, Path folder, String gateway) {
    this.name = name;
    EdgeConfig config = EdgeConfig.in(folder.resolve(name).toFile()).device(name).gateway(gateway);
    this.telemetry =
        EdgeTelemetry.open(
            config, TelemetryOptions.DEFAULT.schemas(SCHEMAS).segmentAge(Duration.ofMillis(200)));
  }

  void measure(int count) {
    for (int i = 0; i < count; i++) {
      double celsius = Math.round(200 + 50 * Math.sin(taken.size() / 100.0)) / 10.0;
      taken.add(telemetry.append("climate", Map.of("celsius", celsius)));
    }
  }

  UUID raise(String alarm) {
    Reading reading = telemetry.append("alarm", Map.of("text", alarm));
    taken.add(reading);
    return reading.eventId();
  }

  @Override
  public void close() {
    telemetry.close();
  }
}
