package dev.converge.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ExchangesTest {
  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  private static HttpRequest to(FakeNode node) {
    return HttpRequest.newBuilder(node.url()).POST(HttpRequest.BodyPublishers.noBody()).build();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aCallersFunctionMayWaitForAnotherResponse(boolean completesEarly) throws Exception {
    Exchanges exchanges = new Exchanges(http, completesEarly);
    try (FakeNode node = new FakeNode(FakeNode.says(409, "größer", "Retry-After", "7"))) {
      Exchanges.Response response =
          exchanges
              .send(to(node))
              .thenApply(first -> exchanges.send(to(node)).join())
              .get(30, TimeUnit.SECONDS);
      assertThat(response.statusCode()).isEqualTo(409);
      assertThat(response.headers().firstValue("Retry-After")).contains("7");
      assertThat(response.body()).isEqualTo("größer");
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aTruncatedBodyIsAFailure(boolean completesEarly) throws Exception {
    FakeNode.Script truncates =
        (node, exchange) -> {
          exchange.sendResponseHeaders(200, 10);
          exchange.getResponseBody().write(new byte[5]);
          exchange.getResponseBody().flush();
        };
    try (FakeNode node = new FakeNode(truncates)) {
      CompletableFuture<?> response = new Exchanges(http, completesEarly).send(to(node));
      assertThatThrownBy(() -> response.get(30, TimeUnit.SECONDS))
          .hasCauseInstanceOf(IOException.class);
    }
  }

  @Test
  void aResponseStartsNoThread() throws Exception {
    Exchanges exchanges = Exchanges.of(http, true);
    try (FakeNode node = new FakeNode(FakeNode.shows(1))) {
      long before = ManagementFactory.getThreadMXBean().getTotalStartedThreadCount();
      for (int i = 0; i < 60; i++) {
        exchanges.send(to(node)).get(30, TimeUnit.SECONDS);
      }
      assertThat(ManagementFactory.getThreadMXBean().getTotalStartedThreadCount() - before)
          .isLessThan(40);
    }
  }
}
