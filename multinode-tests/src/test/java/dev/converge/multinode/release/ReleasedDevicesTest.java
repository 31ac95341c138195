package dev.converge.multinode.release;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.converge.edge.client.EdgeClient;
import dev.converge.edge.client.EdgeConfig;
import dev.converge.edge.client.telemetry.EdgeTelemetry;
import dev.converge.edge.client.telemetry.TelemetryOptions;
import dev.converge.node.ConvergeNode;
import dev.converge.node.cli.local.FreePorts;
import dev.converge.node.config.NodeConfig;
import dev.converge.node.config.NodeConfig.DocumentTypeConfig;
import dev.converge.node.config.NodeConfig.Endpoint;
import dev.converge.node.config.NodeConfig.OnCreateCreate;
import dev.converge.node.config.NodeConfig.OnDeleteUpdate;
import dev.converge.node.config.NodeConfig.Resolver;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Devices and gateways are upgraded in any order. The older side runs on the release's own jars.
 */
@Timeout(value = 8, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class ReleasedDevicesTest {
  /** The test kit on this class path is of another version of Pekko. */
  private static final Config MIXED = ConfigFactory.parseString("pekko.fail-mixed-versions = off");

  private final int port = FreePorts.row(2, new Random());
  private final String url = "http://127.0.0.1:" + port;

  @TempDir Path folder;

  private NodeConfig node() {
    return NodeConfig.builder("node-1")
        .dataDir(folder.resolve("node"))
        .http(new Endpoint("127.0.0.1", port))
        .remote(new Endpoint("127.0.0.1", port + 1))
        .documents(
            Map.of(
                "note",
                new DocumentTypeConfig(
                    Resolver.FIELD_MERGE, OnDeleteUpdate.UPDATE_WINS, OnCreateCreate.MERGE)))
        .build();
  }

  @Test
  void aReleasedClientSyncsWithThisGatewayAndThisClientOpensItsData() throws Exception {
    Path output = folder.resolve("tour.log");
    Path tests =
        Path.of(DeviceTour.class.getProtectionDomain().getCodeSource().getLocation().toURI());
    ConvergeNode gateway = ConvergeNode.start(node(), MIXED);
    Process tour =
        Release.WITH_DEVICES.java(
            output, List.of(tests), List.of(DeviceTour.class.getName(), url, folder.toString()));
    try {
      assertThat(tour.waitFor()).as("%s", Files.readString(output)).isZero();
      assertThat(output).content().contains("/release/a01615c7/lib/converge-edge-client");
      assertVanGoesOn();
    } finally {
      tour.destroyForcibly();
      gateway.stop();
    }
  }

  @Test
  void thisClientSyncsWithAReleasedGatewayAndGoesOnWhenThatIsUpgraded() throws Exception {
    ReleasedNode released = ReleasedNode.start(Release.WITH_DEVICES, node());
    try (released) {
      DeviceTour.run(url, folder);
    }
    ConvergeNode upgraded = ConvergeNode.start(node(), MIXED);
    try {
      assertVanGoesOn();
    } finally {
      upgraded.stop();
    }
  }

  private void assertVanGoesOn() throws Exception {
    EdgeConfig config = DeviceTour.config(url, folder, "van");
    try (EdgeClient van = EdgeClient.open(config.gateway(url + "/no-gateway"))) {
      assertThat(van.damage()).isEmpty();
      assertThat(van.document("note", "tour").view().pending()).isEqualTo(1);
      assertThat(DeviceTour.fields(van, "tour")).hasToString("{\"seats\":\"many\",\"stops\":12}");
      assertThat(van.text("tour").text()).hasSize("vandesk".length());
      assertThat(van.queue().refused()).singleElement().asString().contains("tea");
    }
    try (EdgeTelemetry sensor = EdgeTelemetry.open(config, TelemetryOptions.DEFAULT);
        EdgeClient desk = EdgeClient.open(DeviceTour.config(url, folder, "desk"))) {
      EdgeClient van = sensor.client();
      desk.document("note", "photo/2").patch(Map.of("title", "later"));
      sensor.flush().join();
      DeviceTour.await(
          "the queue is sent", () -> van.document("note", "tour").view().pending() == 0);
      DeviceTour.await("the filter still holds", () -> van.entities("note", "photo/").size() == 2);
    }
    assertThat(get("/v1/entities/note/tour")).contains("\"stops\":12");
    assertThat(get("/v1/telemetry/van"))
        .hasLineCount(2)
        .contains("\"celsius\":21", "\"celsius\":22");
  }

  private String get(String path) throws Exception {
    return HttpClient.newHttpClient()
        .send(HttpRequest.newBuilder(URI.create(url + path)).build(), BodyHandlers.ofString())
        .body();
  }
}
