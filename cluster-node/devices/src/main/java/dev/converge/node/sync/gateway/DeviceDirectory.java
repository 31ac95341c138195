package dev.converge.node.sync.gateway;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.edge.protocol.internal.Compression;
import dev.converge.edge.protocol.internal.FrameCodec;
import dev.converge.edge.protocol.internal.Limits;
import dev.converge.node.json.Json;
import dev.converge.node.sync.registry.DeviceRegistry;
import dev.converge.node.sync.session.SessionStatistics;
import dev.converge.replica.PeerQuestions;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.BinaryOperator;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/**
 * Lists the devices of the entire cluster for operators, by joining the registry with the sessions
 * of all nodes that respond. Nodes are queried on demand, so tracking who is online costs no
 * writes. Thread-safe.
 */
public final class DeviceDirectory {
  /** The most devices of a page. */
  public static final int MAX_PAGE = 500;

  private static final String TOPIC = "devices";
  private static final Duration LIMIT = Duration.ofSeconds(3);

  private static final Comparator<ObjectNode> LATEST =
      Comparator.<ObjectNode, Boolean>comparing(one -> one.path("online").asBoolean())
          .thenComparing(one -> Instant.parse(one.path("lastSeen").asText()));

  private final String self;
  private final Sessions sessions;
  private final DeviceRegistry registry;
  private final PeerQuestions peers;
  private final PeerQuestions regions;
  private final LongSupplier clock;

  /**
   * Creates the directory of a gateway.
   *
   * @param peers the other nodes, or the other workers of the region
   * @param regions the other regions, each of which responds for all its workers
   * @param cluster the name under which this gateway responds to those regions
   */
  public DeviceDirectory(
      String self,
      Sessions sessions,
      DeviceRegistry registry,
      PeerQuestions peers,
      PeerQuestions regions,
      String cluster,
      LongSupplier clock,
      Executor executor) {
    this.self = self;
    this.sessions = sessions;
    this.registry = registry;
    this.peers = peers;
    this.regions = regions;
    this.clock = clock;
    peers.answer(
        TOPIC,
        query ->
            CompletableFuture.supplyAsync(
                () -> Compression.pack(FrameCodec.bytes(local(FrameCodec.json(query)))), executor));
    regions.answer(
        TOPIC,
        query ->
            CompletableFuture.supplyAsync(() -> FrameCodec.json(query), executor)
                .thenCompose(parsed -> ofRegion(cluster, parsed))
                .thenApply(report -> Compression.pack(FrameCodec.bytes(report))));
  }

  /** Returns the sessions of all workers in the format of one node's. */
  private CompletionStage<JsonNode> ofRegion(String name, JsonNode query) {
    CompletionStage<List<JsonNode>> others = collect(peers, query, LIMIT.dividedBy(2));
    JsonNode own = local(query);
    return others.thenApply(responses -> {
      List<JsonNode> reports = new ArrayList<>(responses);
      reports.add(own);
      ObjectNode report = Json.object().put("node", name).put("online", online(reports));
      latest(reports).values().stream()
          .limit(Math.min(query.path("limit").asInt(), MAX_PAGE + 1))
          .forEach(report.putArray("devices")::add);
      return report;
    });
  }

  /** Returns the reports of the peers that respond in time. */
  private static CompletionStage<List<JsonNode>> collect(
      PeerQuestions whom, JsonNode query, Duration limit) {
    List<CompletableFuture<Optional<JsonNode>>> reports = new ArrayList<>();
    for (String peer : whom.peers()) {
      reports.add(
          whom.ask(peer, TOPIC, FrameCodec.bytes(query), limit)
              .thenApply(response ->
                  Optional.of(
                      FrameCodec.json(Compression.unpack(response, Limits.DEFAULT.message()))))
              .exceptionally(_ -> Optional.empty())
              .toCompletableFuture());
    }
    return CompletableFuture.allOf(reports.toArray(CompletableFuture[]::new))
        .thenApply(_ -> reports.stream().flatMap(one -> one.join().stream()).toList());
  }

