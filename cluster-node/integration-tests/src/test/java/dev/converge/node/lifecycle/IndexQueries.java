package dev.converge.node.lifecycle;

import static dev.converge.node.testing.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.typesafe.config.ConfigFactory;
import dev.converge.node.NodeBuilder;
import dev.converge.node.testing.Requests.Response;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Secondary indexes, compared with a scan of the {@link Oracle}. */
final class IndexQueries {
  /**
   * The numeric path of each type's index. A new revision changes the points, and items and notes
   * are removed.
   */
  private static final Map<String, String> PATHS =
      Map.of("ledger", "points", "cart", "items.tea", "note", "fields.title");

  private IndexQueries() {}

  private record Hit(String id, JsonNode state) {}

  static NodeBuilder addTo(NodeBuilder node) {
    PATHS.forEach((type, path) ->
        node.settings(
            ConfigFactory.parseString(
                "converge.indexes.%s.by-value = [\"%s\"]".formatted(type, path))));
    return node.settings(
        ConfigFactory.parseString("converge.indexes.note.words = [text(fields.title)]"));
  }

  /** Checks the order, the states, the cursors, a range and a count of each index at a node. */
  static void verify(ClockedCluster cluster, int node, Oracle oracle, int version) {
    for (Map.Entry<String, String> index : PATHS.entrySet()) {
      String pointer = "/" + index.getValue().replace('.', '/');
      List<Hit> expected = new ArrayList<>();
      oracle
          .states(index.getKey(), version)
          .forEach((id, state) -> expected.add(new Hit(id, state)));
      // A missing value is null, which sorts first.
      expected.sort(
          Comparator.comparingLong((Hit hit) -> hit.state().at(pointer).asLong(Long.MIN_VALUE))
              .thenComparing(Hit::id));

      String query = index.getKey() + "?index=by-value&read=session";
      String what = query + " at " + cluster.name(node);
      assertThat(hits(cluster, node, query)).as(what).isEqualTo(expected);
      long positive = expected.stream().filter(hit -> hit.state().at(pointer).asLong() > 0).count();
      JsonNode count = page(cluster, node, query + "&above=0&count=true").path("count");
      assertThat(count.asLong(-1)).as("the count of %s", what).isEqualTo(positive);

      // The count has waited for the index to include the session.
      String sums = "/v1/aggregates/" + index.getKey() + "?index=by-value";
      JsonNode total =
          await(sums)
              .until(() -> cluster.get(node, sums), it -> it.status() != 503)
              .expect(200)
              .body()
              .at("/groups/0");
      long sum = expected.stream().mapToLong(hit -> hit.state().at(pointer).asLong()).sum();
      assertThat(total.path("sum").asLong(-1)).as("the sum of %s", what).isEqualTo(sum);
      assertThat(total.path("count").asInt(-1))
          .as("the values of %s", what)
          .isEqualTo(expected.size());
    }
    verifySearch(cluster, node, oracle.states("note", version));
  }

  /** Searches for each note's title, which is a number and so one word. */
  private static void verifySearch(ClockedCluster cluster, int node, Map<String, JsonNode> notes) {
    Map<String, List<Hit>> byTitle = new TreeMap<>();
    notes.forEach((id, state) -> {
      JsonNode title = state.at("/fields/title");
      if (title.isIntegralNumber()) {
        byTitle.computeIfAbsent(title.asText(), it -> new ArrayList<>()).add(new Hit(id, state));
      }
    });
    byTitle.forEach((title, expected) ->
        assertThat(hits(cluster, node, "note?index=words&read=session&search=" + title))
            .as("the search for %s at %s", title, cluster.name(node))
            .containsExactlyInAnyOrderElementsOf(expected));
  }

  private static List<Hit> hits(ClockedCluster cluster, int node, String query) {
    List<Hit> hits = new ArrayList<>();
    String after = "";
    while (true) {
      JsonNode page = page(cluster, node, query + "&states=true&limit=3" + after);
      for (JsonNode entity : page.path("entities")) {
        hits.add(new Hit(entity.path("id").asText(), entity.path("state")));
      }
      if (!page.path("next").isTextual()) {
        return hits;
      }
      after = "&after=" + ClockedCluster.encoded(page.path("next").asText());
    }
  }

  /** Waits only for a rebuild: the first result must already be right. */
  private static JsonNode page(ClockedCluster cluster, int node, String query) {
    Response response =
        await(query + " at " + cluster.name(node))
            .until(() -> cluster.list(node, query), it -> it.status() != 503);
    JsonNode body = response.expect(200).body();
    assertThat(body.has("unreadable")).as("%s", body).isFalse();
    return body;
  }
}
