package dev.converge.node.index;

import static dev.converge.node.lifecycle.ClockedCluster.json;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.typesafe.config.ConfigFactory;
import dev.converge.node.config.DatabaseConfig;
import dev.converge.node.config.NodeConfig.Resolver;
import dev.converge.node.lifecycle.ClockedCluster;
import dev.converge.node.lifecycle.ClockedCluster.Deployment;
import dev.converge.node.lifecycle.TestClock;
import java.math.BigDecimal;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Searches and aggregates against a plain scan, with late events, deletions and a restart. */
@Tag("integration")
@Tag("any-partitions")
class SearchHistoriesTest {
  private static final Deployment INDEXED =
      new Deployment(
          Resolver.FIELD_MERGE,
          node ->
              node.settings(
                  ConfigFactory.parseString(
                      """
                      converge.indexes.note {
                        words = [text(fields.title), text(fields.body)]
                        amounts = [lower(fields.shop), fields.amounts]
                      }
                      """)));

  /** Each word as it is stored, and as it is typed. */
  private static final Map<String, String> WORDS =
      new TreeMap<>(
          Map.of("Tea", "tea", "TEAPOT", "teapot", "Café", "cafe", "cake", "cake", "grün", "grun"));

  private static final List<String> SHOPS = List.of("Oslo", "OSLO", "rome", "Bern", "lima");
  private static final List<String> AMOUNTS = List.of("0.1", "0.2", "0.2", "-19.99", "1e20", "0");

  private final long seed = Long.getLong("converge.seed", 1);
  private final Random random = new Random(seed);

  @Test
  void everyNodeFindsAndAddsWhatAScanOfItsStatesDoes(@TempDir Path folder) {
    try (ClockedCluster cluster =
        new ClockedCluster(folder, 3, TestClock.inThePast(), () -> DatabaseConfig.DEFAULT)) {
      cluster.start(INDEXED, 0, 1, 2);
      int alone = random.nextInt(3);
      int other = (alone + 1) % 3;
      int third = (alone + 2) % 3;
      cluster.node(alone).faults().cut(Set.of(cluster.name(other), cluster.name(third)));
      cluster.node(other).faults().cut(Set.of(cluster.name(alone)));
      cluster.node(third).faults().cut(Set.of(cluster.name(alone)));
      // The times of the two sides alternate, so each gets late events afterwards.
      for (int i = 0; i < 60; i++) {
        write(cluster, alone);
        write(cluster, other);
      }
      check(cluster, alone, List.of(alone));
      check(cluster, other, List.of(other));
      cluster.running().forEach(node -> cluster.node(node).faults().heal());
      cluster.replicate();
      check(cluster, third, cluster.running());

      cluster.stop(2);
      for (int i = 0; i < 30; i++) {
        write(cluster, 0);
      }
      cluster.start(INDEXED, 2);
      cluster.replicate();
      check(cluster, 0, cluster.running());
    }
  }

  private String pick(List<String> values, int count, String separator) {
    return random
        .ints(count, 0, values.size())
        .mapToObj(values::get)
        .collect(Collectors.joining(separator));
  }

  private void write(ClockedCluster cluster, int node) {
    List<String> words = List.copyOf(WORDS.keySet());
    String title = "'title':'" + pick(words, random.nextInt(3), " ") + "'";
    String body = "'body':'" + pick(words, random.nextInt(6), " ") + "'";
    String shop = "'shop':'" + pick(SHOPS, 1, "") + "'";
    String amounts = "'amounts':[" + pick(AMOUNTS, random.nextInt(4), ",") + "]";
    String patch = "{'command':'patch','fields':{%s,%s}}";
    String command =
        switch (random.nextInt(8)) {
          case 0 -> "{'command':'delete'}";
          case 1, 2 -> patch.formatted(title, shop);
          case 3, 4 -> patch.formatted(body, amounts);
          default ->
              "{'command':'replace','fields':{%s,%s,%s,%s}}".formatted(title, body, shop, amounts);
        };
    int status = cluster.write(node, "note/n" + random.nextInt(30), json(command)).status();
    // A command on a deleted or absent document may be refused.
    assertThat(status).as("seed %d: %s", seed, command).isIn(200, 422);
  }

  private void check(ClockedCluster cluster, int scanned, List<Integer> nodes) {
    Map<String, JsonNode> documents = new TreeMap<>();
    for (JsonNode id : get(cluster, scanned, "/v1/entities/note?limit=99").path("ids")) {
      JsonNode state =
          cluster.get(scanned, "/v1/entities/note/" + id.asText()).expect(200).body().path("state");
      if (!state.path("deleted").booleanValue()) {
        documents.put(id.asText(), state.path("fields"));
      }
    }
    assertThat(documents).as("seed %d", seed).isNotEmpty();
    assertThat(count(cluster, nodes.get(0), "/v1/entities/note?states=true"))
        .isEqualTo(documents.size());

    List<String> typed = List.copyOf(WORDS.values());
    for (int length = 1; length <= 2; length++) {
      checkSearch(cluster, nodes, documents, "words", pick(typed, length, " "));
      checkSearch(cluster, nodes, documents, "phrase", pick(typed, length, " "));
      checkSearch(
          cluster, nodes, documents, "prefix", pick(List.of("te", "ca", "teap"), length, " "));
    }
    checkGroups(cluster, nodes, documents, "");
    checkGroups(cluster, nodes, documents, "n1");
  }

