package dev.converge.multinode.release;

import static java.nio.file.StandardOpenOption.APPEND;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;

/**
 * Logs the orders that clusters post to it, each in its cluster's folder. Like the reactions of the
 * releases' program, it fails for ids that end in {@code held} while that has a file {@code
 * outage}.
 */
final class WebhookReceiver implements AutoCloseable {
  private static final String LOG = "webhook.log";

  private final HttpServer server;

  WebhookReceiver() throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.start();
  }

  /** Starts an empty log in a cluster's folder, and returns the settings for its nodes. */
  String register(Path folder) throws IOException {
    Path log = Files.writeString(folder.resolve(LOG), "");
    Path secret = Files.writeString(folder.resolve("webhook.key"), "test".repeat(8));
    String path = "/" + UUID.randomUUID();
    server.createContext(
        path,
        exchange -> {
          try (exchange) {
            JsonNode event = new ObjectMapper().readTree(exchange.getRequestBody());
            String id = event.path("subject").asText();
            boolean fails = id.endsWith("held") && Files.exists(folder.resolve("outage"));
            if (!fails) {
              Files.writeString(
                  log, id + " " + event.at("/data/state/fields/total") + "\n", APPEND);
            }
            exchange.sendResponseHeaders(fails ? 503 : 204, -1);
          }
        });
    return """
    converge.webhooks.billing { url = "http://127.0.0.1:%s%s", types = [order], secret-file = "%s" }
    """
        .formatted(server.getAddress().getPort(), path, secret);
  }

  /** Returns the id and the total of each accepted request under a partition key. */
  static List<String> received(Path folder, String key) throws IOException {
    return Files.readAllLines(folder.resolve(LOG)).stream()
        .filter(it -> it.startsWith(key))
        .toList();
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
