package dev.converge.node.lifecycle;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.standardwebhooks.Webhook;
import com.standardwebhooks.exceptions.WebhookVerificationException;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import com.typesafe.config.ConfigUtil;
import dev.converge.node.json.Json;
import io.cloudevents.jackson.JsonFormat;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.http.HttpHeaders;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;

/** A receiver on loopback, which checks signatures and envelopes with independent libraries. */
public final class WebhookReceiver implements AutoCloseable {
  public static final String SECRET =
      "whsec_"
          + Base64.getEncoder().encodeToString("the secret of a test's receiver".getBytes(UTF_8));

  /** A request that the receiver has accepted. */
  public record Delivery(String messageId, JsonNode envelope) {
    public String text(String attribute) {
      return envelope.path(attribute).asText();
    }
  }

  private final HttpServer server;
  private final Path secretFile;
  private final List<Delivery> accepted = new CopyOnWriteArrayList<>();
  private final List<Throwable> invalid = new CopyOnWriteArrayList<>();
  private final AtomicInteger requests = new AtomicInteger();
  private volatile int status = 204;

  public WebhookReceiver(Path secretFile) {
    this.secretFile = secretFile;
    try {
      Files.writeString(secretFile, SECRET + "\n");
      server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    server.createContext("/", this::handle);
    server.start();
  }

  private void handle(HttpExchange exchange) throws IOException {
    try (exchange) {
      requests.incrementAndGet();
      int response = status;
      byte[] body = exchange.getRequestBody().readAllBytes();
      HttpHeaders headers = HttpHeaders.of(exchange.getRequestHeaders(), (name, value) -> true);
      try {
        new Webhook(SECRET).verify(new String(body, UTF_8), headers.map());
        assertThat(new JsonFormat().deserialize(body).getExtension("hybridtime")).isNotNull();
        assertThat(headers.firstValue("Content-Type").orElse(""))
            .startsWith(JsonFormat.CONTENT_TYPE);
        assertThat(exchange.getRequestURI()).hasToString("/hook?token=private");
      } catch (WebhookVerificationException | RuntimeException | AssertionError e) {
        invalid.add(e);
      } catch (Exception e) {
        throw new IOException(e);
      }
      if (response / 100 == 2) {
        accepted.add(new Delivery(headers.firstValue("webhook-id").orElse(""), Json.read(body)));
      }
      exchange.getResponseHeaders().add("Location", "/elsewhere");
      exchange.sendResponseHeaders(response, -1);
    }
  }

  /** Returns the settings of a webhook that posts to this receiver. */
  public String settings(String name, String types, String when) {
    return """
    converge.webhooks.%s {
      url = "http://127.0.0.1:%s/hook?token=private"
      types = [%s], secret-file = %s, when = %s
    }
    """
        .formatted(
            name,
            server.getAddress().getPort(),
            types,
            ConfigUtil.quoteString(secretFile.toString()),
            when);
  }

  public void respondWith(int code) {
    status = code;
  }

  public int requests() {
    return requests.get();
  }

  /** Returns the accepted requests in the order of their arrival, with any repetitions. */
  public List<Delivery> accepted() {
    assertThat(invalid).as("invalid requests").isEmpty();
    return List.copyOf(accepted);
  }

  public List<Delivery> accepted(String subject) {
    return accepted().stream().filter(one -> one.text("subject").equals(subject)).toList();
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