  private static List<String> words(JsonNode text) {
    return text.asText().isEmpty()
        ? List.of()
        : List.of(text.asText().split(" ")).stream().map(WORDS::get).toList();
  }

  private static boolean matches(String match, String search, List<List<String>> columns) {
    List<String> wanted = List.of(search.split(" "));
    if (match.equals("phrase")) {
      return columns.stream().anyMatch(words -> Collections.indexOfSubList(words, wanted) >= 0);
    }
    return wanted.stream()
        .allMatch(word ->
            columns.stream()
                .flatMap(List::stream)
                .anyMatch(match.equals("prefix") ? it -> it.startsWith(word) : word::equals));
  }

  private void checkSearch(
      ClockedCluster cluster,
      List<Integer> nodes,
      Map<String, JsonNode> documents,
      String match,
      String search) {
    Map<String, Integer> ranks = new TreeMap<>();
    documents.forEach((id, fields) -> {
      List<String> title = words(fields.path("title"));
      List<String> body = words(fields.path("body"));
      if (matches(match, search, List.of(title, body))) {
        int tier = matches(match, search, List.of(title)) ? 0 : 1;
        ranks.put(id, 100 * tier + 10 * title.size() + body.size());
      }
    });
    String query =
        "/v1/entities/note?index=words&match=%s&search=%s"
            .formatted(match, search.replace(' ', '+'));
    // A count waits until the index is current, which a page need not do.
    nodes.forEach(node ->
        assertThat(count(cluster, node, query))
            .as("seed %d: %s", seed, query)
            .isEqualTo(ranks.size()));
    List<JsonNode> found = pages(cluster, nodes, query + "&states=true&limit=4", "entities");

    assertThat(found.stream().map(it -> it.path("id").asText()).toList())
        .as("seed %d: %s", seed, query)
        .containsExactlyInAnyOrderElementsOf(ranks.keySet())
        .isSortedAccordingTo(Comparator.comparing(ranks::get));
    assertThat(found)
        .allMatch(it -> it.at("/state/fields").equals(documents.get(it.path("id").asText())));
  }

  private void checkGroups(
      ClockedCluster cluster, List<Integer> nodes, Map<String, JsonNode> documents, String prefix) {
    // A missing shop is null, which sorts first, like the empty string here.
    Map<String, List<JsonNode>> byShop = new TreeMap<>();
    documents.forEach((id, fields) -> {
      if (id.startsWith(prefix)) {
        JsonNode amounts = fields.path("amounts");
        byShop
            .computeIfAbsent(
                fields.path("shop").asText().toLowerCase(Locale.ROOT), it -> new ArrayList<>())
            .addAll(amounts.isEmpty() ? List.of(amounts) : amounts.valueStream().toList());
      }
    });
    List<String> expected = new ArrayList<>();
    byShop.forEach((shop, values) -> {
      List<BigDecimal> numbers =
          values.stream().filter(JsonNode::isNumber).map(JsonNode::decimalValue).toList();
      BigDecimal sum = numbers.stream().reduce(BigDecimal.ZERO, BigDecimal::add);
      expected.add(
          row(
              shop,
              values.size(),
              numbers.isEmpty()
                  ? List.of(sum)
                  : List.of(sum, Collections.min(numbers), Collections.max(numbers))));
    });

    String query = "/v1/aggregates/note?index=amounts&group=1&limit=2&prefix=" + prefix;
    assertThat(pages(cluster, nodes, query, "groups"))
        .as("seed %d: %s", seed, query)
        .map(group ->
            row(
                group.at("/key/0").asText(""),
                group.path("count").asInt(),
                Stream.of("sum", "min", "max")
                    .map(group::path)
                    .filter(JsonNode::isNumber)
                    .map(JsonNode::decimalValue)
                    .toList()))
        .isEqualTo(expected);
  }

  private static String row(String shop, int count, List<BigDecimal> numbers) {
    return shop + " " + count + " " + numbers.stream().map(BigDecimal::stripTrailingZeros).toList();
  }

  /** Reads each page from the next node. */
  private static List<JsonNode> pages(
      ClockedCluster cluster, List<Integer> nodes, String query, String field) {
    List<JsonNode> all = new ArrayList<>();
    String after = "";
    for (int i = 0; after != null; i++) {
      JsonNode page = get(cluster, nodes.get(i % nodes.size()), query + "&after=" + after);
      page.path(field).forEach(all::add);
      after = page.path("next").textValue();
    }
    return all;
  }

  private static int count(ClockedCluster cluster, int node, String query) {
    return get(cluster, node, query + "&count=true").path("count").asInt(-1);
  }

  /** Waits only while the index is not available: the first result must already be right. */
  private static JsonNode get(ClockedCluster cluster, int node, String path) {
    return await()
        .pollDelay(Duration.ZERO)
        .atMost(Duration.ofSeconds(60))
        .until(() -> cluster.get(node, path), it -> it.status() != 503)
        .expect(200)
        .body();
  }
}
