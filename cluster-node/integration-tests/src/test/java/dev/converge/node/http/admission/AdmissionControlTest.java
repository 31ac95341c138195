package dev.converge.node.http.admission;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.converge.node.config.internal.HttpAccess;
import dev.converge.node.http.Access;
import dev.converge.node.http.DescribedResponses;
import dev.converge.node.http.Responses;
import dev.converge.node.http.RoutePaths;
import dev.converge.node.http.Router;
import dev.converge.node.http.auth.Listening;
import dev.converge.node.json.Json;
import java.io.ByteArrayOutputStream;
import java.io.OutputStream;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** A server whose handlers wait for the test, with a controlled clock and 1 MB for bodies. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag(DescribedResponses.STUBS)
class AdmissionControlTest {
  private static final Duration LIMIT = Duration.ofSeconds(30);
  private static final String SLOW = "/v1/entities/slow";
  private static final String QUICK = "/v1/entities/quick";
  private static final HttpClient HTTP =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  private final AtomicInteger handled = new AtomicInteger();
  private final List<CompletableFuture<HttpResponse<String>>> held = new ArrayList<>();
  private volatile CompletableFuture<Void> goOn = new CompletableFuture<>();
  private long queued;
  private Listening server;

  @BeforeAll
  void start() throws Exception {
    Router.Handler quick =
        call -> {
          handled.incrementAndGet();
          return completedFuture(Responses.json(Json.object()));
        };
    Router.Handler slow = call -> quick.handle(call).thenCombine(goOn, (answer, now) -> answer);
    Router router =
        new Router()
            .add("POST", SLOW, Access.WRITE, slow)
            .add("POST", "/v1/data", Access.WRITE, slow)
            .add("POST", QUICK, Access.WRITE, quick)
            .add("GET", QUICK + "/changes", Access.READ, quick)
            .add("POST", QUICK + "/erase", Access.OPERATE, quick)
            .add("POST", RoutePaths.SYNC, Access.WRITE, quick)
            .add("GET", "/v1/internal/topology", Access.NODE, quick)
            .add("GET", "/metrics", Access.READ, quick)
            .add("GET", "/health/ready", Access.OPEN, quick);
    server = new Listening(router, HttpAccess.DEFAULT, "converge.memory.budget = 10MB");
  }

  @AfterEach
  void everyAdmittedRequestIsAnsweredAndReleased() throws Exception {
    goOn.complete(null);
    held.forEach(request -> assertThat(request.join().statusCode()).isEqualTo(200));
    held.clear();
    goOn = new CompletableFuture<>();
    queue(-queued);
    assertThat(post(QUICK, 2).statusCode()).isEqualTo(200);
    await().atMost(LIMIT).until(() -> server.metric("converge_admission_backlog") == 0);
    await().atMost(LIMIT).until(() -> server.metric("converge_admission_body_bytes") == 0);
  }

  @AfterAll
  void stop() {
    server.close();
  }

  private HttpRequest.Builder request(String path, byte[] body) {
    return HttpRequest.newBuilder(server.url.resolve(path))
        .timeout(LIMIT)
        .POST(BodyPublishers.ofByteArray(body));
  }

  private HttpResponse<String> post(String path, int bytes) throws Exception {
    return HTTP.send(request(path, new byte[bytes]).build(), BodyHandlers.ofString());
  }

  private void hold(int requests, String path, int bytes) {
    int expected = handled.get() + requests;
    for (int i = 0; i < requests; i++) {
      held.add(HTTP.sendAsync(request(path, new byte[bytes]).build(), BodyHandlers.ofString()));
    }
    await().atMost(LIMIT).until(() -> handled.get() == expected);
  }

  private void queue(long commands) {
    server.backlog.add(commands);
    queued += commands;
  }

  /** Returns the answer to a request after a second in which nothing was finished. */
  private HttpResponse<String> afterASecond() throws Exception {
    assertThat(post(QUICK, 2).statusCode()).isEqualTo(200);
    server.millis.addAndGet(1_000);
    return post(QUICK, 2);
  }

  @Test
  void waitingFinalWritesDoNotCountAgainstOtherRequests() throws Exception {
    hold(AdmissionControl.MIN_REQUESTS, SLOW + "?write=final", 2);
    queue(5_000);

    assertThat(afterASecond().statusCode()).isEqualTo(200);
    assertThat(post(QUICK + "?write=final", 2).statusCode()).isEqualTo(429);
  }

  @Test
  void aStandingQueueRefusesRequestsForDataAndNothingElse() throws Exception {
    hold(AdmissionControl.MIN_REQUESTS, SLOW, 2);
    queue(5_000);

    HttpResponse<String> refusal = afterASecond();
    assertThat(refusal.statusCode()).isEqualTo(429);
    assertThat(refusal.headers().firstValue("Retry-After")).hasValue("5");
    assertThat(refusal.body()).contains("/problems/overloaded", "the request was not executed");
    int before = handled.get();
    assertThat(post(QUICK, 900_000).statusCode()).isEqualTo(429);
    assertThat(handled).hasValue(before);

    for (String path :
        List.of("/health/ready", "/metrics", "/v1/internal/topology", QUICK + "/changes")) {
      assertThat(server.send("GET", path, "").statusCode()).as(path).isEqualTo(200);
    }
    assertThat(post(QUICK + "/erase", 2).statusCode()).isEqualTo(200);
    assertThat(post(RoutePaths.SYNC, 2).statusCode()).isEqualTo(200);

    queue(-5_000);
    assertThat(post(QUICK, 2).statusCode()).isEqualTo(200);
  }

  @Test
  void aFewCallersAreNeverRefusedHoweverLargeTheirBatches() throws Exception {
    hold(AdmissionControl.MIN_REQUESTS - 1, SLOW, 2);
    queue(50_000);
    assertThat(afterASecond().statusCode()).isEqualTo(200);
  }

  @Test
  void aBurstIsRefusedAtOnceIfItsCommandsDoNotFitTheMemory() throws Exception {
    hold(AdmissionControl.MIN_REQUESTS, SLOW, 2);
    queue(50_000);
    assertThat(post(QUICK, 2).body()).contains("/problems/overloaded", "converge.memory.budget");
  }

  @Test
  void batchesForTheStoreCountByTheirSize() throws Exception {
    hold(10, "/v1/data", 20_000);
    assertThat(afterASecond().statusCode()).isEqualTo(429);
  }

  @Test
  void requestsThatWaitForOtherNodesAreNoLoad() throws Exception {
    hold(10, "/v1/data?write=majority", 20_000);
    hold(50, SLOW, 2);
    await().atMost(LIMIT).until(() -> server.metric("converge_admission_backlog") == 0);
    assertThat(afterASecond().statusCode()).isEqualTo(200);
  }

  @Test
  void bodiesInFlightAreBoundedButOneLargeAndAllSmallOnesGetIn() throws Exception {
    hold(1, SLOW, 900_000);

    HttpResponse<String> refusal = post(QUICK, 200_000);
    assertThat(refusal.statusCode()).isEqualTo(429);
    assertThat(refusal.headers().firstValue("Retry-After")).hasValue("1");
    assertThat(post(QUICK, 1_000).statusCode()).isEqualTo(200);

    ByteArrayOutputStream packed = new ByteArrayOutputStream();
    try (OutputStream gzip = new GZIPOutputStream(packed)) {
      gzip.write(new byte[200_000]);
    }
    HttpRequest small =
        request(QUICK, packed.toByteArray()).header("Content-Encoding", "gzip").build();
    assertThat(HTTP.send(small, BodyHandlers.ofString()).statusCode()).isEqualTo(429);
  }
}
