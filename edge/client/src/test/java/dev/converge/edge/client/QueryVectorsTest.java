package dev.converge.edge.client;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.edge.client.internal.store.MemoryStore;
import dev.converge.edge.protocol.internal.FrameCodec;
import dev.converge.node.json.Json;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/** The order and the conditions that the browser client shares, with and without an index. */
class QueryVectorsTest {
  @TestFactory
  Stream<DynamicTest> queries() throws IOException {
    return FrameCodec.json(Files.readAllBytes(Path.of("..", "vectors", "queries.json")))
        .valueStream()
        .map(vector -> DynamicTest.dynamicTest(vector.get("name").asText(), () -> check(vector)));
  }

  private static void check(JsonNode vector) {
    EdgeConfig config = EdgeConfig.in(new File("unused")).documents("row");
    try (EdgeClient phone =
        new EdgeClient(config, new MemoryStore("phone"), ScriptedGateway.unreachable(), null)) {
      phone.pause();
      for (Map.Entry<String, JsonNode> row : vector.get("rows").properties()) {
        Map<String, JsonNode> fields = new HashMap<>(Map.of("exists", Json.text("yes")));
        row.getValue().properties().forEach(field -> fields.put(field.getKey(), field.getValue()));
        phone.document("row", row.getKey()).patch(fields);
      }
      Set<String> paths = new LinkedHashSet<>();
      Query query = parse(vector.get("query"), phone, paths);
      List<String> ids = vector.get("ids").valueStream().map(JsonNode::asText).toList();
      List<List<String>> index = List.of(List.copyOf(paths));
      for (List<List<String>> indexes : List.of(List.<List<String>>of(), index)) {
        phone.index("row", indexes);
        assertThat(phone.query(query)).extracting(Query.Row::id).containsExactlyElementsOf(ids);
        assertThat(phone.count(query)).isEqualTo(vector.get("count").asInt());
      }
    }
  }

  /** Builds a query, and collects the paths of an index for it. */
  private static Query parse(JsonNode json, EdgeClient phone, Set<String> paths) {
    Query query = Query.of("row");
    for (Map.Entry<String, JsonNode> condition : json.path("where").properties()) {
      String path = "fields." + condition.getKey();
      paths.add(condition.getValue().has("contains") ? path + "[]" : path);
      query = where(query, path, condition.getValue());
    }
    for (JsonNode key : json.path("orderBy")) {
      String path = "fields." + (key.isTextual() ? key : key.path("path")).asText();
      paths.add(path);
      query =
          key.path("descending").asBoolean() ? query.orderByDescending(path) : query.orderBy(path);
    }
    if (json.path("descending").asBoolean()) {
      query = query.reversed();
    }
    if (json.has("after")) {
      String id = json.get("after").asText();
      query = query.after(new Query.Row(id, phone.document("row", id).view()));
    }
    return json.has("limit") ? query.limit(json.get("limit").asInt()) : query;
  }

  private static Query where(Query start, String path, JsonNode condition) {
    if (!condition.isObject()) {
      List<JsonNode> values = new ArrayList<>();
      condition.forEach(values::add);
      return condition.isArray() ? start.in(path, values) : start.equal(path, condition);
    }
    Query query = start;
    for (Map.Entry<String, JsonNode> operator : condition.properties()) {
      JsonNode operand = operator.getValue();
      query =
          switch (operator.getKey()) {
            case "gt" -> query.greaterThan(path, operand);
            case "gte" -> query.atLeast(path, operand);
            case "lt" -> query.lessThan(path, operand);
            case "lte" -> query.atMost(path, operand);
            case "ne" -> query.notEqual(path, operand);
            case "contains" -> query.contains(path, operand);
            default -> throw new AssertionError("unknown operator " + operator.getKey());
          };
    }
    return query;
  }
}
