package dev.converge.node.access;

import static dev.converge.node.security.SecuredCluster.LIMIT;
import static dev.converge.node.security.SecuredCluster.OPERATOR;
import static dev.converge.node.security.SecuredCluster.SECRET;
import static dev.converge.node.security.SecuredCluster.json;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import dev.converge.edge.client.EdgeClient;
import dev.converge.edge.protocol.Frame;
import dev.converge.edge.protocol.Verdict;
import dev.converge.edge.protocol.WriteName;
import dev.converge.edge.protocol.internal.FrameCodec;
import dev.converge.edge.protocol.internal.Limits;
import dev.converge.edge.protocol.internal.WriteItem;
import dev.converge.node.config.TlsConfig;
import dev.converge.node.json.Json;
import dev.converge.node.security.NodeTls;
import dev.converge.node.security.SecuredCluster;
import dev.converge.node.sync.SyncSocketClient;
import dev.converge.node.testing.Requests;
import java.io.InputStream;
import java.net.http.HttpClient;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Date;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tokens, certificates, devices and an identity provider's users in one cluster. */
@Tag("integration")
class CallersTest {
  private static final int NODE = 0;
  private static final int OTHER = 1;

  private static final String INCREMENT = "{'command':'increment'}";
  private static final String KEY = "Idempotency-Key";
  private static final String RUN = "Converge-Run";

  @TempDir static Path folder;
  private static SecuredCluster cluster;

