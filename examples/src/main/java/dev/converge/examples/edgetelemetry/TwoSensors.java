package dev.converge.examples.edgetelemetry;

import dev.converge.client.ConvergeClient;
import dev.converge.examples.Await;
import dev.converge.examples.NodesInJvm;
import dev.converge.node.json.Json;
import dev.converge.telemetry.Reading;
import dev.converge.telemetry.TelemetrySummary;
import dev.converge.telemetry.TelemetryType;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.URI;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * The steps of the scenario and their checks. Only the gateway addresses depend on the transport.
 */
record TwoSensors(List<ConvergeClient> nodes, PrintWriter out) {
  private static final Duration LIMIT = Duration.ofSeconds(90);

  /** Runs the scenario and returns whether all checks passed. */
  boolean run(URI roofGateway, URI cellarGateway) throws IOException, InterruptedException {
    Path folder = Files.createTempDirectory("converge-sensors-");
    try (Cable cable = new Cable(cellarGateway);
        Sensor roof = new Sensor("roof", folder, roofGateway.toString());
        Sensor cellar = new Sensor("cellar", folder, cable.address())) {
      out.println("1. Two sensors record 1000 readings each. The cellar sensor raises an alarm.");
      roof.measure(1_000);
      cellar.measure(1_000);
      UUID alarm = cellar.raise("door open");
      boolean fits = hasArrived(roof) && hasArrived(cellar);

      out.println(
          "2. The cellar sensor goes offline, clears its alarm and raises two more. Both record 2500 more readings.");
      cable.unplug();
      int before = cellar.taken.size();
      roof.measure(2_500);
      cellar.measure(2_500);
      cellar.telemetry.remove(alarm);
      cellar.raise("water on the floor");
      cellar.raise("battery low");
      fits &= hasArrived(roof) && expect(cellar, before, Set.of(alarm));

      out.println("3. The cellar sensor reconnects.");
      cable.plug();
      cellar.telemetry.client().networkChanged(true);
      fits &= hasArrived(cellar);

      String query = "cellar?type=alarm&format=csv&fields=text";
      out.println("4. GET /v1/telemetry/" + query);
      query(nodes.get(0), query).forEach(line -> out.println("   " + line));
      out.println(
          fits
              ? "No readings were lost or duplicated."
              : "FAILED: the nodes' readings or alarms differ from the sensors'.");
      return fits;
    } finally {
      NodesInJvm.delete(folder);
    }
  }

  private boolean hasArrived(Sensor sensor) throws InterruptedException {
    return expect(sensor, sensor.taken.size(), sensor.telemetry.activeIds());
  }

  /** Waits until each node has {@code count} readings, and compares them with the sensor's. */
  private boolean expect(Sensor sensor, int count, Set<UUID> alarms) throws InterruptedException {
    List<String> expected = contents(sensor.taken.stream().limit(count));
    StringBuilder line =
        new StringBuilder("   " + sensor.name + " recorded " + sensor.taken.size());
    boolean fits = true;
    for (ConvergeClient node : nodes) {
      TelemetrySummary summary =
          Await.until(LIMIT, () -> summary(node, sensor), now -> now.count() >= count);
      List<String> found =
          contents(
              query(node, sensor.name)
                  .map(json -> Reading.of(Json.read(json.getBytes(StandardCharsets.UTF_8)))));
      fits &= found.equals(expected) && summary.activeIds().equals(alarms);
      line.append(
          "; node-%s has %s (alarms: %s)"
              .formatted(nodes.indexOf(node) + 1, found.size(), summary.activeIds().size()));
    }
    out.println(line);
    return fits;
  }

  private static List<String> contents(Stream<Reading> readings) {
    return readings.map(one -> one.eventId() + " " + one.fields()).sorted().toList();
  }

  private static TelemetrySummary summary(ConvergeClient node, Sensor sensor) {
    return node.entities(TelemetryType.NAME)
        .get(sensor.name)
        .thenApply(entity -> TelemetrySummary.of(entity.state()))
        .exceptionally(notYet -> new TelemetrySummary())
        .toCompletableFuture()
        .join();
  }

  private static Stream<String> query(ConvergeClient node, String query) {
    return node.within(LIMIT)
        .send("GET", "/v1/telemetry/" + query, null, BodyHandlers.ofString())
        .toCompletableFuture()
        .join()
        .body()
        .lines();
  }
}
