package dev.converge.node.device;

import static dev.converge.node.device.OneGateway.offline;
import static dev.converge.node.device.OneGateway.settle;
import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.edge.client.EdgeClient;
import dev.converge.edge.client.EdgeDocument;
import dev.converge.entity.internal.builtin.TextType;
import dev.converge.node.json.Json;
import dev.converge.node.recording.LiveRecording;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Recordings of real clients at a real node. */
class RecordedDevicesTest {
  private static OneGateway gateway;

  @BeforeAll
  static void start(@TempDir Path folder) throws Exception {
    gateway = new OneGateway(folder);
  }

  @AfterAll
  static void stop() {
    gateway.close();
  }

  private static String replay(String recording) throws IOException {
    return LiveRecording.replay(recording, gateway.device("any").type(new TextType()).types());
  }

  @Test
  void traffic_on_older_data_beside_other_writers_ends_the_same_and_has_no_token()
      throws Exception {
    String token =
        gateway.call("POST", "/v1/devices", "{\"device\":\"van-1\"}").get("token").asText();
    try (EdgeClient van = offline(gateway.device("van-1").credential(token));
        EdgeClient office = offline(gateway.device("office"))) {
      office.document("note", "tour").patch(Map.of("stops", 3, "price", new BigDecimal("1.50")));
      office.entity("cart", "tour").write(Json.tree(Map.of("command", "add", "item", "tea")));
      settle(office);
      EdgeDocument note = van.document("note", "tour");
      settle(van);
      van.pause();
      note.increment("stops", 1);
      note.replace(Map.of("stops", 9));
      van.text("tour").splice(0, 0, "left at nine");
      van.entity("cart", "tour").write(Json.tree(Map.of("command", "add", "item", "milk")));
      van.document("note", "late").increment("count", 1);

      LiveRecording live = new LiveRecording(gateway.url(), "van-", 5);
      office.document("note", "tour").patch(Map.of("driver", "Ada"));
      office.document("note", "late").patch(Map.of("count", "many"));
      office.entity("cart", "tour").write(Json.tree(Map.of("command", "checkout")));
      settle(office);
      settle(van);
      String recording = live.text();

      assertThat(recording)
          .contains("\"hello\"", "\"refused\"")
          .doesNotContain(token, "cvg_", "\"device\":\"office\"");
      assertThat(replay(recording))
          .contains(
              "5 replayed with the same outcome",
              "4 end in the same state",
              "The replay matches the recording.");
    }
  }

  @Test
  void a_write_that_came_in_pieces_is_put_together() throws Exception {
    LiveRecording live = new LiveRecording(gateway.url(), "camera", 1);
    try (EdgeClient camera = offline(gateway.device("camera").httpOnly())) {
      camera.document("note", "photo").patch(Map.of("photo", "x".repeat(100_000)));
      settle(camera);
    }
    String recording = live.text();
    assertThat(recording.contains("~parts")).isTrue();
    assertThat(replay(recording))
        .contains("1 replayed with the same outcome", "The replay matches the recording.");
  }
}
