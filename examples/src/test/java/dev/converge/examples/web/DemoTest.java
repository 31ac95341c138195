package dev.converge.examples.web;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.client.ConvergeClient;
import dev.converge.examples.Run;
import dev.converge.examples.workorders.WorkOrders;
import dev.converge.node.cli.local.FreePorts;
import dev.converge.node.cli.local.LocalLayout;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("integration")
@Timeout(value = 10, unit = TimeUnit.MINUTES)
class DemoTest {
  private final int port = FreePorts.row(3, new Random());

  @Test
  void aRestartKeepsTheChangesOfUsers(@TempDir Path data) throws Exception {
    try (Demo demo = Demo.start(new WorkOrders(), port, data, List.of());
        ConvergeClient worker = signIn(demo, "worker-1")) {
      worker.document("job", "job-1").patch(Map.of("state", "done")).toCompletableFuture().join();
    }
    try (Demo demo = Demo.start(new WorkOrders(), port, data, List.of());
        ConvergeClient worker = signIn(demo, "worker-1")) {
      var job = worker.document("job", "job-1").get().toCompletableFuture().join();
      assertThat(job.fields())
          .hasEntrySatisfying("state", state -> assertThat(state.asText()).isEqualTo("done"));
      assertThat(worker.entities("job").ids("", "", 100).toCompletableFuture().join())
          .containsExactly("job-1", "job-2", "job-5");

      URI console = LocalLayout.httpUrl(port + 1);
      assertThat(demo.directions().get(1)).contains(console.toString());
      HttpRequest status =
          HttpRequest.newBuilder(console.resolve("/v1/status"))
              .header("Authorization", "Bearer " + demo.directions().get(1).split("#token=")[1])
              .build();
      assertThat(HttpClient.newHttpClient().send(status, BodyHandlers.discarding()).statusCode())
          .isEqualTo(200);
    }
  }

  @Test
  void theServerGivesOutOnlyTheBuildAndTokens(@TempDir Path data) throws Exception {
    try (Demo demo = Demo.start(new WorkOrders(), port, data, List.of())) {
      String host = demo.url().getAuthority();
      assertThat(send("GET /", host)).startsWith("HTTP/1.1 200").contains(":" + (port + 1) + "\"");
      assertThat(send("GET /service-worker.js", host)).contains("text/javascript");
      assertThat(send("GET /demo/keys", host)).contains("\"x\"").doesNotContain("\"d\"");
      assertThat(send("GET /../node.conf", host)).startsWith("HTTP/1.1 404");
      assertThat(send("POST /demo/token/lead", host)).startsWith("HTTP/1.1 200");
      try (ConvergeClient stranger = signIn(demo, "admin")) {
        assertThat(stranger.entities("job").ids("", "", 100).toCompletableFuture().join())
            .isEmpty();
      }
      assertThat(send("POST /demo/token/lead", "other.example")).startsWith("HTTP/1.1 403");
    }
  }

  @Test
  void anUnusablePortIsReported(@TempDir Path data) throws Exception {
    try (ServerSocket server = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
      String taken = String.valueOf(server.getLocalPort());
      Run run = Run.of(new WorkOrders(), "--port", taken, "--data", data.toString());
      assertThat(run.exit()).isEqualTo(1);
      assertThat(run.lines()).anyMatch(line -> line.contains("Cannot listen on port " + taken));
    }
    assertThat(Run.of(new WorkOrders(), "--port", "0").lines())
        .contains("--port must be between 1 and 65533, but was 0");
  }

  private ConvergeClient signIn(Demo demo, String user) throws IOException {
    String response = send("POST /demo/token/" + user, demo.url().getAuthority());
    return ConvergeClient.builder()
        .nodes(List.of(LocalLayout.httpUrl(port + 1)))
        .token(response.substring(response.lastIndexOf('\n') + 1))
        .build();
  }

  /** Uses a socket, because the JDK's HTTP client cannot set {@code Host}. */
  private String send(String request, String host) throws IOException {
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
      socket.setSoTimeout(60_000);
      String head = request + " HTTP/1.1\r\nHost: " + host + "\r\nConnection: close\r\n\r\n";
      socket.getOutputStream().write(head.getBytes(UTF_8));
      return new String(socket.getInputStream().readAllBytes(), UTF_8);
    }
  }
}
