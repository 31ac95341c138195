package dev.converge.node.lifecycle;

import static dev.converge.node.testing.Requests.HTTP;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/** A proxy that sends each sync request to the next running node. */
final class RoundRobin implements AutoCloseable {
  private static final List<String> PASSED =
      List.of("Authorization", "Content-Type", "Content-Encoding", "X-Session-Id");

  private final ClockedCluster cluster;
  private final HttpServer server;
  private final AtomicInteger requests = new AtomicInteger();

  RoundRobin(ClockedCluster cluster) throws IOException {
    this.cluster = cluster;
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext("/v1/sync", this::forward);
    server.start();
  }

  private void forward(HttpExchange exchange) throws IOException {
    List<Integer> nodes = cluster.running();
    if (nodes.isEmpty()) {
      respond(exchange, 502, new byte[0]);
      return;
    }
    int node = nodes.get(requests.getAndIncrement() % nodes.size());
    HttpRequest.Builder request =
        HttpRequest.newBuilder(cluster.uri(node, "/v1/sync"))
            .POST(BodyPublishers.ofByteArray(exchange.getRequestBody().readAllBytes()));
    for (String name : PASSED) {
      exchange
          .getRequestHeaders()
          .getOrDefault(name, List.of())
          .forEach(it -> request.header(name, it));
    }
    HTTP.sendAsync(request.build(), BodyHandlers.ofByteArray())
        .whenComplete((response, error) ->
            respond(
                exchange,
                error == null ? response.statusCode() : 502,
                error == null ? response.body() : new byte[0]));
  }

  private static void respond(HttpExchange exchange, int status, byte[] body) {
    try (exchange) {
      exchange.sendResponseHeaders(status, body.length == 0 ? -1 : body.length);
      exchange.getResponseBody().write(body);
    } catch (IOException e) {
      // The device has closed the connection.
    }
  }

  String url() {
    return "http://127.0.0.1:" + server.getAddress().getPort();
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
