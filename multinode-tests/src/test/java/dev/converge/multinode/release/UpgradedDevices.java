package dev.converge.multinode.release;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.edge.client.EdgeClient;
import dev.converge.edge.client.EdgeConfig;
import dev.converge.edge.client.telemetry.EdgeTelemetry;
import dev.converge.edge.client.telemetry.TelemetryOptions;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.util.Map;

/** Checks the current client on the folders that a {@link DeviceTour} left behind. */
final class UpgradedDevices {
  private UpgradedDevices() {}

  static void assertVanGoesOn(String url, Path folder) throws Exception {
    EdgeConfig config = DeviceTour.config(url, folder, "van");
    try (EdgeClient van = EdgeClient.open(config.gateway(url + "/no-gateway"))) {
      assertThat(van.damage()).isEmpty();
      assertThat(van.document("profile", "tour").view().pending()).isEqualTo(1);
      assertThat(DeviceTour.fields(van, "tour")).hasToString("{\"seats\":\"many\",\"stops\":12}");
      assertThat(van.text("tour").text()).hasSize("vandesk".length());
      assertThat(van.queue().refused()).singleElement().asString().contains("tea");
    }
    try (EdgeTelemetry sensor = EdgeTelemetry.open(config, TelemetryOptions.DEFAULT);
        EdgeClient desk = EdgeClient.open(DeviceTour.config(url, folder, "desk"))) {
      EdgeClient van = sensor.client();
      desk.document("profile", "photo/2").patch(Map.of("title", "later"));
      sensor.flush().join();
      DeviceTour.await(
          "the queue is sent", () -> van.document("profile", "tour").view().pending() == 0);
      DeviceTour.await(
          "the filter still holds", () -> van.entities("profile", "photo/").size() == 2);
    }
    assertThat(get(url + "/v1/entities/profile/tour")).contains("\"stops\":12");
    assertThat(get(url + "/v1/telemetry/van"))
        .hasLineCount(2)
        .contains("\"celsius\":21", "\"celsius\":22");
  }

  private static String get(String url) throws Exception {
    return HttpClient.newHttpClient()
        .send(HttpRequest.newBuilder(URI.create(url)).build(), BodyHandlers.ofString())
        .body();
  }
}
