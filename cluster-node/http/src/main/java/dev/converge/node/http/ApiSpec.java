package dev.converge.node.http;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.node.json.Json;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The OpenAPI file {@code openapi.json}. Routes take their supported parameters and headers from
 * it, and {@code OpenApi} serves it. Thread-safe.
 */
public final class ApiSpec {
  /**
   * The parts of an operation that affect how its requests are handled.
   *
   * @param query the names of its query parameters
   * @param headers the names of its request headers
   * @param statuses the status codes of its responses
   * @param mediaTypes the media types of its response with status 200
   */
  public record Operation(
      List<String> query, List<String> headers, List<String> statuses, List<String> mediaTypes) {}

  public static final String FILE = "openapi.json";

  private static final String PARAMETERS = "parameters";
  private static final ObjectNode DOCUMENT = load();

  /** By the method and pattern of a route; each conditional request needs its operation. */
  private static final Map<List<String>, Optional<Operation>> OPERATIONS =
      new ConcurrentHashMap<>();

  private ApiSpec() {}

  /** Returns the operation of a route, such as {@code GET /v1/data/{key}}, if the file has it. */
  public static Optional<Operation> operation(String method, String pattern) {
    return OPERATIONS.computeIfAbsent(List.of(method, pattern), _ -> find(method, pattern));
  }

  private static Optional<Operation> find(String method, String pattern) {
    JsonNode operation = DOCUMENT.path("paths").path(pattern).path(method.toLowerCase(Locale.ROOT));
    if (operation.isMissingNode()) {
      return Optional.empty();
    }
    return Optional.of(
        new Operation(
            parameters(operation, "query"),
            parameters(operation, "header"),
            fieldNames(operation.path("responses")),
            fieldNames(operation.at("/responses/200/content"))));
  }

  /**
   * Returns a copy of the document in which each operation is self-contained: it lists the
   * parameters of its path too, and only schemas are references.
   */
  public static ObjectNode document() {
    return DOCUMENT.deepCopy();
  }

  /** Returns a copy of a named schema. */
  public static ObjectNode schema(String name) {
    return ((ObjectNode) DOCUMENT.requiredAt("/components/schemas/" + name)).deepCopy();
  }

  private static List<String> parameters(JsonNode operation, String location) {
    return operation
        .path(PARAMETERS)
        .valueStream()
        .filter(parameter -> parameter.path("in").asText().equals(location))
        .map(parameter -> parameter.path("name").asText())
        .toList();
  }

  private static List<String> fieldNames(JsonNode object) {
    return object.properties().stream().map(Map.Entry::getKey).toList();
  }

  private static ObjectNode load() {
    ObjectNode file = (ObjectNode) Json.read(StaticFiles.resource(FILE).orElseThrow());
    JsonNode paths = inline(file.path("paths"), file);
    paths.forEach(path -> moveParametersToOperations((ObjectNode) path));
    file.set("paths", paths);
    file.withObjectProperty("components").retain("securitySchemes", "schemas");
    return file;
  }

  /** Returns a copy of {@code node} with all references resolved, except those to schemas. */
  private static JsonNode inline(JsonNode node, JsonNode file) {
    String reference = node.path("$ref").asText();
    if (!reference.isEmpty() && !reference.startsWith("#/components/schemas/")) {
      return inline(file.requiredAt(reference.substring(1)), file);
    }
    if (node.isObject()) {
      ObjectNode copy = Json.object();
      for (Map.Entry<String, JsonNode> field : node.properties()) {
        copy.set(field.getKey(), inline(field.getValue(), file));
      }
      return copy;
    }
    if (node.isArray()) {
      ArrayNode copy = Json.array();
      node.forEach(element -> copy.add(inline(element, file)));
      return copy;
    }
    return node;
  }

  private static void moveParametersToOperations(ObjectNode path) {
    JsonNode shared = path.path(PARAMETERS);
    path.remove(PARAMETERS);
    for (JsonNode operation : path) {
      ArrayNode all = Json.array();
      shared.forEach(all::add);
      operation.path(PARAMETERS).forEach(all::add);
      ((ObjectNode) operation).set(PARAMETERS, all);
    }
  }
}
