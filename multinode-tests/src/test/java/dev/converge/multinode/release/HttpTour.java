package dev.converge.multinode.release;

import static dev.converge.multinode.release.Features.path;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.edge.client.EdgeClient;
import dev.converge.edge.client.EdgeConfig;
import dev.converge.edge.client.ReadLevel;
import dev.converge.multinode.suite.JsonHttp;
import dev.converge.node.cluster.internal.PeerHttp;
import dev.converge.replica.connection.Secret;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * Takes a worker's HTTP API and gateway through the region's fixture, under a partition key that
 * the other worker hosts.
 */
final class HttpTour {
  private final Workers workers;
  private final String worker;
  private final String host;
  private final String key;
  private final JsonHttp http;

  HttpTour(Workers workers, String worker, String host, String key) {
    this.workers = workers;
    this.worker = worker;
    this.host = host;
    this.key = key;
    this.http = workers.http(worker);
  }

  /** Makes the requests that need no other region. */
  void inOneRegion() throws Exception {
    // Larger than a message between workers, so that both the request and the response stream.
    String large = "x".repeat((256 << 10) + 100);
    String file = Features.attach(http, key + "large", large);
    assertThat(http.exchange("GET", file, "").body()).isEqualTo(large);
    assertThat(ok(http.get("/v1/status")).toString()).contains(host);
    assertThat(problem(http.post("/v1/replicas/retire", Map.of("replicas", List.of("unknown")))))
        .isEqualTo("/problems/not-found");
    useStore();
    signIn();
    followAnEntity();
    workers.camera(worker, key).assertResumes(http);
    useAccessRules();
    manageADevice();
    if (workers.release.hasFourthFeatures()) {
      new FourthTour(workers, worker, key).useHttp();
    }
  }

  private void useStore() {
    List<Map<String, String>> operations =
        ApiTour.storeKeys(key).stream()
            .map(
                name -> Map.of("key", "count-" + name, "type", "boundedcounter", "op", "increment"))
            .toList();
    for (int attempt = 0; attempt < 2; attempt++) {
      JsonNode results =
          ok(http.forThisRun().postOnce("/v1/data", Map.of("operations", operations), key));
      assertThat(results.findValuesAsText("value")).hasSameSizeAs(operations).containsOnly("1");
    }
    for (String name : ApiTour.storeKeys(key)) {
      String counter = "/v1/data/count-" + name;
      assertThat(
              problem(
                  http.post(counter, Map.of("type", "boundedcounter", "op", "decrement", "by", 2))))
          .isEqualTo("/problems/not-enough-rights");
      assertThat(problem(http.post(counter, Map.of("type", "gcounter", "op", "increment"))))
          .isEqualTo("/problems/conflict");
      assertThat(
              problem(
                  http.post(
                      counter, Map.of("type", "boundedcounter", "op", "take-over", "from", "eu"))))
          .isEqualTo("/problems/not-enough-rights");
    }
  }

  /** Signs in at the other worker, and out at this one. */
  private void signIn() throws Exception {
    String issued =
        new JsonHttp(workers.url(host))
            .with("Content-Type", "application/json")
            .exchange("POST", "/v1/session", "{\"token\":\"" + workers.operatorToken() + "\"}")
            .headers()
            .firstValue("Set-Cookie")
            .orElseThrow();
    String value = issued.substring(issued.indexOf('='), issued.indexOf(';'));
    String url = workers.url(worker);
    JsonHttp browser =
        new JsonHttp(url).with("Cookie", "converge-" + URI.create(url).getPort() + value);
    assertThat(ok(browser.get("/v1/session")).path("name").asText()).contains("admin");
    ok(browser.delete("/v1/session"));
    assertThat(browser.get("/v1/session").status()).isEqualTo(401);
  }

  private void followAnEntity() throws Exception {
    String counter = path("counter", key + "once");
    try (Stream<String> changes = stream(counter + "/changes")) {
      ok(http.post(counter, Map.of("command", "increment")));
      assertThat(changes.anyMatch(line -> line.contains("\"value\":6"))).isTrue();
    }
  }

