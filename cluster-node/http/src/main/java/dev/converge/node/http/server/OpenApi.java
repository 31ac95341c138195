package dev.converge.node.http.server;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.node.entity.HostedType;
import dev.converge.node.http.Access;
import dev.converge.node.http.ApiSpec;
import dev.converge.node.http.Call;
import dev.converge.node.http.HostedTypes;
import dev.converge.node.http.Responses;
import dev.converge.node.http.Router;
import dev.converge.node.http.message.HttpResponse;
import dev.converge.node.json.Json;
import dev.converge.node.json.Schemas;
import dev.converge.node.security.access.AccessRules;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * The route {@code GET /v1/openapi.json}. It completes {@link ApiSpec} with what only a running
 * node knows: which routes are enabled, their access rules, and the schemas of its types ({@link
 * TypeSchemas}). An entity type that declares its commands gets a path of its own.
 */
public final class OpenApi {
  public static final String PATH = "/v1/openapi.json";
  private static final String ENTITY_PATH = "/v1/entities/{type}/{id}";

  private OpenApi() {}

  /** Adds the route. */
  public static void addTo(Router router, HostedTypes types, AccessRules rules) {
    router.add("GET", PATH, Access.READ, call -> respond(call, router, types, rules));
  }

  private static CompletionStage<HttpResponse> respond(
      Call call, Router router, HostedTypes types, AccessRules rules) {
    call.onlyQuery();
    return CompletableFuture.completedFuture(Responses.json(document(router, types, rules)));
  }

  private static ObjectNode document(Router router, HostedTypes types, AccessRules rules) {
    ObjectNode document = ApiSpec.document();
    ObjectNode paths = enabledPaths(document, router);
    document.remove("security"); // Each operation now has its own.
    document.set("paths", paths);

    ObjectNode components = document.withObjectProperty("components");
    Map<String, JsonNode> schemas = new TreeMap<>();
    components.path("schemas").forEachEntry(schemas::put);
    schemas.putAll(TypeSchemas.ofStore());
    for (String name : types.names()) {
      HostedType<?, ?, ?> type = types.named(name);
      if (!type.commands().isEmpty()) {
        schemas.putAll(TypeSchemas.of(type));
        rules.schema(name).ifPresent(fields -> addFieldsSchema(schemas, name, fields));
        if (paths.has(ENTITY_PATH)) {
          JsonNode path = paths.path(ENTITY_PATH).deepCopy();
          path.forEach(operation -> specialize((ObjectNode) operation, name));
          paths.set(ENTITY_PATH.replace("{type}", name), path);
        }
      }
    }
    if (rules.isEnabled()) {
      makeStateOptional(schemas.get("Entity"));
      types
          .names()
          .forEach(it -> makeStateOptional(schemas.get(TypeSchemas.className(it, "entity"))));
    }
    components.putObject("schemas").setAll(schemas);
    return document;
  }

  /** A write returns no state that its caller may not read. */
  private static void makeStateOptional(@Nullable JsonNode entity) {
    if (entity != null && entity.path("required") instanceof ArrayNode required) {
      required.removeIf(name -> name.asText().equals("state"));
    }
  }

  /** Uses an extension, because the schemas of OpenAPI 3.0 lack much of JSON Schema 2020-12. */
  private static void addFieldsSchema(Map<String, JsonNode> schemas, String type, JsonNode fields) {
    String name = TypeSchemas.className(type, "state");
    ObjectNode state = Json.object();
    state.setAll((ObjectNode) Objects.requireNonNull(schemas.get(name)));
    state.set("x-fields-schema", fields);
    schemas.put(name, state);
  }

  /** Returns the operations that the router has, each with its access rule. */
  private static ObjectNode enabledPaths(JsonNode document, Router router) {
    ObjectNode paths = Json.object();
    for (Map.Entry<String, JsonNode> path : document.path("paths").properties()) {
      for (Map.Entry<String, JsonNode> method : path.getValue().properties()) {
        Optional<Access> access =
            router.access(method.getKey().toUpperCase(Locale.ROOT), path.getKey());
        if (access.isPresent()) {
          ObjectNode operation = (ObjectNode) method.getValue();
          operation.put("x-access", access.get().name().toLowerCase(Locale.ROOT));
          operation.set(
              "security",
              access.get().role().isPresent() ? document.path("security") : Json.array());
          paths.withObjectProperty(path.getKey()).set(method.getKey(), operation);
        }
      }
    }
    return paths;
  }

  /** Rewrites an operation on any entity for one type: {@code runCommand} to {@code runCart}. */
  private static void specialize(ObjectNode operation, String type) {
    String verb = operation.path("operationId").asText().replaceAll("[A-Z].*", "");
    operation.put("operationId", verb + TypeSchemas.className(type));
    operation.put("summary", operation.path("summary").asText() + " (type " + type + ")");
    operation
        .withArrayProperty("parameters")
        .removeIf(parameter -> parameter.path("name").asText().equals("type"));
    replaceSchema(operation, "Command", TypeSchemas.className(type, "command"));
    replaceSchema(operation, "Entity", TypeSchemas.className(type, "entity"));
  }

  private static void replaceSchema(JsonNode operation, String generic, String specific) {
    for (JsonNode schema : operation.findValues("schema")) {
      if (schema.equals(Schemas.named(generic))) {
        ((ObjectNode) schema).setAll(Schemas.named(specific));
      }
    }
  }
}
