package dev.converge.node.http.admission;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.node.config.internal.HttpAccess;
import dev.converge.node.http.Access;
import dev.converge.node.http.Call;
import dev.converge.node.http.DescribedResponses;
import dev.converge.node.http.EventStream;
import dev.converge.node.http.Problem;
import dev.converge.node.http.Responses;
import dev.converge.node.http.Router;
import dev.converge.node.http.auth.Listening;
import dev.converge.node.http.listener.Echo;
import dev.converge.node.json.Json;
import java.io.InputStream;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpResponse;
import java.net.http.WebSocket;
import java.net.http.WebSocketHandshakeException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.javadsl.Source;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A small server of 24 connections, of which clients want more than there are. */
@Tag(DescribedResponses.STUBS)
class HttpLimitsTest {
  private static final int STREAMS = 12;
  private static final int UNDER_WAY = 9;

  private final CompletableFuture<Void> goOn = new CompletableFuture<>();
  private final List<AutoCloseable> open = new ArrayList<>();
  private Listening server;

  @BeforeEach
  void start() throws Exception {
    JsonNode here = Json.object().put("is", "here");
    Router router =
        new Router()
            .add("GET", "/health/live", Access.READ, call -> done(Responses.json(here)))
            .add("GET", "/thing", Access.READ, call -> done(Responses.json(here)))
            .add("GET", "/socket", Access.READ, this::socket)
            .add("GET", "/slow", Access.READ, call -> goOn.thenApply(done -> Responses.json(here)))
            .add(
                "GET",
                "/events",
                Access.READ,
                call ->
                    done(
                        EventStream.each(
                            call,
                            // Whether a client has left shows when something is sent to it.
                            Source.tick(Duration.ZERO, Duration.ofMillis(100), here)
                                .<Supplier<EventStream.Event>>map(
                                    json -> () -> EventStream.event(json))
                                .mapMaterializedValue(timer -> NotUsed.getInstance()))));
    server =
        new Listening(
            router,
            new HttpAccess(1_000, Set.of(), Set.of()),
            "pekko.http.server.max-connections = 24");
  }

  private CompletionStage<dev.converge.node.http.message.HttpResponse> socket(Call call) {
    return done(server.connections.webSocket(call, Echo::new));
  }

  private static <T> CompletableFuture<T> done(T response) {
    return CompletableFuture.completedFuture(response);
  }

  @AfterEach
  void stop() throws Exception {
    goOn.complete(null);
    for (AutoCloseable each : open) {
      each.close();
    }
    server.close();
  }

  /** The status; a stream that is let in stays open, and has begun. */
  private int follow() throws Exception {
    HttpResponse<InputStream> response = server.open("/events");
    if (response.statusCode() == 200) {
      open.add(response.body());
      assertThat(response.body().readNBytes(4)).asString().isEqualTo("id: ");
    } else {
      response.body().readAllBytes();
    }
    return response.statusCode();
  }

  @Test
  void aCallerThatFillsTheHeapWithConnectionsKeepsOutStreamsButNoRequestsOfOthers()
      throws Exception {
    server.connections.used("flooder", Listening.FITTING);
    assertThatThrownBy(() -> server.connections.checkHeap("flooder")).isInstanceOf(Problem.class);
    assertThat(server.send("GET", "/thing", "").statusCode()).isEqualTo(200);
    assertThat(follow()).isEqualTo(429);
    server.connections.used("flooder", -Listening.FITTING);
    assertThat(follow()).isEqualTo(200);
  }

  @Test
  void streamsBeyondTheirLimitAreRefusedAndAllElseIsAnswered() throws Exception {
    for (int i = 0; i < STREAMS; i++) {
      assertThat(follow()).isEqualTo(200);
    }
    for (int i = 0; i < 2 * STREAMS; i++) {
      assertThat(follow()).isEqualTo(429);
    }
    assertThat(server.send("GET", "/thing", "").statusCode()).isEqualTo(200);
    assertThat(server.metric("converge_http_streams")).isEqualTo(STREAMS);
    assertThat(server.metric("converge_http_connections")).isBetween(STREAMS + 1.0, 24.0);
    open.remove(0).close();
    await("the one that left makes room").until(() -> follow() == 200);
  }

  @Test
  void clientsGiveTheirConnectionsBackWhereFewAreLeft() throws Exception {
    assertThat(server.send("GET", "/thing", "").headers().firstValue("Connection")).isEmpty();
    for (int i = 0; i < UNDER_WAY; i++) {
      open.add(new Socket(server.url.getHost(), server.url.getPort()));
    }
    await("all are counted")
        .until(() -> server.metric("converge_http_connections") == UNDER_WAY + 1);
    assertThat(server.send("GET", "/thing", "").headers().firstValue("Connection"))
        .hasValue("close");
  }

  private WebSocket connect(String origin) throws Exception {
    return HttpClient.newHttpClient()
        .newWebSocketBuilder()
        .header("Origin", origin)
        .buildAsync(
            URI.create("ws://" + server.url.getAuthority() + "/socket"),
            new WebSocket.Listener() {})
        .get(30, TimeUnit.SECONDS);
  }

  @Test
  void aPageOfOthersGetsNoWebSocket() {
    assertThatThrownBy(() -> connect("https://example.test"))
        .cause()
        .isInstanceOfSatisfying(
            WebSocketHandshakeException.class,
            refused -> assertThat(refused.getResponse().statusCode()).isEqualTo(403));
  }

  @Test
  void aWebSocketIsAStreamAndAConnection() throws Exception {
    WebSocket socket = connect(server.url.toString());
    await("it is counted").until(() -> server.metric("converge_http_streams") == 1);
    // The connection counts twice until its HTTP side has ended.
    await()
        .untilAsserted(() -> assertThat(server.metric("converge_http_connections")).isEqualTo(1));
    socket.abort();
    await("it has left").until(() -> server.metric("converge_http_connections") == 0);
    await().untilAsserted(() -> assertThat(server.metric("converge_http_streams")).isZero());
  }

  @Test
  void probesAreAnsweredWhereTooManyRequestsWait() throws Exception {
    List<CompletableFuture<HttpResponse<String>>> waiting = new ArrayList<>();
    for (int i = 0; i < UNDER_WAY; i++) {
      waiting.add(server.begin("/slow"));
    }
    await("all wait").until(() -> server.metric("converge_http_requests_under_way") == UNDER_WAY);
    // The gauge rises before the count that the limit uses.
    await("all are handled").until(() -> goOn.getNumberOfDependents() == UNDER_WAY);
    HttpResponse<String> refused = server.send("GET", "/thing", "");
    assertThat(refused.statusCode()).isEqualTo(429);
    assertThat(refused.headers().firstValue("Retry-After")).isPresent();
    assertThat(server.send("GET", "/health/live", "").statusCode()).isEqualTo(200);
    goOn.complete(null);
    for (CompletableFuture<HttpResponse<String>> each : waiting) {
      assertThat(each.get(30, TimeUnit.SECONDS).statusCode()).isEqualTo(200);
    }
  }
}
