package dev.converge.node.metrics;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.node.json.BadInputException;
import dev.converge.node.json.Json;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * What a worker publishes about itself. Every member of the region receives each version, so it is
 * kept small. Immutable.
 *
 * @param http its HTTP address; empty without the HTTP API
 * @param remote the address at which other regions reach it
 * @param notReady the code of the cause; empty if it is ready
 * @param keys the store's keys in its partitions
 * @param partitions the hosted partitions that have reported their status
 * @param problems why partitions are unavailable, with the details for an operator
 * @param regions the other regions, as its partitions see them
 */
public record WorkerFacts(
    String http,
    String remote,
    String notReady,
    long heapUsed,
    long heapMax,
    long keys,
    Map<Integer, Progress> partitions,
    Map<Integer, String> problems,
    Map<String, Link> regions) {
  /** The name under which the facts are published. */
  static final String NAME = "status/1";

  private static final int PROBLEM_LENGTH = 200;

  /** The replication state of a hosted partition. */
  public record Progress(String phase, long rows, String finalTime, long finalityLagMillis) {}

  /**
   * The links to another region.
   *
   * @param linked the number of partitions that reach their replica there
   * @param rowsBehind the rows that those replicas have not confirmed
   */
  public record Link(int linked, long rowsBehind) {
    Link plus(Link other) {
      return new Link(linked + other.linked, rowsBehind + other.rowsBehind);
    }
  }

  public WorkerFacts {
    partitions = Map.copyOf(partitions);
    problems = Map.copyOf(problems);
    regions = Map.copyOf(regions);
  }

  String write() {
    ObjectNode json =
        Json.object()
            .put("http", http)
            .put("remote", remote)
            .put("notReady", notReady)
            .put("heapUsed", heapUsed)
            .put("heapMax", heapMax)
            .put("keys", keys);
    ObjectNode hosted = json.putObject("partitions");
    partitions.forEach((number, it) ->
        hosted
            .putArray(number.toString())
            .add(it.phase())
            .add(it.rows())
            .add(it.finalTime())
            .add(it.finalityLagMillis()));
    // By message, because many partitions usually fail for the same reason.
    ObjectNode failing = json.putObject("problems");
    problems.forEach((number, text) -> failing.withArrayProperty(shortened(text)).add(number));
    ObjectNode others = json.putObject("regions");
    regions.forEach((name, link) ->
        others.putObject(name).put("linked", link.linked()).put("behind", link.rowsBehind()));
    return new String(Json.write(json), UTF_8);
  }

  private static String shortened(String text) {
    return text.codePointCount(0, text.length()) <= PROBLEM_LENGTH
        ? text
        : text.substring(0, text.offsetByCodePoints(0, PROBLEM_LENGTH)) + "...";
  }

  /** Returns empty for unreadable facts, so that one worker cannot hide the others. */
  static Optional<WorkerFacts> read(String text) {
    try {
      JsonNode json = Json.read(text.getBytes(UTF_8));
      return json.isObject() ? Optional.of(from(json)) : Optional.empty();
    } catch (BadInputException | NumberFormatException e) {
      return Optional.empty();
    }
  }

  private static WorkerFacts from(JsonNode json) {
    Map<Integer, Progress> partitions = new TreeMap<>();
    for (Map.Entry<String, JsonNode> entry : json.path("partitions").properties()) {
      JsonNode it = entry.getValue();
      partitions.put(
          Integer.valueOf(entry.getKey()),
          new Progress(
              it.path(0).asText(), it.path(1).asLong(), it.path(2).asText(), it.path(3).asLong()));
    }
    Map<Integer, String> problems = new TreeMap<>();
    for (Map.Entry<String, JsonNode> entry : json.path("problems").properties()) {
      entry.getValue().forEach(number -> problems.put(number.asInt(), entry.getKey()));
    }
    Map<String, Link> regions = new TreeMap<>();
    for (Map.Entry<String, JsonNode> entry : json.path("regions").properties()) {
      JsonNode it = entry.getValue();
      regions.put(entry.getKey(), new Link(it.path("linked").asInt(), it.path("behind").asLong()));
    }
    return new WorkerFacts(
        json.path("http").asText(),
        json.path("remote").asText(),
        json.path("notReady").asText(),
        json.path("heapUsed").asLong(),
        json.path("heapMax").asLong(),
        json.path("keys").asLong(),
        partitions,
        problems,
        regions);
  }
}
