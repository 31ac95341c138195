package dev.converge.node.cli.common;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import dev.converge.node.json.Json;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NodeClientTest {
  @ParameterizedTest
  @CsvSource({"429, 1, 204, 2", "429, 600, 429, 1", "503, 1, 503, 1"})
  void onlyARequestThatHasDoneNothingIsRepeatedAndOnlyWithinTheTimeLimit(
      int firstStatus, String retryAfter, int status, int attempts) throws Exception {
    AtomicInteger requests = new AtomicInteger();
    HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext(
        "/",
        exchange -> {
          try (exchange) {
            exchange.getRequestBody().readAllBytes();
            exchange.getResponseHeaders().add("Retry-After", retryAfter);
            exchange.sendResponseHeaders(requests.incrementAndGet() == 1 ? firstStatus : 204, -1);
          }
        });
    server.start();
    try {
      NodeClient client =
          new NodeClient(Duration.ofSeconds(60), Optional.empty(), Optional.empty());
      URI node = URI.create("http://127.0.0.1:" + server.getAddress().getPort());
      assertThat(client.post(node, "/v1/data", Json.object()).status()).isEqualTo(status);
      assertThat(requests).hasValue(attempts);
    } finally {
      server.stop(0);
    }
  }

  @ParameterizedTest
  @CsvSource({"'', ''", "/, ''", "/v1, ''", "/converge, /converge", "/a%20b/c/, /a%20b/c"})
  void thePathOfAProxyIsKept(String path, String prefix) throws Exception {
    List<String> asked = new CopyOnWriteArrayList<>();
    HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext(
        "/",
        exchange -> {
          try (exchange) {
            asked.add(exchange.getRequestURI().toString());
            exchange.sendResponseHeaders(200, -1);
          }
        });
    server.start();
    try {
      NodeClient client =
          new NodeClient(Duration.ofSeconds(60), Optional.empty(), Optional.empty());
      URI node = URI.create("http://127.0.0.1:" + server.getAddress().getPort() + path);
      client.get(node, "/v1/a?b=c");
      client.post(node, "/v1/a?b=c", Json.object());
      client.download(node, "/v1/a?b=c").close();
      assertThat(asked).hasSize(3).containsOnly(prefix + "/v1/a?b=c");
    } finally {
      server.stop(0);
    }
  }
}
