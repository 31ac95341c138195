package dev.converge.node.lifecycle;

import static dev.converge.node.testing.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.node.testing.Requests.Response;
import java.util.HashMap;
import java.util.Map;

/** A new read model of one type, built from the feed's first states and the events after them. */
final class StatesReader {
  private final ClockedCluster cluster;
  private final String type;
  private final Map<String, JsonNode> states = new HashMap<>();
  private String cursor = "states";
  private int pageSize = 1_000;

  StatesReader(ClockedCluster cluster, String type) {
    this.cluster = cluster;
    this.type = type;
  }

  /** Reads the first state only, which fixes the position of all others. */
  void begin(int node) {
    await("a first state of " + type)
        .until(() -> {
          readPage(node, 1);
          return !states.isEmpty();
        });
  }

  /** Returns a reader at the same position, with pages of another size. */
  StatesReader copy(int pageSize) {
    StatesReader copy = new StatesReader(cluster, type);
    copy.states.putAll(states);
    copy.cursor = cursor;
    copy.pageSize = pageSize;
    return copy;
  }

  /** Continues at any node until the read model has these states, by id. */
  void verify(int node, Map<String, JsonNode> expected) {
    await("the read model of " + type)
        .until(
            () -> readPage(node, pageSize) ? Map.copyOf(states) : Map.<String, JsonNode>of(),
            expected::equals);
  }

  /** Returns whether the reader has caught up. */
  private boolean readPage(int node, int limit) {
    String path =
        "/v1/feed?states=true&type=%s&limit=%s&from=%s"
            .formatted(type, limit, ClockedCluster.encoded(cursor));
    Response response = cluster.get(node, path);
    if (response.status() == 503) {
      return false; // an entity was compacted while it was read
    }
    JsonNode page = response.expect(200).body();
    page.path("events").forEach(this::apply);
    cursor = page.path("next").asText();
    return page.path("end").asBoolean();
  }

  private void apply(JsonNode entry) {
    String id = entry.path("id").asText();
    String decision = entry.path("decision").asText();
    if (decision.equals("erased")) {
      states.remove(id);
      return;
    }
    assertThat(entry.has("state")).as("%s", entry).isTrue();
    JsonNode before = states.put(id, entry.path("state"));
    if (decision.equals("state")) {
      assertThat(before).as("an entry before %s", entry).isNull();
    } else if (type.equals("ledger")) {
      // The sum shows an event that is missing, or that the first state already contained.
      long cents = before == null ? 0 : before.path("cents").asLong();
      assertThat(Math.abs(entry.at("/state/cents").asLong() - cents))
          .as("%s after %s", entry, before)
          .isEqualTo(entry.at("/event/cents").asLong());
    }
  }
}
