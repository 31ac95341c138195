package dev.converge.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandler;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class ExchangesTest {
  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  private static HttpRequest to(FakeNode node) {
    return HttpRequest.newBuilder(node.url()).POST(HttpRequest.BodyPublishers.noBody()).build();
  }

  private CompletableFuture<HttpResponse<String>> send(FakeNode node) {
    return new Exchanges(http).send(to(node), BodyHandlers.ofString());
  }

  @Test
  void aHandlersFailureIsNotTakenForOneOfTheConnection() throws Exception {
    try (FakeNode node = new FakeNode(FakeNode.shows(1))) {
      BodyHandler<Void> fails =
          head -> {
            throw new IllegalStateException("the disk is full");
          };
      assertThatThrownBy(() -> new Exchanges(http).send(to(node), fails).get(30, TimeUnit.SECONDS))
          .hasCauseInstanceOf(IllegalStateException.class);
    }
  }

  @Test
  void cancellingClosesTheConnection() throws Exception {
    try (FakeNode node = new FakeNode(FakeNode.HANGS)) {
      CompletableFuture<?> response = send(node);
      node.awaitAsked();
      response.cancel(true);
      http.shutdown();
      assertThat(http.awaitTermination(Duration.ofSeconds(30))).isTrue();
    }
  }

  @Test
  void aCallersFunctionMayWaitForAnotherResponse() throws Exception {
    try (FakeNode node = new FakeNode(FakeNode.says(409, "größer", "Retry-After", "7"))) {
      HttpResponse<String> response =
          send(node).thenApply(first -> send(node).join()).get(30, TimeUnit.SECONDS);
      assertThat(response.statusCode()).isEqualTo(409);
      assertThat(response.headers().firstValue("Retry-After")).contains("7");
      assertThat(response.body()).isEqualTo("größer");
    }
  }

  @Test
  void aTruncatedBodyIsAFailure() throws Exception {
    FakeNode.Script truncates =
        (node, exchange) -> {
          exchange.sendResponseHeaders(200, 10);
          exchange.getResponseBody().write(new byte[5]);
          exchange.getResponseBody().flush();
        };
    try (FakeNode node = new FakeNode(truncates)) {
      CompletableFuture<?> response = send(node);
      assertThatThrownBy(() -> response.get(30, TimeUnit.SECONDS))
          .hasCauseInstanceOf(IOException.class);
    }
  }

  @Test
  void aResponseStartsNoThread() throws Exception {
    try (FakeNode node = new FakeNode(FakeNode.shows(1))) {
      long before = ManagementFactory.getThreadMXBean().getTotalStartedThreadCount();
      for (int i = 0; i < 60; i++) {
        send(node).get(30, TimeUnit.SECONDS);
      }
      assertThat(ManagementFactory.getThreadMXBean().getTotalStartedThreadCount() - before)
          .isLessThan(40);
    }
  }
}