  /** Lists devices by name, as {@code GET /v1/devices} shows them. */
  public CompletionStage<ObjectNode> list(
      String prefix, String after, boolean onlineOnly, int limit) {
    return list(prefix, after, onlineOnly, limit, Optional.empty());
  }

  /**
   * Lists devices; if a user is given, only those whose latest session at a node was that user's.
   */
  public CompletionStage<ObjectNode> list(
      String prefix, String after, boolean onlineOnly, int limit, Optional<String> user) {
    ObjectNode query =
        Json.object()
            .put("prefix", prefix)
            .put("after", after)
            .put("online", onlineOnly)
            .put("limit", limit + 1);
    user.ifPresent(name -> query.put("user", name));
    JsonNode own = local(query);
    int names = onlineOnly || user.isPresent() ? 0 : limit + 1;
    return collect(peers, query, LIMIT)
        .thenCombine(
            collect(regions, query, LIMIT),
            (near, far) -> Stream.of(List.of(own), near, far).flatMap(List::stream).toList())
        .thenCompose(reports ->
            registry
                .names(prefix, after, names)
                .thenCompose(registered -> page(reports, registered, limit)));
  }

  private JsonNode local(JsonNode query) {
    long now = clock.getAsLong();
    String prefix = query.path("prefix").asText();
    String after = query.path("after").asText();
    Collection<SessionStatistics> all = sessions.devices(now);
    ObjectNode report =
        Json.object()
            .put("node", self)
            .put("online", all.stream().filter(one -> one.isOnline(now)).count());
    all.stream()
        .filter(one -> one.device().startsWith(prefix) && one.device().compareTo(after) > 0)
        .filter(one -> !query.path("online").asBoolean() || one.isOnline(now))
        .filter(one -> !query.has("user") || one.user().equals(query.path("user").asText()))
        .sorted(Comparator.comparing(SessionStatistics::device))
        .limit(Math.min(query.path("limit").asInt(), MAX_PAGE + 1))
        .map(one -> one.json(self, now))
        .forEach(report.putArray("devices")::add);
    return report;
  }

  private static long online(List<JsonNode> reports) {
    return reports.stream().mapToLong(report -> report.path("online").asLong()).sum();
  }

  /** Returns the latest session of each device, by name. */
  private static Map<String, ObjectNode> latest(List<JsonNode> reports) {
    Map<String, ObjectNode> devices = new TreeMap<>();
    for (JsonNode report : reports) {
      for (JsonNode one : report.path("devices")) {
        devices.merge(one.path("device").asText(), (ObjectNode) one, BinaryOperator.maxBy(LATEST));
      }
    }
    return devices;
  }

  private CompletionStage<ObjectNode> page(
      List<JsonNode> reports, List<String> registered, int limit) {
    Map<String, ObjectNode> devices = latest(reports);
    registered.forEach(
        name -> devices.putIfAbsent(name, Json.object().put("device", name).put("online", false)));
    List<ObjectNode> shown = devices.values().stream().limit(limit).toList();
    ObjectNode page = Json.object();
    page.putArray("devices").addAll(shown);
    page.put("online", online(reports));
    reports.stream()
        .map(report -> report.path("node").asText())
        .sorted()
        .forEach(page.putArray("nodes")::add);
    page.set("next", devices.size() > limit ? shown.get(limit - 1).get("device") : page.nullNode());
    return CompletableFuture.allOf(
            shown.stream().map(this::addEntry).toArray(CompletableFuture[]::new))
        .thenApply(_ -> page);
  }

  private CompletableFuture<Void> addEntry(ObjectNode device) {
    return registry
        .find(device.path("device").asText())
        .thenAccept(entry -> {
          device.put("enrolled", entry.hasEnrolled()).put("revoked", entry.revoked());
          if (entry.hasEnrolled()) {
            device.put("enrolledBy", entry.by());
            if (entry.until() != 0) {
              device.put("until", Instant.ofEpochMilli(entry.until()).toString());
            }
            entry.types().forEach(device.putArray("scopes")::add);
            entry.writes().forEach(device.putArray("writes")::add);
          }
        });
  }
}
