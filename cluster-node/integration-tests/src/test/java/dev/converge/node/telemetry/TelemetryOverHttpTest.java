package dev.converge.node.telemetry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.edge.client.EdgeConfig;
import dev.converge.edge.client.core.Settings;
import dev.converge.edge.client.telemetry.EdgeTelemetry;
import dev.converge.edge.client.telemetry.TelemetryOptions;
import dev.converge.entity.internal.builtin.DocumentPolicy;
import dev.converge.entity.internal.builtin.DocumentType;
import dev.converge.node.ConvergeNode;
import dev.converge.node.config.AccessConfig;
import dev.converge.node.config.NodeConfig;
import dev.converge.node.config.NodeConfig.Peer;
import dev.converge.node.config.TelemetryConfig;
import dev.converge.node.json.Json;
import dev.converge.node.security.access.Principal;
import dev.converge.node.security.access.Role;
import dev.converge.node.security.access.Scopes;
import dev.converge.node.security.access.Token;
import dev.converge.node.testing.Loopback;
import dev.converge.node.testing.Requests;
import dev.converge.telemetry.Reading;
import dev.converge.telemetry.ReadingSchemas;
import dev.converge.telemetry.TelemetryType;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Real devices and queries against one node. */
@Tag("integration")
class TelemetryOverHttpTest {
  private static final Duration LIMIT = Duration.ofMinutes(2);
  private static final String ALL = "token-of-the-operator";
  private static final String NORTH = "token-of-the-north";
  private static final String ENTITIES = "entities/" + TelemetryType.NAME + "/";
  private static final ReadingSchemas SCHEMAS =
      ReadingSchemas.NONE
          .type("climate", 2, "celsius")
          .migration("climate", 1, fields -> fields.set("celsius", fields.remove("temp")))
          .type("alarm", 1)
          .trackingIds("alarm");

  @TempDir static Path folder;
  private static ConvergeNode node;
  private static Peer self;
  private static String url;

  @BeforeAll
  static void start() throws Exception {
    Scopes north = new Scopes(List.of(), List.of(TelemetryType.NAME + ":north-"));
    Path tokens =
        Files.write(
            folder.resolve("tokens.conf"),
            List.of(
                Token.of(new Principal("all", Role.OPERATE, Scopes.ALL, Optional.empty()), ALL)
                    .line(),
                Token.of(new Principal("north", Role.WRITE, north, Optional.empty()), NORTH)
                    .line()));
    self = Loopback.peer("a");
    url = "http://" + self.http();
    NodeConfig config =
        Loopback.config(self, folder.resolve("node"))
            .access(new AccessConfig(Optional.of(tokens), AccessConfig.WithoutToken.NONE))
            .edge(
                dev.converge.node.config.EdgeConfig.DEFAULT.withTelemetry(
                    new TelemetryConfig(Duration.ZERO, Optional.empty(), Duration.ZERO)))
            .build();
    DocumentType usersOwn =
        new DocumentType(
            "telemetry",
            new DocumentPolicy(
                DocumentPolicy.Resolver.FIELD_MERGE,
                DocumentPolicy.OnDeleteUpdate.UPDATE_WINS,
                DocumentPolicy.OnCreateCreate.MERGE));
    node = ConvergeNode.builder(config).serve(new TelemetryType(SCHEMAS)).serve(usersOwn).start();
  }

  @AfterAll
  static void stop() {
    node.close();
  }

  private static HttpResponse<String> ask(String token, String path, String body) throws Exception {
    String method = body.isEmpty() ? "GET" : "POST";
    return Requests.text(
        self.http(), method, "/v1/" + path, body, "authorization", "Bearer " + token);
  }

  private static Stream<JsonNode> query(String query) throws Exception {
    HttpResponse<String> answer = ask(ALL, "telemetry/" + query, "");
    assertThat(answer.statusCode()).isEqualTo(200);
    return answer.body().lines().map(line -> Json.read(line.getBytes(StandardCharsets.UTF_8)));
  }

  private static EdgeConfig device(String name) {
    return EdgeConfig.in(folder.resolve(name).toFile())
        .device(name)
        .gateway(url)
        .credential(NORTH)
        .settings(new Settings(50, 200, 0, 30_000, 10, 25_000, 30_000, 100, 1 << 18, 5, 3_600_000));
  }