  private void useAccessRules() throws Exception {
    JsonHttp user = http.with("Authorization", "Bearer " + workers.userToken());
    JsonNode jobs = ok(user.get("/v1/entities/job?index=by-due&states=true&prefix=" + key));
    assertThat(jobs.findValuesAsText("id")).containsExactly(key + "mine");
    try (Stream<String> recording = stream("/v1/recording?seconds=60&limit=1");
        EdgeClient phone = device("phone", worker, workers.userToken())) {
      phone.want("job", key);
      phone.sync().join();
      assertThat(phone.entities("job", key)).singleElement().asString().contains("mine");
      var mine = phone.document("job", key + "mine");
      mine.patch(Map.of("done", true)).verdict().join();
      assertThat(mine.read(ReadLevel.strong()).join().value().at("/fields/done").asBoolean())
          .isTrue();
      assertThat(mine.patch(Map.of("due", 9)).verdict().join().rule()).isEqualTo("not-allowed");
      assertThat(
              recording.anyMatch(
                  line -> line.contains("\"state\":") && line.contains("\"replica\":")))
          .isTrue();

      ok(
          http.post(
              path("job", key + "foreign"),
              Map.of("command", "patch", "fields", Map.of("team", key))));
      DeviceTour.await("the granted job arrives", () -> phone.entities("job", key).size() == 2);
    }
  }

  private void manageADevice() {
    // A device's name is the partition key of its enrollment.
    String name = key.replace("/", "");
    String token = ok(http.post("/v1/devices", Map.of("device", name))).path("token").asText();
    String hello =
        "[{'frame':'hello','protocol':[1,1],'device':'" + name + "','run':'r1','now':0,'want':[]}]";
    JsonHttp atHost = new JsonHttp(workers.url(host)).with("Authorization", "Bearer " + token);
    String session =
        ok(atHost.postText("/v1/sync", hello.replace('\'', '"'))).at("/0/sync").asText();
    JsonHttp relayed = http.with("Authorization", "Bearer " + token).with("X-Session-Id", session);
    assertThat(ok(relayed.postText("/v1/sync", "[]")).findValuesAsText("frame"))
        .doesNotContain("problem");
    assertThat(ok(http.get("/v1/devices?prefix=" + name)).at("/devices/0/online").asBoolean())
        .isTrue();
  }

  /** Makes the requests that involve the region {@code us}, which has joined. */
  void acrossRegions() throws Exception {
    // A region that joins quickly never announces itself.
    String remote = workers.link("us-1");
    ok(
        http.with(PeerHttp.SIGNATURE_HEADER, new Secret("the-test-cluster").sign("us " + remote))
            .post("/v1/replicas/introduce", Map.of("name", "us", "remote", remote)));
    writeEverywhere();
    backUpAForeignFile();
    meetInARoom();
  }

  private void writeEverywhere() {
    JsonHttp us = workers.http("us-1");
    for (String name : ApiTour.storeKeys(key)) {
      Map<String, String> add = Map.of("type", "orset", "op", "add", "element", "everywhere");
      ok(http.post("/v1/data/" + name + "?write=all&timeout=9s", add));
      assertThat(ok(us.get("/v1/data/" + name)).path("value").toString()).contains("everywhere");
    }
  }

  private void backUpAForeignFile() throws Exception {
    String file = Features.attach(workers.http("us-1"), key + "abroad", "{\"from\":\"us\"}");
    Members.await("the file is replicated", () -> http.get(file).status() == 200);
    assertThat(http.exchange("GET", "/v1/backup?complete=true", "").body())
        .contains("{\"from\":\"us\"}", "sha256");
  }

  private void meetInARoom() throws Exception {
    Set<String> met = ConcurrentHashMap.newKeySet();
    try (EdgeClient near = device("near", worker, workers.operatorToken());
        EdgeClient far = device("far", "us-1", workers.operatorToken())) {
      for (EdgeClient device : List.of(near, far)) {
        device.text(key + "room").join(0, peers -> peers.forEach(peer -> met.add(peer.device())));
      }
      Members.await("the devices see each other", () -> met.size() == 2);
      assertThat(ok(http.get("/v1/devices?online=true")).findValuesAsText("device"))
          .contains(far.device());
    }
  }

  /** Separates the regions for a moment. */
  void injectAFault() {
    ok(http.post("/v1/faults/partition", Map.of("from", List.of("us"))));
    assertThat(ok(workers.http(host).get("/v1/faults")).toString()).contains("\"us\"");
    ok(http.delete("/v1/faults"));
  }

  private EdgeClient device(String name, String gateway, String token) {
    EdgeConfig config =
        DeviceTour.config(workers.url(gateway), workers.folder, name + "-" + worker);
    return EdgeClient.open(config.documents("job").credential(token));
  }

  /** Returns the lines of a response as they arrive. */
  private Stream<String> stream(String path) throws Exception {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create(workers.url(worker) + path))
            .header("Authorization", "Bearer " + workers.operatorToken())
            .build();
    HttpClient client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    return client.send(request, BodyHandlers.ofLines()).body();
  }

  private static JsonNode ok(JsonHttp.Answer answer) {
    return answer.expectSuccess().body();
  }

  private static String problem(JsonHttp.Answer answer) {
    return answer.body().path("type").asText();
  }
}