  @BeforeAll
  static void start() throws Exception {
    cluster =
        new SecuredCluster(
            folder,
            "converge.security.jwt { device-lifetime = 365d, unrestricted = [operate] }",
            "converge.security.jwt.unrestricted = [operate]");
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  private static String user(String sub) throws Exception {
    return cluster.issuer.sign(scoped().subject(sub).build());
  }

  private static JWTClaimsSet.Builder scoped() {
    return cluster.issuer.claims().claim("converge_types", "*").claim("converge_keys", "*");
  }

  private static HttpResponse<String> enrol(String token, String body) throws Exception {
    return cluster.ask(NODE, token, "/v1/devices", body);
  }

  @Test
  void aUserDoesNotShareTheNameOfATokenCertificateOrDevice() throws Exception {
    for (String sub : List.of("shop", "program", "device:van", "jwt:shop")) {
      assertThat(json(cluster.ask(NODE, user(sub), "/v1/session", "")).path("name").asText())
          .isEqualTo("jwt:" + sub);
    }
    assertThat(json(cluster.ask(NODE, user("ann"), "/v1/session", "")).path("name").asText())
        .isEqualTo("ann");
  }

  @Test
  void aUserNamedLikeAFleetKeyDoesNotEnrol() throws Exception {
    assertThat(enrol(user("fleet"), "{'device':'a'}").statusCode()).isEqualTo(403);
    assertThat(enrol(user("revoked"), "{'device':'a'}").statusCode()).isEqualTo(403);
    assertThat(enrol(user("jwt:factory"), "{'device':'a'}").statusCode()).isEqualTo(403);
    assertThat(enrol(user("factory"), "{'device':'a'}").statusCode()).isEqualTo(201);
  }

  @Test
  void aDeviceThatIsEnrolledUnderTheReadersNameSyncsBesideThem() throws Exception {
    HttpResponse<String> enrolled = enrol(SECRET + "fleet", "{'device':'sse-reader'}");
    assertThat(enrolled.statusCode()).isEqualTo(201);
    String token = json(enrolled).path("token").asText();
    byte[] message = FrameCodec.write(List.of(SyncSocketClient.hello("sse-reader")));
    String hello = new String(message, UTF_8);
    assertThat(cluster.ask(NODE, token, "/v1/sync", hello).body()).contains("welcome");
    assertThat(cluster.ask(NODE, OPERATOR, "/v1/sync", hello).body())
        .contains("authenticate with its own token");
    HttpResponse<InputStream> events =
        Requests.client(cluster.trust)
            .send(
                cluster.request(NODE, OPERATOR, "/v1/sync?type=counter", ""),
                BodyHandlers.ofInputStream());
    events.body().close();
    assertThat(events.statusCode()).isEqualTo(200);
  }

  @Test
  void withoutALifetimeADeviceExpiresWithTheJwt() throws Exception {
    String operator = cluster.issuer.token("boss", "operate");
    JsonNode enrolled = json(cluster.ask(OTHER, operator, "/v1/devices", "{'device':'short'}"));
    assertThat(Instant.parse(enrolled.path("until").asText()))
        .isEqualTo(
            SignedJWT.parse(operator)
                .getJWTClaimsSet()
                .getExpirationTime()
                .toInstant()
                .plusSeconds(60)); // clock tolerance
  }

  @Test
  void aDeviceOutlivesTheJwtThatEnrolledIt() throws Exception {
    String operator = cluster.issuer.token("boss", "operate");
    JsonNode enrolled = json(enrol(operator, "{'device':'long'}"));
    Instant inAYear = Instant.now().plus(Duration.ofDays(365));
    assertThat(Instant.parse(enrolled.path("until").asText()))
        .isBetween(inAYear.minusSeconds(600), inAYear);
    assertThat(json(cluster.ask(NODE, OPERATOR, "/v1/devices/long", "")).path("until"))
        .isEqualTo(enrolled.path("until"));

    String fleet = SECRET + "fleet";
    assertThat(json(enrol(fleet, "{'device':'b'}")).path("until").asText())
        .isEqualTo("2100-01-01T00:00:00Z");
    assertThat(json(enrol(fleet, "{'device':'c','until':'2090-05-31'}")).path("until").asText())
        .isEqualTo("2090-06-01T00:00:00Z");
    assertThat(enrol(fleet, "{'device':'d','until':'2101-01-01'}").statusCode()).isEqualTo(403);
    assertThat(enrol(fleet, "{'device':'d','until':'2001-01-01'}").statusCode()).isEqualTo(400);
    assertThat(json(enrol(OPERATOR, "{'device':'d'}")).has("until")).isFalse();
  }

  @Test
  @Timeout(60)
  void aStreamEndsWhenItsJwtExpires() throws Exception {
    Instant end = Instant.now().plusSeconds(6).truncatedTo(ChronoUnit.SECONDS);
    Date expiry = Date.from(end.minusSeconds(60)); // clock tolerance
    String token = cluster.issuer.sign(scoped().expirationTime(expiry).build());
    HttpResponse<Void> events =
        Requests.client(cluster.trust)
            .send(
                cluster.request(NODE, token, "/v1/sync?type=counter", ""),
                BodyHandlers.discarding());
    assertThat(events.statusCode()).isEqualTo(200);
    assertThat(Instant.now()).isAfterOrEqualTo(end);
  }

  @Test
  void expiredTokensGet401AndDoNotCountAsGuesses() throws Exception {
    String expired = cluster.expired();
    for (int i = 0; i < 15; i++) {
      assertThat(cluster.ask(OTHER, expired, "/v1/status", "").statusCode()).isEqualTo(401);
      assertThat(cluster.ask(OTHER, SECRET + "ended", "/v1/status", "").statusCode())
          .isEqualTo(401);
    }
    String valid = user("ann");
    String forged =
        expired.substring(0, expired.lastIndexOf('.')) + valid.substring(valid.lastIndexOf('.'));
    assertThat(cluster.ask(OTHER, forged, "/v1/status", "").statusCode()).isEqualTo(401);
    await()
        .atMost(LIMIT)
        .until(() -> cluster.ask(OTHER, forged, "/v1/status", "").statusCode() == 429);
    assertThat(cluster.ask(OTHER, expired, "/v1/status", "").statusCode()).isEqualTo(401);
  }

  @ParameterizedTest
  @ValueSource(strings = {"websocket", "http", "mqtt"})
  void aDeviceRenewsAnExpiredJwtWithOneOfTwoHundredGroups(String transport) throws Exception {
    AtomicReference<String> token = new AtomicReference<>(cluster.expired());
    try (EdgeClient device =
        EdgeClient.open(
            cluster.device(transport, transport).credential(() -> requireNonNull(token.get())))) {
      device.entity("counter", transport).write(Json.object().put("command", "increment"));
      await()
          .atMost(LIMIT)
          .untilAsserted(() -> assertThat(device.sync().get().error()).contains("has expired"));

      List<String> groups = Stream.generate(() -> UUID.randomUUID() + "").limit(200).toList();
      token.set(cluster.issuer.sign(scoped().claim("groups", groups).build()));
      assertThat(token.get()).hasSizeGreaterThan(10_000);
      await().atMost(LIMIT).untilAsserted(() -> assertThat(device.sync().get().error()).isNull());
      awaitValue(NODE, transport, 1);
      assertThat(
              json(cluster.ask(NODE, OPERATOR, "/v1/devices/" + transport, ""))
                  .path("transport")
                  .asText())
          .isEqualTo(transport);
    }
  }

  private static void awaitValue(int node, String counter, int value) {
    await()
        .atMost(LIMIT)
        .untilAsserted(() ->
            assertThat(value(cluster.ask(node, OPERATOR, "/v1/entities/counter/" + counter, "")))
                .isEqualTo(value));
  }

  private static int value(HttpResponse<String> response) {
    return json(response).at("/state/value").asInt(-1);
  }

  private static int increment(int node, String token, String counter) throws Exception {
    return value(
        cluster.ask(node, token, "/v1/entities/counter/" + counter, INCREMENT, KEY, "k.1"));
  }

  @Test
  void anEntitysKeyBelongsToItsCallerAtEachNodeAndWithARenewedToken() throws Exception {
    assertThat(increment(NODE, user("shop"), "own")).isEqualTo(1);
    assertThat(increment(NODE, SECRET + "shop", "own")).isEqualTo(2);
    assertThat(increment(NODE, user("shop"), "own")).isEqualTo(2);
    awaitValue(OTHER, "own", 2);
    assertThat(increment(OTHER, user("shop"), "own")).isEqualTo(2);
    String path = "/v1/entities/counter/own";
    String other = "{'command':'increment','by':5}";
    assertThat(cluster.ask(NODE, user("shop"), path, other, KEY, "k.1").statusCode())
        .isEqualTo(422);
    assertThat(cluster.ask(NODE, user("shop"), path, other, KEY, "k".repeat(233)).statusCode())
        .isEqualTo(400);
  }

  @Test
  void theKeysOfABatchBelongToItsCaller() throws Exception {
    String batch = "{'commands':[{'id':'batch','key':'k','body':" + INCREMENT + "}]}";
    for (String sub : List.of("ann", "bob", "ann")) {
      assertThat(cluster.ask(NODE, user(sub), "/v1/entities/counter", batch).statusCode())
          .isEqualTo(200);
    }
    assertThat(value(cluster.ask(NODE, OPERATOR, "/v1/entities/counter/batch", ""))).isEqualTo(2);
  }

  @Test
  void theStoresKeysBelongToTheirCaller() throws Exception {
    String op = "{'type':'gcounter','op':'increment'}";
    HttpResponse<String> unbound = cluster.ask(OTHER, OPERATOR, "/v1/data/orders", op, KEY, "k");
    assertThat(unbound.statusCode()).isEqualTo(428);
    String[] headers = {KEY, "order-1", RUN, unbound.headers().firstValue(RUN).orElseThrow()};
    assertThat(cluster.ask(NODE, OPERATOR, "/v1/data/orders", op, headers).statusCode())
        .isEqualTo(412);
    for (String token : List.of(SECRET + "shop", user("shop"), SECRET + "shop", user("shop"))) {
      assertThat(cluster.ask(OTHER, token, "/v1/data/orders", op, headers).statusCode())
          .isEqualTo(200);
    }
    assertThat(json(cluster.ask(OTHER, OPERATOR, "/v1/data/orders", "")).path("value").asInt())
        .isEqualTo(2);
  }

  @Test
  void onlyItsWriterLearnsOfAWriteOutsideTheScopes() throws Exception {
    Verdict applied = write("ann", "counter", 0);
    assertThat(applied.place()).isNotNull();
    assertThat(write("ann", "counter:north/", 1)).isEqualTo(applied);
    assertThat(write("bob", "counter:north/", 1).place()).isNull();
  }

  private static Verdict write(String sub, String scope, long tried) throws Exception {
    String token =
        cluster.issuer.sign(
            cluster.issuer.claims().subject(sub).claim("converge_types", scope).build());
    WriteItem item =
        new WriteItem(
            new WriteName("run", 1),
            "counter",
            "south/1",
            Json.object().put("command", "increment"),
            "",
            List.of(),
            0,
            WriteItem.Corrected.STEADY,
            1,
            tried,
            "");
    Frame batch = new Frame.Write(1, System.currentTimeMillis() + 60_000, List.of(item));
    byte[] message = FrameCodec.write(List.of(SyncSocketClient.hello("phone"), batch));
    String response = cluster.ask(NODE, token, "/v1/sync", new String(message, UTF_8)).body();
    return FrameCodec.read(response.getBytes(UTF_8), Limits.DEFAULT).stream()
        .filter(Frame.Verdicts.class::isInstance)
        .map(frame -> ((Frame.Verdicts) frame).items().get(0))
        .findFirst()
        .orElseThrow(() -> new AssertionError(response));
  }

  private static HttpResponse<String> askWithCertificate(String name, String path)
      throws Exception {
    TlsConfig files =
        new TlsConfig(
            folder.resolve(name + ".crt"),
            folder.resolve(name + ".key"),
            cluster.authority,
            Duration.ofMinutes(1),
            Set.of());
    HttpClient client = Requests.client(NodeTls.of(files).clientContext());
    return client.send(cluster.request(NODE, "", path, ""), BodyHandlers.ofString());
  }

  @Test
  void aCertificateDoesNotGetTheRightsOfATokenOfItsName() throws Exception {
    assertThat(askWithCertificate("program", "/v1/status").statusCode()).isEqualTo(200);
    assertThat(askWithCertificate("ops", "/v1/status").statusCode()).isEqualTo(401);
  }

  @Test
  void theRelaySaysThatItNeedsAToken() throws Exception {
    HttpResponse<String> refused = askWithCertificate("program", "/v1/nodes/node-1/status");
    assertThat(refused.statusCode()).isEqualTo(401);
    assertThat(refused.body()).contains("certificate cannot be relayed; send a token");
  }
}