  @Test
  void readingsOfAnOldDeviceWithAWrongClockComeMigratedAndCorrected() throws Exception {
    Instant before = Instant.now().minus(LIMIT);
    try (EdgeTelemetry sensor =
        EdgeTelemetry.open(
            device("north-1"),
            TelemetryOptions.DEFAULT.clocks(() -> 0, TelemetryOptions.DEFAULT.steadyMillis()))) {
      sensor.append("climate", Map.of("temp", -20.0, "note", "=1,\"x\"\n"));
      sensor.append("door", Map.of("angle", Double.NaN));
      assertThatThrownBy(() -> sensor.append("door", Map.of("text", "x".repeat(9_000))))
          .hasMessageContaining("8192 bytes");
      assertThatThrownBy(() -> sensor.append("door", Map.of(), new UUID(1, 1)))
          .hasMessageContaining("trackingIds");
      assertThat(sensor.flush()).succeedsWithin(LIMIT);
    }
    assertThat(query("north-1?to=" + before)).isEmpty();
    assertThat(query("north-1?type=door")).singleElement().asString().contains("\"angle\":\"NaN\"");
    assertThat(query("north-1?limit=1&from=" + before))
        .singleElement()
        .asString()
        .contains("\"schemaVersion\":2", "\"celsius\":-20", "\"unknownFields\":1");
    assertThat(ask(NORTH, "telemetry/north-1?format=csv&fields=celsius,note", "").body())
        .startsWith("eventId,sequence,timestamp,clock,received,type,schemaVersion,celsius,note\r\n")
        .contains(",climate,2,-20,\"'=1,\"\"x\"\"\n\"\r\n")
        .endsWith(",door,1,,\r\n");
    assertThat(ask(NORTH, "telemetry/north-1?format=csv&bom=true", "").body())
        .startsWith("\uFEFFeventId,");
    try (EdgeTelemetry upgraded =
        EdgeTelemetry.open(device("north-1"), TelemetryOptions.DEFAULT.schemas(SCHEMAS))) {
      assertThat(upgraded.since(0, 1))
          .containsExactly(upgraded.latest("climate").orElseThrow())
          .allMatch(one -> one.fields().has("celsius"));
    }
  }

  @Test
  void anIdCountsOnceAndItsRemovalInTheClusterReachesTheDevice() throws Exception {
    try (EdgeTelemetry sensor =
        EdgeTelemetry.open(device("north-2"), TelemetryOptions.DEFAULT.schemas(SCHEMAS))) {
      UUID id = sensor.append("alarm", Map.of()).eventId();
      sensor.append("alarm", Map.of(), id);
      UUID other = sensor.append("alarm", Map.of()).eventId();
      assertThat(sensor.flush()).succeedsWithin(LIMIT);
      assertThat(query("north-2")).hasSize(2);
      ask(ALL, ENTITIES + "north-2", "{'command':'remove','eventId':'" + id + "'}");
      await().atMost(LIMIT).until(() -> sensor.activeIds().equals(Set.of(other)));
    }
  }

  @Test
  void aDeviceRestoredFromABackupRepeatsNumbersButNoReading() throws Exception {
    Path log = folder.resolve("north-3/telemetry");
    byte[] backup;
    try (EdgeTelemetry sensor = EdgeTelemetry.open(device("north-3"), TelemetryOptions.DEFAULT)) {
      sensor.append("a", Map.of());
      backup = Files.readAllBytes(log.resolve("open.log"));
      sensor.append("b", Map.of());
      assertThat(sensor.flush()).succeedsWithin(LIMIT);
    }
    Files.move(folder.resolve("north-3"), folder.resolve("lost"));
    Files.write(Files.createDirectories(log).resolve("open.log"), backup);
    try (EdgeTelemetry sensor = EdgeTelemetry.open(device("north-3"), TelemetryOptions.DEFAULT)) {
      sensor.append("c", Map.of());
      assertThat(sensor.flush()).succeedsWithin(LIMIT);
    }
    assertThat(query("north-3").map(Reading::of).map(one -> one.type() + one.sequence()))
        .containsExactly("a1", "b2", "c2");
  }

  @Test
  void aSegmentThatAnEarlierRunHasQueuedIsNotQueuedAgain() throws Exception {
    try (EdgeTelemetry sensor = EdgeTelemetry.open(device("north-5"), TelemetryOptions.DEFAULT)) {
      sensor.append("t", Map.of());
      assertThat(sensor.flush()).succeedsWithin(LIMIT);
    }
    Files.delete(folder.resolve("north-5/telemetry/delivered"));
    try (EdgeTelemetry sensor = EdgeTelemetry.open(device("north-5"), TelemetryOptions.DEFAULT)) {
      assertThat(sensor.flush()).succeedsWithin(LIMIT);
      assertThat(sensor.client().queue().all()).hasSize(1);
    }
  }

  @Test
  void scopesHoldForReadersAndDevicesAndReadingsWaitForABetterToken() throws Exception {
    assertThat(ask(NORTH, "telemetry/south-1", "").statusCode()).isEqualTo(403);
    try (EdgeTelemetry sensor = EdgeTelemetry.open(device("south-1"), TelemetryOptions.DEFAULT)) {
      sensor.append("t", Map.of());
      CompletableFuture<Void> flushed = sensor.flush();
      await()
          .atMost(LIMIT)
          .untilAsserted(() ->
              assertThat(sensor.status().problem()).contains("the token's scopes do not include"));
      assertThat(flushed).isNotDone();
      assertThat(sensor.status().pending()).isOne();
    }
    try (EdgeTelemetry sensor =
        EdgeTelemetry.open(device("south-1").credential(ALL), TelemetryOptions.DEFAULT)) {
      assertThat(sensor.flush()).succeedsWithin(LIMIT);
    }
    assertThat(query("south-1")).hasSize(1);
  }

