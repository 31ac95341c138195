package dev.converge.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Requests without a typed method, feed pages, and the connection listener. */
class RawRequestTest {
  private final FakeNode first = new FakeNode(FakeNode.shows(1));
  private final FakeNode second = new FakeNode(FakeNode.says(200, "second"));
  private final List<URI> connections = new CopyOnWriteArrayList<>();
  private final ConvergeClient client =
      ConvergeClient.builder()
          .nodes(List.of(first.url(), second.url()))
          .onConnect(connections::add)
          .build();

  RawRequestTest() throws IOException {}

  @AfterEach
  void close() {
    client.close();
    first.close();
    second.close();
  }

  private CompletableFuture<HttpResponse<String>> post(String path) {
    return client
        .send("POST", path, JsonNodeFactory.instance.objectNode(), BodyHandlers.ofString())
        .toCompletableFuture()
        .orTimeout(60, TimeUnit.SECONDS);
  }

  @Test
  void anErrorStatusIsAResponseAndIsNotRetried() {
    first.script = FakeNode.says(503, "draining", "Retry-After", "1");

    HttpResponse<String> response = post("/v1/drain").join();

    assertThat(response.statusCode()).isEqualTo(503);
    assertThat(response.body()).isEqualTo("draining");
    assertThat(first.asked).containsExactly("POST /v1/drain");
    assertThat(second.asked).isEmpty();
  }

  @Test
  void theGivenHeadersAreSent() {
    first.script =
        (node, exchange) ->
            FakeNode.says(200, String.valueOf(exchange.getRequestHeaders().getFirst("If-Match")))
                .answer(node, exchange);

    HttpResponse<String> response =
        client
            .send("GET", "/v1/status", Map.of("If-Match", "*"), null, BodyHandlers.ofString())
            .toCompletableFuture()
            .join();

    assertThat(response.body()).isEqualTo("*");
  }

  @Test
  void status429IsRetriedOnTheSameNode() {
    first.script =
        (node, exchange) ->
            FakeNode.says(node.asked.size() == 1 ? 429 : 200, "first", "Retry-After", "1")
                .answer(node, exchange);

    assertThat(post("/v1/drain").join().statusCode()).isEqualTo(200);
    assertThat(first.asked).hasSize(2);
    assertThat(second.asked).isEmpty();
  }

  @Test
  void aLostWriteHasAnUnknownOutcomeAndOnlyTheNextCallFailsOver() {
    first.script = FakeNode.LOSES;

    assertThatThrownBy(() -> post("/v1/drain").join())
        .hasCauseInstanceOf(OutcomeUnknownException.class);
    assertThat(second.asked).isEmpty();
    assertThat(post("/v1/drain").join().body()).isEqualTo("second");
  }

  @Test
  void closingTheClientAbortsTheRequestAndRejectsFurtherOnes() throws Exception {
    first.script = FakeNode.HANGS;
    CompletableFuture<HttpResponse<String>> response = post("/v1/drain");
    first.awaitAsked();

    client.close();

    assertThatThrownBy(response::join).hasCauseInstanceOf(OutcomeUnknownException.class);
    assertThatThrownBy(() -> post("/v1/drain").join())
        .hasCauseExactlyInstanceOf(NoAnswerException.class);
    assertThat(first.asked).hasSize(1);
  }

  @Test
  void aPathCannotNameAnotherHost() {
    for (String path : List.of("//" + second.url().getAuthority() + "/v1", second.url() + "/v1")) {
      assertThatThrownBy(() -> post(path))
          .isInstanceOf(IllegalArgumentException.class)
          .hasMessageContaining("must start with one slash");
    }
    assertThat(second.asked).isEmpty();
  }

  @Test
  void aFeedPageNamesATypeOnlyIfOneIsGiven() {
    client.feedPage("", "a b", 5).toCompletableFuture().join();
    client.feedPage("cart", "end", 1).toCompletableFuture().join();

    assertThat(first.asked)
        .containsExactly(
            "GET /v1/feed?from=a%20b&limit=5", "GET /v1/feed?from=end&limit=1&type=cart");
  }

  @Test
  void everyConnectionOfASubscriptionIsReported() throws Exception {
    first.script = FakeNode.streams("event: moving\ndata: {}\n\n");
    second.script = FakeNode.HANGS;

    client.store().watch("k", value -> {});
    second.awaitAsked();

    assertThat(connections).startsWith(first.url(), second.url());
  }
}
