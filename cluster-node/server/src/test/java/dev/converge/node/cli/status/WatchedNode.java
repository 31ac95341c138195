package dev.converge.node.cli.status;

import static dev.converge.node.testing.Requests.HTTP;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.node.config.NodeConfig;
import dev.converge.node.json.Json;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.Locale;
import picocli.CommandLine;

/** A node as clients, load balancers, Prometheus and operators see it. */
public record WatchedNode(URI url) {
  public static final Duration LIMIT = Duration.ofSeconds(60);
  public static final String INCREMENT = "{\"type\":\"gcounter\",\"op\":\"increment\"}";

  public WatchedNode(NodeConfig config) {
    this(URI.create("http://" + config.http()));
  }

  public HttpResponse<String> get(String path) {
    return send(HttpRequest.newBuilder(url.resolve(path)));
  }

  public HttpResponse<String> post(String path, String body, String... headers) {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(url.resolve(path))
            .header("Content-Type", "application/json")
            .POST(BodyPublishers.ofString(body));
    return send(headers.length == 0 ? request : request.headers(headers));
  }

  private static HttpResponse<String> send(HttpRequest.Builder request) {
    return HTTP.sendAsync(request.timeout(LIMIT).build(), BodyHandlers.ofString()).join();
  }

  public JsonNode json(String path) {
    return Json.read(get(path).body().getBytes(UTF_8));
  }

  public int command() {
    return post("/v1/entities/counter/c", "{\"command\":\"increment\"}").statusCode();
  }

  public int update() {
    return post("/v1/data/k", INCREMENT).statusCode();
  }

  /** Waits, without writing, until the node is ready; then both kinds of write must succeed. */
  public void awaitReady() {
    awaitHealth("ready", "/status");
    assertThat(command()).isEqualTo(200);
    assertThat(update()).isEqualTo(200);
    assertThat(get("/metrics").body()).contains("converge_replica_accepts_writes 1.0");
    assertThat(status(0)).doesNotContain("not ready");
  }

  /** Waits, without writing, until the node is not ready; then all views must name the cause. */
  public void awaitNotReady(String cause) {
    awaitHealth(cause, "/cause");
    assertThat(get("/health/ready").statusCode()).isEqualTo(503);
    assertThat(get("/health/live").statusCode()).isEqualTo(200);
    JsonNode status = json("/v1/status");
    assertThat(status.path("notReady").asText()).isEqualTo(cause);
    String metrics = get("/metrics").body();
    assertThat(metrics)
        .contains(
            "converge_node_ready 0.0", "converge_node_not_ready{cause=\"" + cause + "\"} 1.0");
    if (!cause.equals("draining")) {
      assertThat(status.path("alarms").findValuesAsText("kind")).contains(cause);
      assertThat(metrics).contains("converge_replica_accepts_writes 0.0");
    }
    assertThat(status(1)).contains("not ready: " + cause);
  }

  private void awaitHealth(String expected, String field) {
    long start = System.nanoTime();
    await()
        .atMost(LIMIT)
        .ignoreExceptions()
        .untilAsserted(
            () -> assertThat(json("/health/ready").at(field).asText()).isEqualTo(expected));
    System.out.printf(
        Locale.ROOT, "%s after %.1f s%n", expected, (System.nanoTime() - start) / 1e9);
  }

  /** Runs {@code converge status}, and returns its output. */
  public String status(int exitCode) {
    StringWriter out = new StringWriter();
    CommandLine command = new CommandLine(new StatusCommand()).setOut(new PrintWriter(out));
    assertThat(command.execute("--url", url.toString())).as("%s", out).isEqualTo(exitCode);
    return out.toString();
  }
}
