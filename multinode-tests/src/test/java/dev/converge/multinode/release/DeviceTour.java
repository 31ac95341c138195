package dev.converge.multinode.release;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.edge.client.EdgeClient;
import dev.converge.edge.client.EdgeConfig;
import dev.converge.edge.client.ReadLevel;
import dev.converge.edge.client.Written;
import dev.converge.edge.client.telemetry.EdgeTelemetry;
import dev.converge.edge.client.telemetry.TelemetryOptions;
import dev.converge.node.json.Json;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/**
 * A program that takes two devices through every kind of frame, one by WebSocket and one by HTTP.
 * It runs on the jars of a release too, so it may use only what {@link Release#WITH_DEVICES} has.
 */
public final class DeviceTour {
  private static final String PHOTO = "x".repeat(40_000);

  private DeviceTour() {}

  /** Takes the gateway's address and a folder, and prints where its client comes from. */
  public static void main(String[] args) {
    System.out.println(EdgeClient.class.getProtectionDomain().getCodeSource().getLocation());
    run(args[0], Path.of(args[1]));
  }

  static EdgeConfig config(String gateway, Path folder, String name) {
    return EdgeConfig.in(folder.resolve(name).toFile())
        .device(name)
        .documents("profile")
        .gateway(gateway);
  }

  /** Makes the tour, and leaves the device "van" with a refused write and unsent work. */
  static void run(String gateway, Path folder) {
    try (EdgeTelemetry sensor =
            EdgeTelemetry.open(config(gateway, folder, "van"), TelemetryOptions.DEFAULT);
        EdgeClient desk = EdgeClient.open(config(gateway, folder, "desk").httpOnly())) {
      EdgeClient van = sensor.client();
      mergeOfflineWrites(van, desk);
      meetInARoom(van, desk);

      van.want("profile", "photo/");
      desk.document("profile", "photo/1").patch(Map.of("photo", PHOTO));
      await("a large write arrives", () -> !van.entities("profile", "photo/").isEmpty());
      desk.document("profile", "photo/1").patch(Map.of("title", "harbour"));
      await("a patch arrives", () -> fields(van, "photo/1").has("title"));
      assertThat(fields(van, "photo/1").path("photo").asText()).isEqualTo(PHOTO);

      van.pause();
      JsonNode add = Json.tree(Map.of("command", "add", "item", "tea"));
      Written late = van.entity("cart", "tour").write(add);
      desk.entity("cart", "tour").write(add);
      desk.entity("cart", "tour").write(Json.tree(Map.of("command", "checkout"))).verdict().join();
      desk.document("profile", "tour").patch(Map.of("seats", "many")).verdict().join();
      van.resume();
      assertThat(late.verdict().join().rule()).isEqualTo("command");
      assertThat(
              van.document("profile", "tour")
                  .read(ReadLevel.strong())
                  .join()
                  .value()
                  .at("/fields/seats")
                  .asText())
          .isEqualTo("many");

      sensor.append("climate", Map.of("celsius", 21));
      sensor.flush().join();
      van.pause();
      sensor.append("climate", Map.of("celsius", 22));
      van.document("profile", "tour").increment("stops", 10);
    }
  }

  private static void mergeOfflineWrites(EdgeClient... devices) {
    for (EdgeClient device : devices) {
      device.pause();
      device.document("profile", "tour").increment("stops", 1);
      device.text("tour").splice(0, 0, device.device());
      device.list("tour").splice(0, 0, List.of(device.device()));
      device.value("orset", "tour").apply("add", Map.of("element", device.device()));
    }
    Stream.of(devices).forEach(EdgeClient::resume);
    for (EdgeClient device : devices) {
      await(
          device.device() + " has the writes of both",
          () ->
              fields(device, "tour").path("stops").asInt() == 2
                  && device.text("tour").text().matches("vandesk|deskvan")
                  && device.list("tour").elements().size() == 2
                  && device.value("orset", "tour").value().size() == 2);
    }
  }

  private static void meetInARoom(EdgeClient one, EdgeClient other) {
    Set<String> met = ConcurrentHashMap.newKeySet();
    for (EdgeClient device : List.of(one, other)) {
      device.text("tour").join(0, peers -> peers.forEach(peer -> met.add(peer.device())));
    }
    await("both see each other", () -> met.size() == 2);
  }

  static JsonNode fields(EdgeClient device, String id) {
    return device.document("profile", id).view().value().path("fields");
  }

  static void await(String what, BooleanSupplier condition) {
    long end = System.nanoTime() + TimeUnit.MINUTES.toNanos(2);
    while (!condition.getAsBoolean()) {
      assertThat(System.nanoTime() - end).as(what).isNegative();
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(20));
    }
  }
}
