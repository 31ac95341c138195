package dev.converge.multinode.release;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.edge.client.EdgeClient;
import dev.converge.edge.client.EdgeConfig;
import dev.converge.edge.client.EdgeDocument;
import dev.converge.edge.client.Query;
import dev.converge.multinode.suite.JsonHttp;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A Java device with an index and attachments. It runs on the jars of a release too, so it may use
 * only what {@link Release#THIRD} has.
 */
public final class Camera {
  private static final List<List<String>> INDEXES = List.of(List.of("fields.shot"));

  private final String gateway;
  private final EdgeConfig config;
  private final String prefix;

  /** Takes the folder of all devices, and the partition key of this one's entities. */
  Camera(String gateway, Path folder, String key, @Nullable String token) {
    EdgeConfig anonymous = DeviceTour.config(gateway, folder, "camera-" + key.replace("/", ""));
    this.gateway = gateway;
    this.config = token == null ? anonymous : anonymous.credential(token);
    this.prefix = key + "shots/";
  }

  /** Takes the first three arguments of the constructor, and calls {@link #write}. */
  public static void main(String[] args) {
    new Camera(args[0], Path.of(args[1]), args[2], null).write();
  }

  /**
   * Leaves a file that was uploaded, and one that is unsent, as are the writes that refer to it.
   */
  void write() {
    try (EdgeClient camera = EdgeClient.open(config)) {
      camera.index("profile", INDEXES);
      camera.want("profile", prefix);
      camera.sync().join();
      shoot(camera, 1);
      camera.sync().join();
      DeviceTour.await("the file is uploaded", () -> camera.uploads().isEmpty());
      camera.pause();
      shoot(camera, 2);
    }
  }

  private void shoot(EdgeClient camera, int shot) {
    EdgeDocument document = camera.document("profile", prefix + shot);
    document.patch(Map.of("shot", shot));
    document.attach("photos", ("photo " + shot).getBytes(UTF_8), "text/plain");
  }

  /** Asserts that the device has both files while offline, and then catches up and sends. */
  void assertResumes(JsonHttp node) throws Exception {
    Query shots = Query.of("profile").prefix(prefix).atLeast("fields.shot", 1);
    try (EdgeClient camera = EdgeClient.open(config.gateway(gateway + "/no-gateway"))) {
      assertThat(camera.damage()).isEmpty();
      camera.index("profile", INDEXES);
      assertThat(camera.query(shots.orderByDescending("fields.shot")))
          .extracting(Query.Row::id)
          .containsExactly(prefix + 2, prefix + 1);
      assertThat(camera.uploads()).singleElement().asString().contains(prefix + 2);
      for (int shot = 1; shot <= 2; shot++) {
        assertThat(camera.document("profile", prefix + shot).file(photo(camera, shot)).join())
            .asString(UTF_8)
            .isEqualTo("photo " + shot);
      }
    }
    Map<String, Object> later = Map.of("command", "patch", "fields", Map.of("shot", 3));
    node.post(Features.path("profile", prefix + 3), later).expectSuccess();
    try (EdgeClient camera = EdgeClient.open(config)) {
      DeviceTour.await(
          "the camera has synced",
          () ->
              camera.uploads().isEmpty()
                  && camera.queue().unsent().isEmpty()
                  && camera.count(shots) == 3);
      for (int shot = 1; shot <= 2; shot++) {
        String entity = Features.path("profile", prefix + shot);
        JsonNode photo = photo(camera, shot);
        assertThat(node.get(entity).body().at("/state/fields/photos"))
            .hasToString("[" + photo + "]");
        assertThat(
                node.exchange("GET", entity + "/files/" + photo.path("$file").asText(), "").body())
            .isEqualTo("photo " + shot);
      }
    }
  }

  private JsonNode photo(EdgeClient camera, int shot) {
    return DeviceTour.fields(camera, prefix + shot).at("/photos/0");
  }
}
