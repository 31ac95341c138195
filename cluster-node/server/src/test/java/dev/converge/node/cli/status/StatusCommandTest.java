package dev.converge.node.cli.status;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

class StatusCommandTest {
  private final HttpServer server =
      HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
  private final StringWriter out = new StringWriter();

  StatusCommandTest() throws IOException {}

  @AfterEach
  void stop() {
    server.stop(0);
  }

  @Test
  @Tag("full")
  void aNodeThatTakesFourSecondsIsNotUnreachable() {
    server.setExecutor(CompletableFuture.delayedExecutor(4, TimeUnit.SECONDS));
    assertThat(status()).as("%s", out).isZero();
  }

  @Test
  void alarmsThatCannotBeReadDoNotCountAsNoAlarms() {
    server.createContext("/v1/status", HttpExchange::close);
    assertThat(status("--fail-on-alarm")).as("%s", out).isEqualTo(1);
    assertThat(out.toString()).contains("did not respond to /v1/status, so its alarms are unknown");
  }

  @Test
  void everyAlarmThatFailsTheCommandIsPrinted() {
    String report =
        """
        {"node": "n1", "alarms": [
          {"kind": "damaged", "type": "cart", "id": "ada", "detail": "bad checksum"},
          {"kind": "link-compacted", "peer": "n2", "detail": "rows are missing"}]}\
        """;
    server.createContext("/v1/status", exchange -> respond(exchange, report));
    assertThat(status("--fail-on-alarm")).isEqualTo(1);
    assertThat(out.toString())
        .contains("n1 damaged: cart 'ada': bad checksum", "n1 link-compacted: rows are missing");
  }

  private int status(String... options) {
    server.createContext("/", exchange -> respond(exchange, "{}"));
    server.start();
    String url = "--url=http://127.0.0.1:" + server.getAddress().getPort();
    return new CommandLine(new StatusCommand())
        .setOut(new PrintWriter(out, true))
        .execute(Stream.concat(Stream.of(url), Stream.of(options)).toArray(String[]::new));
  }

  private static void respond(HttpExchange exchange, String json) throws IOException {
    byte[] body = json.getBytes(StandardCharsets.UTF_8);
    try (exchange) {
      exchange.sendResponseHeaders(200, body.length);
      exchange.getResponseBody().write(body);
    }
  }
}