  @Test
  void erasureReachesTheColdFilesAndTheDeviceSaysWhyItIsRefused() throws Exception {
    ask(ALL, ENTITIES + "north-4", Segments.range(1, 3).command().toString());
    Path cold = folder.resolve("node/telemetry/north-4");
    await().atMost(LIMIT).until(() -> Files.exists(cold));
    ask(ALL, ENTITIES + "north-4/erase", "{'reason':'asked for'}");
    assertThat(ask(ALL, "telemetry/north-4", "").statusCode()).isEqualTo(410);
    await().atMost(LIMIT).until(() -> Files.notExists(cold));
    for (int start = 1; start <= 2; start++) {
      try (EdgeTelemetry sensor =
          EdgeTelemetry.open(
              device("north-4"), TelemetryOptions.DEFAULT.segmentAge(Duration.ofMillis(20)))) {
        sensor.append("t", Map.of());
        await()
            .atMost(LIMIT)
            .untilAsserted(() -> assertThat(sensor.status().problem()).contains("erased"));
        await()
            .atMost(LIMIT)
            .until(() ->
                sensor.client().entity(TelemetryType.NAME, "north-4").view().value().isNull());
        assertThat(sensor.status().pending()).isEqualTo(start);
      }
    }
  }

  @Test
  void badRequestsAreRefusedAndAUsersTypeCalledTelemetryIsUntouched() throws Exception {
    for (String bad :
        List.of(
            "a.b",
            "d?from=noon",
            "d?from=2&to=1",
            "d?limit=0",
            "d?format=xml",
            "d?fields=a",
            "d?format=csv&fields=a,a",
            "d?form=1")) {
      assertThat(ask(ALL, "telemetry/" + bad, "").statusCode()).as(bad).isEqualTo(400);
    }
    assertThat(
            ask(ALL, ENTITIES + "d", Segments.range(1, 1).command().put("sha256", "00").toString())
                .body())
        .contains("not the hash");
    assertThat(ask(ALL, ENTITIES + "a.b", Segments.range(1, 1).command().toString()).body())
        .contains("1 to 40 characters");
    assertThat(ask(ALL, "entities/telemetry/d", "{'command':'patch','fields':{'a':1}}").body())
        .contains("\"a\":1");
    assertThat(query("d?from=1970-01-01")).isEmpty();
  }

  @Test
  void aKilledSensorLosesAndDoublesNothing() throws Exception {
    recordThroughKills("north-short", 600, 2, "-Xmx16m -XX:TieredStopAtLevel=1");
  }

  @Test
  @Tag("full")
  @Timeout(value = 20, unit = TimeUnit.MINUTES)
  void tenMinutesOfTwoHundredReadingsASecondSurviveTwentyKills() throws Exception {
    long peakKiB = recordThroughKills("north-long", 120_000, 20, SensorRuns.SMALL);
    assertThat(peakKiB).isLessThanOrEqualTo(64 << 10);
  }

  private static long recordThroughKills(String device, int total, int kills, String flags)
      throws Exception {
    long start = System.currentTimeMillis();
    SensorRuns sensor =
        new SensorRuns(
            folder,
            flags,
            List.of(folder.resolve(device).toString(), device, url, NORTH, "" + start, "" + total));
    Set<String> acknowledged = sensor.acknowledged;
    Random random = new Random(total);
    int share = total / (kills + 1);
    for (int kill = 1; kill <= kills; kill++) {
      int killAt = kill * share - random.nextInt(share / 2);
      sensor.runUntil(killAt);
      assertThat(acknowledged.size())
          .as("readings before kill %d", kill)
          .isGreaterThanOrEqualTo(killAt);
    }
    assertThat(sensor.runUntil(Integer.MAX_VALUE)).isZero();
    System.out.printf(
        "%s readings, %s kills, %s ms, at most %s KiB resident%n",
        total, kills, System.currentTimeMillis() - start, sensor.peakKiB());

    List<Reading> stored = query(device).map(Reading::of).toList();
    assertThat(stored.stream().mapToLong(one -> one.fields().get("n").asLong()).sorted().toArray())
        .isEqualTo(LongStream.rangeClosed(1, total).toArray());
    stored.forEach(one -> acknowledged.remove(one.eventId().toString()));
    assertThat(acknowledged).as("appended, but missing").isEmpty();
    assertThat(ask(ALL, ENTITIES + device, "").body()).contains("{\"count\":" + total + ",");
    return sensor.peakKiB();
  }
}
