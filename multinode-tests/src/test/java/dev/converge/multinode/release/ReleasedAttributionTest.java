package dev.converge.multinode.release;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.node.ConvergeNode;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Named users and the times of devices, beside a node and a device of 0.7.0. */
@Tag("integration")
class ReleasedAttributionTest {
  private static final String COUNTER = "/v1/entities/counter/named";
  private static final Map<String, String> INCREMENT = Map.of("command", "increment");

  @Test
  void anOlderNodeKeepsBothAndShowsThemAfterItsUpgrade(@TempDir Path folder) throws Exception {
    Members members = new Members(folder);
    Instant before = Instant.now().minusSeconds(60);
    try (ConvergeNode _ = members.start(1);
        ConvergeNode _ = members.start(2)) {
      try (ReleasedNode _ = ReleasedNode.start(Release.SEVENTH, members.config(3))) {
        String ready = "/v1/entities/counter/ready?write=final&timeout=5s";
        Members.await(
            "a final write", () -> members.http(3).post(ready, INCREMENT).status() == 200);
        assertThat(members.http(3).post(COUNTER + "?onBehalfOf=ada", INCREMENT).status())
            .isEqualTo(400);
        assertThat(members.http(1).post(COUNTER + "?onBehalfOf=ada", INCREMENT).status())
            .isEqualTo(200);
        Release.SEVENTH.run(
            folder, OneDeviceWrite.class, "http://" + members.config(1).http(), folder.toString());
        Members.await("both events at node 3", () -> events(members).size() == 2);
        assertThat(members.http(3).get(COUNTER).body().at("/state/value").asInt()).isEqualTo(2);
      }
      try (ConvergeNode _ = members.start(3)) {
        Members.await("the upgraded node", () -> events(members).size() == 2);
        assertThat(events(members).at("/0/onBehalfOf").asText()).isEqualTo("ada");
        assertThat(Instant.parse(events(members).at("/1/deviceTime").asText())).isAfter(before);
      }
    }
  }

  private static JsonNode events(Members members) {
    return members.http(3).get(COUNTER + "/history").body().path("events");
  }
}
