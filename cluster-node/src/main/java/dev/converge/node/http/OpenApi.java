package dev.converge.node.http;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.node.entity.HostedType;
import dev.converge.node.http.ApiTable.Operation;
import dev.converge.node.http.ApiTable.Parameter;
import dev.converge.node.json.Json;
import dev.converge.node.json.Schemas;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.pekko.http.javadsl.model.HttpResponse;

/**
 * {@code GET /v1/openapi.json}: what the API is, for generators of clients and for people. Made of
 * {@link ApiTable}, which a test holds to the routes, and of {@link TypeForms}. An entity type that
 * tells its commands has paths of its own in it, with its own schemas.
 */
final class OpenApi {
  static final String PATH = "/v1/openapi.json";
  private static final Pattern PLACEHOLDER = Pattern.compile("\\{(\\w+)}");
  private static final String TOKEN = "token";
  private static final String TYPE = "{type}";
  private static final String JSON_CONTENT = "/content/application~1json";
  private static final List<String> SEEN = List.of(Answers.CONTEXT_HEADER, Answers.SESSION_HEADER);

  private OpenApi() {}

  /** Adds the route; last, so that the document tells of all others. */
  static void addTo(Router router, HostedTypes types) {
    router.add("GET", PATH, Access.READ, call -> answer(call, router, types));
  }

  private static CompletionStage<HttpResponse> answer(Call call, Router router, HostedTypes types) {
    call.onlyQuery();
    return CompletableFuture.completedFuture(Answers.json(document(router, types)));
  }

  /** Builds the document for this node's routes, without {@code /v1/faults} if that is off. */
  static ObjectNode document(Router router, HostedTypes types) {
    ObjectNode document = Json.object().put("openapi", "3.0.3");
    document
        .putObject("info")
        .put("title", "Converge")
        .put("version", "1")
        .put(
            "description",
            "Active-active replicated state: a CRDT key-value store and event-sourced"
                + " entities.");
    document.putArray("servers").addObject().put("url", "/");
    ObjectNode paths = document.putObject("paths");
    Map<String, ObjectNode> schemas = new TreeMap<>(ApiTable.schemas());
    schemas.putAll(TypeForms.ofStore());
    for (Operation operation : ApiTable.operations()) {
      router
          .access(operation.method(), operation.path())
          .ifPresent(access -> add(paths, operation, access));
    }
    for (String name : types.names()) {
      HostedType<?, ?, ?> type = types.named(name);
      if (!type.commands().isEmpty()) {
        schemas.putAll(TypeForms.of(type));
        ApiTable.operations().stream()
            .filter(one -> one.path().equals("/v1/entities/{type}/{id}"))
            .forEach(
                one ->
                    router
                        .access(one.method(), one.path())
                        .ifPresent(access -> add(paths, of(name, one), access)));
      }
    }
    ObjectNode components = document.putObject("components");
    components.putObject("schemas").setAll(schemas);
    components
        .putObject("securitySchemes")
        .putObject(TOKEN)
        .put("type", "http")
        .put("scheme", "bearer")
        .put(
            "description",
            "Required if the node has authentication enabled. Create a token with"
                + " ./converge token create");
    return document;
  }

  /** Specializes a generic entity operation for one type. */
  private static Operation of(String type, Operation any) {
    return new Operation(
        any.id().replaceAll("[A-Z].*", "") + TypeForms.className(type),
        any.method(),
        any.path().replace(TYPE, type),
        any.tag(),
        any.query(),
        any.headers(),
        any.body().isEmpty() ? "" : TypeForms.className(type, "command"),
        any.answers().stream()
            .map(it -> it.replace("Entity", TypeForms.className(type, "entity")))
            .toList(),
        any.summary() + " (type " + type + ")");
  }

  private static void add(ObjectNode paths, Operation operation, Access access) {
    ObjectNode node =
        paths
            .withObjectProperty(operation.path())
            .putObject(operation.method().toLowerCase(Locale.ROOT));
    node.put("operationId", operation.id()).put("summary", operation.summary());
    node.putArray("tags").add(operation.tag());
    node.put("x-access", access.name().toLowerCase(Locale.ROOT));
    ArrayNode security = node.putArray("security");
    if (access.role().isPresent()) {
      security.addObject().putArray(TOKEN);
      security.addObject(); // Some nodes ask for none.
    }
    ArrayNode parameters = node.putArray("parameters");
    Matcher names = PLACEHOLDER.matcher(operation.path());
    while (names.find()) {
      parameters.add(parameter("path", names.group(1)).put("required", true));
    }
    operation.query().forEach(name -> parameters.add(parameter("query", name)));
    operation.headers().forEach(name -> parameters.add(parameter("header", name)));
    if (!operation.body().isEmpty()) {
      ObjectNode body = node.putObject("requestBody");
      body.put("required", !operation.body().equals("Empty"));
      content(body, "application/json", ApiTable.type(operation.body()));
    }
    ObjectNode responses = node.putObject("responses");
    operation.answers().forEach(answer -> answer(responses, operation, answer));
    if (operation.method().equals("GET") && responses.path("200").at(JSON_CONTENT).isObject()) {
      responses.putObject("304").put("description", "Not modified: the ETag matches If-None-Match");
    }
    if (operation.path().startsWith("/v1/")) {
      ObjectNode refusal =
          responses
              .putObject("429")
              .put(
                  "description",
                  "The node is overloaded or a limit was exceeded; the request was not executed");
      refusal
          .putObject("headers")
          .putObject("Retry-After")
          .put("description", "Seconds to wait before retrying")
          .putObject("schema")
          .put("type", "integer");
      content(refusal, "application/problem+json", Schemas.named("Problem"));
    }
    ObjectNode problem =
        responses
            .putObject("default")
            .put("description", "An error, as problem details (RFC 9457)");
    content(problem, "application/problem+json", Schemas.named("Problem"));
  }

  private static void answer(ObjectNode responses, Operation operation, String answer) {
    String[] parts = answer.split(":");
    ObjectNode response = responses.withObjectProperty(parts[0]);
    response.put("description", description(parts[0]));
    if (operation.headers().contains(Answers.CONTEXT_HEADER)) {
      ObjectNode headers = response.withObjectProperty("headers");
      SEEN.forEach(name -> headers.putObject(name).set("schema", Schemas.text()));
    }
    if (parts.length > 1) {
      boolean isJson = !parts[1].contains("/");
      content(
          response,
          isJson ? "application/json" : parts[1],
          isJson ? ApiTable.type(parts[1]) : Schemas.text());
    }
  }

  private static String description(String status) {
    return switch (status) {
      case "101" -> "Switched to the WebSocket protocol";
      case "201" -> "Created";
      case "202" ->
          "Accepted: the operation has started, or the write is committed locally but"
              + " has not reached the requested consistency level";
      case "204" -> "Success, without a response body";
      case "301" -> "Moved permanently to the URL in the Location header";
      default -> "Success";
    };
  }

  private static void content(ObjectNode of, String mediaType, ObjectNode schema) {
    of.withObjectProperty("content").putObject(mediaType).set("schema", schema);
  }

  private static ObjectNode parameter(String in, String name) {
    Parameter parameter = ApiTable.parameter(name);
    ObjectNode node = Json.object().put("name", name.replaceAll(":.*", "")).put("in", in);
    node.put("description", parameter.description());
    return node.set("schema", ApiTable.type(parameter.type()));
  }
}
