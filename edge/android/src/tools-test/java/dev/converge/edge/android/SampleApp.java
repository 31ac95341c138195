package dev.converge.edge.android;

import dev.converge.edge.client.EdgeClient;
import dev.converge.edge.client.EdgeConfig;
import dev.converge.edge.client.EdgeDocument;
import dev.converge.edge.client.crypto.AesGcm;
import dev.converge.edge.client.crypto.Keyring;
import dev.converge.edge.client.shell.Transport;
import dev.converge.edge.client.telemetry.EdgeTelemetry;
import dev.converge.edge.client.telemetry.TelemetryOptions;
import dev.converge.edge.protocol.Frame;
import dev.converge.node.json.Json;
import java.io.File;
import java.util.List;
import java.util.Map;

/**
 * An app that writes each ready-made type and a reading, restarts, and returns what it then sees.
 */
public final class SampleApp {
  private SampleApp() {}

  /** Runs on the JVM's SQLite. */
  public static String run(File folder) {
    return run(EdgeConfig.in(folder));
  }

  static String run(EdgeConfig base) {
    EdgeConfig config =
        base.documents("note")
            .storageKey(AesGcm.newKey())
            .sealed("note", Keyring.of("k", AesGcm.newKey()), "secret");
    try (EdgeTelemetry sensor =
        EdgeTelemetry.open(config, TelemetryOptions.DEFAULT, SampleApp::offline)) {
      sensor.append("climate", Map.of("celsius", 21.5));
      write(sensor.client());
    }
    try (EdgeTelemetry sensor =
        EdgeTelemetry.open(config, TelemetryOptions.DEFAULT, SampleApp::offline)) {
      EdgeClient phone = sensor.client();
      return List.of(
              phone.document("note", "n").view().value(),
              phone.entity("cart", "c").view().value(),
              phone.entity("counter", "c").view().value(),
              phone.value("orset", "v").view().value(),
              phone.text("t").view().value().get("text"),
              phone.list("l").view().value().get("elements"),
              sensor.since(0, 9).get(0).fields())
          .toString();
    }
  }

  private static void write(EdgeClient phone) {
    EdgeDocument note = phone.document("note", "n");
    note.replace(Map.of("old", 1));
    note.delete();
    note.patch(Map.of("title", "tea", "secret", List.of(0.0)));
    note.increment("cups", 2);
    for (String command : List.of("add", "remove", "add")) {
      phone.entity("cart", "c").write(Json.object().put("command", command).put("item", "tea"));
    }
    phone.entity("cart", "c").write(Json.object().put("command", "checkout"));
    phone.entity("counter", "c").write(Json.object().put("command", "increment"));
    phone.value("orset", "v").apply("add", Map.of("element", "ada"));
    phone.text("t").splice(0, 0, "hello");
    phone.list("l").splice(0, 0, List.of(1, 2));
  }

  /** Opens a client whose connections never come about. */
  static EdgeClient offline(EdgeConfig config) {
    return EdgeClient.open(
        config,
        new Transport() {
          @Override
          public void open(long link, long gateway, Listener listener) {}

          @Override
          public void send(long link, List<Frame> message) {}

          @Override
          public void close(long link) {}

          @Override
          public void close() {}
        });
  }
}
