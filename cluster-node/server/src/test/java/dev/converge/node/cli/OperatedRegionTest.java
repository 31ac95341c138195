package dev.converge.node.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.node.http.Described;
import dev.converge.node.json.Json;
import dev.converge.node.metrics.MonitoringFiles;
import dev.converge.node.metrics.PrometheusText;
import dev.converge.node.region.TestRegion;
import dev.converge.node.testing.Requests;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URI;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** An operator's view of the region eu, with two workers, beside the region us. */
@Tag("integration")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class OperatedRegionTest {
  private static final Duration LIMIT = Duration.ofSeconds(90);
  private static final int COUNT = 4;

  @TempDir static Path directory;
  private static TestRegion eu;
  private static TestRegion us;

  @BeforeAll
  static void start() throws Exception {
    eu = new TestRegion(directory, "eu", COUNT);
    us = new TestRegion(directory, "us", COUNT);
    TestRegion.connect(eu, us);
    TestRegion.found(eu, us);
    eu.start(2);
    us.awaitBalanced();
  }

  @AfterAll
  static void stop() {
    if (us != null) {
      eu.close();
      us.close();
    }
  }

  private static void eventually(ThrowingRunnable check) {
    await().atMost(LIMIT).pollInterval(Duration.ofMillis(250)).untilAsserted(check);
  }

  private static HttpResponse<String> send(int worker, String method, String path, String body)
      throws Exception {
    return Requests.text(eu.http(worker), method, path, body);
  }

  private static JsonNode get(int worker, String path) throws Exception {
    HttpResponse<String> response = send(worker, "GET", path, "");
    assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
    return Json.read(response.body().getBytes(UTF_8));
  }

  private static List<String> actualHosts() {
    return IntStream.range(0, COUNT).mapToObj(number -> "eu-" + eu.hostOf(number)).toList();
  }

  private static String status(URI first, URI second) {
    StringWriter out = new StringWriter();
    CommandLine line =
        Main.commandLine(
            Main.class,
            _ -> {
              throw new AssertionError("no node is started");
            });
    line.setOut(new PrintWriter(out, true));
    int code = line.execute("status", "--url", first.toString(), "--url", second.toString());
    return out + "exit " + code;
  }

  @Test
  @Order(1)
  void eachWorkerReportsAllPartitionsWithTheirHosts() throws Exception {
    Described api = new Described(get(1, "/v1/openapi.json"));
    List<String> hosts = actualHosts();
    for (int worker : List.of(1, 2)) {
      eventually(() -> {
        JsonNode region = get(worker, "/v1/region");
        api.check("GET", "/v1/region", 200, region);
        assertThat(region.findValuesAsText("host")).isEqualTo(hosts);
        assertThat(region.findValuesAsText("http"))
            .containsExactly(eu.http(1).getAuthority(), eu.http(2).getAuthority());
        assertThat(region.at("/regions/0/region").asText()).isEqualTo("us");
        assertThat(region.at("/regions/0/linkedPartitions").asInt()).isEqualTo(COUNT);

        JsonNode status = get(worker, "/v1/status");
        api.check("GET", "/v1/status", 200, status);
        assertThat(status.path("worker").asText()).isEqualTo("eu-" + worker);
        assertThat(status.findValuesAsText("host")).isEqualTo(hosts);
        assertThat(status.findValuesAsText("kind")).isEmpty();
        assertThat(status.path("peers").findValuesAsText("node")).containsExactly("us");
        assertThat(get(worker, "/v1/replicas").path("partitions").findValuesAsText("phase"))
            .containsExactly("active", "active", "active", "active");
      });
    }
  }

  @Test
  @Order(2)
  void aWorkerHasSeriesOnlyForItsOwnPartitions() {
    String own = "{partition=\"" + actualHosts().indexOf("eu-1") + "\"}";
    String other = "{partition=\"" + actualHosts().indexOf("eu-2") + "\"}";
    eventually(() -> {
      PrometheusText text = PrometheusText.of(send(1, "GET", "/metrics", "").body());
      assertThat(text.complaints()).isEmpty();
      assertThat(text.types().keySet()).containsAll(MonitoringFiles.regionMetrics());
      assertThat(text.samples())
          .containsEntry("converge_region_workers{region=\"eu\",state=\"up\"}", 2.0)
          .containsEntry("converge_region_partitions{region=\"eu\",state=\"remote\"}", 2.0)
          .containsEntry("converge_partition_accepts_writes" + own, 1.0)
          .doesNotContainKey("converge_partition_accepts_writes" + other);
    });
  }

  @Test
  @Order(3)
  void theStatusCommandShowsTheRegionOnceWithItsWorkers() {
    eventually(() -> {
      String out = status(eu.http(1), eu.http(2));
      assertThat(out).containsPattern("eu +eu-2 +up +127.0.0.1").endsWith("exit 0");
      assertThat(out.lines().filter(line -> line.matches("\\d +eu +eu-\\d .*")).toList())
          .hasSize(COUNT);
    });
  }

  @Test
  @Order(4)
  void theRelayAddressesRegions() throws Exception {
    assertThat(get(2, "/v1/nodes/eu/status").path("worker").asText()).isEqualTo("eu-2");
    eventually(
        () -> assertThat(get(2, "/v1/nodes/us/status").path("worker").asText()).isEqualTo("us-1"));
    assertThat(send(2, "GET", "/v1/nodes/eu-1/status", "").body()).contains("not workers");
  }

  @Test
  @Order(5)
  void rejoiningGivesEveryPartitionANewIncarnationAndKeepsItsWrites() throws Exception {
    List<String> counters =
        IntStream.range(0, COUNT)
            .mapToObj(number -> "/v1/entities/counter/" + eu.idIn(number, "kept"))
            .toList();
    for (String counter : counters) {
      assertThat(send(1, "POST", counter, "{'command':'increment','by':3}").statusCode())
          .isEqualTo(200);
    }
    assertThat(
            send(1, "POST", "/v1/data/kept", "{'type':'gcounter','op':'increment','by':5}")
                .statusCode())
        .isEqualTo(200);
    List<String> before = ownIncarnations();
    assertThat(before).hasSize(COUNT);

    eventually(
        () -> assertThat(send(1, "POST", "/v1/replicas/restore", "").statusCode()).isEqualTo(202));
    eventually(() ->
        assertThat(get(2, "/v1/replicas").path("partitions").findValuesAsText("phase"))
            .hasSize(COUNT)
            .containsOnly("joining"));
    // One region of two is no majority, so it does not retire the former incarnations by itself.
    assertThat(
            Requests.text(
                    us.http(1), "POST", "/v1/replicas/retire", "{'replicas':['eu'],'force':true}")
                .statusCode())
        .isEqualTo(200);

    eventually(() -> {
      assertThat(ownIncarnations()).hasSize(COUNT).doesNotContainAnyElementsOf(before);
      assertThat(get(2, "/v1/replicas").path("phase").asText()).isEqualTo("active");
    });
    eu.awaitBalanced();
    eventually(() -> {
      for (String counter : counters) {
        assertThat(get(2, counter).at("/state/value").asInt()).as(counter).isEqualTo(3);
      }
      assertThat(get(2, "/v1/data/kept").path("value").asInt()).isEqualTo(5);
    });
  }

  private static List<String> ownIncarnations() throws Exception {
    return get(2, "/v1/replicas").path("partitions").findValuesAsText("id").stream()
        .filter(id -> id.startsWith("eu."))
        .toList();
  }

  @Test
  @Order(6)
  void aLostRegionIsRetiredAtEveryHostAndAWorkerIsNoReplica() throws Exception {
    us.stop(1);
    assertThat(retire(1, "'eu'")).isEqualTo(409);
    assertThat(retire(1, "'us','eu-2'")).isEqualTo(404);
    assertThat(get(1, "/v1/replicas").path("members").findValuesAsText("replica"))
        .as("a request with an unknown name retires nothing")
        .containsExactly("eu", "us");

    eventually(() -> assertThat(retire(1, "'us'")).isEqualTo(200));

    eventually(() ->
        assertThat(get(2, "/v1/replicas").path("partitions").findValuesAsText("node"))
            .containsExactly("eu", "eu", "eu", "eu"));
    assertThat(retire(2, "'us'")).as("a repetition on another worker").isEqualTo(200);
  }

  private static int retire(int worker, String names) throws Exception {
    String body = "{'replicas':[" + names + "],'force':true}";
    return send(worker, "POST", "/v1/replicas/retire", body).statusCode();
  }

  @Test
  @Order(7)
  void drainingStopsOneWorkerAndTheOtherTakesItsPartitions() throws Exception {
    assertThat(send(1, "POST", "/v1/drain", "").statusCode()).isEqualTo(202);

    eventually(() -> {
      JsonNode region = get(2, "/v1/region");
      assertThat(region.findValuesAsText("worker")).containsExactly("eu-2");
      assertThat(region.findValuesAsText("host")).hasSize(COUNT).containsOnly("eu-2");
      JsonNode status = get(2, "/v1/status");
      assertThat(status.path("ready").asBoolean()).isTrue();
      assertThat(status.findValuesAsText("open")).hasSize(COUNT).containsOnly("true");
    });
    await().atMost(LIMIT).until(() -> eu.node(1).terminated().toCompletableFuture().isDone());
    assertThat(status(eu.http(1), eu.http(2))).contains("is unreachable").endsWith("exit 1");
  }
}
