package dev.converge.multinode.release;

import static dev.converge.multinode.release.Features.patch;
import static dev.converge.multinode.release.Features.path;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.converge.edge.client.EdgeClient;
import dev.converge.edge.client.Query;
import dev.converge.multinode.suite.JsonHttp;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/**
 * A Java and a JavaScript device with provisional states. Each has synced three profiles with a
 * cluster that was then lost, and has lost its link right after the next cluster reset it. That
 * cluster has another state of {@code changed}, and lacks {@code gone} and the device's {@code
 * own}.
 */
public final class ResetDevices {
  private static final List<String> DEVICES = List.of("scanner", "kiosk");

  private final Release release;
  private final Path folder;

  ResetDevices(Release release, Path folder) {
    this.release = release;
    this.folder = folder;
  }

  /** Runs a step of the Java device on a release's jars. */
  public static void main(String[] args) {
    try (EdgeClient scanner = scanner(args[1], Path.of(args[2]))) {
      if (args[0].equals("sync")) {
        scanner.want("profile", "scanner/");
        scanner.document("profile", "scanner/own").patch(Map.of("by", "device")).verdict().join();
        DeviceTour.await("the profiles arrive", () -> authors(scanner).size() == 3);
        scanner.sync().join();
      } else {
        DeviceTour.await("the reset", () -> !scanner.queue().unsent().isEmpty());
      }
    }
  }

  private static EdgeClient scanner(String gateway, Path folder) {
    return EdgeClient.open(
        DeviceTour.config(gateway, folder.resolve("devices"), "scanner").httpOnly());
  }

  private static List<String> authors(EdgeClient device) {
    return device.query(Query.of("profile")).stream()
        .map(row -> row.view().value().at("/fields/by").asText())
        .toList();
  }

  @SuppressWarnings("try") // the released node is used through HTTP
  void syncWithALostCluster() throws Exception {
    Members lost = new Members(Files.createDirectories(folder.resolve("lost")));
    lost.leaveAlone(1);
    try (ReleasedNode node = ReleasedNode.start(release, lost.config(1))) {
      for (String device : DEVICES) {
        for (String id : List.of("/changed", "/gone")) {
          patch(lost.http(1), path("profile", device + id), Map.of("by", "lost"));
        }
        run(device, "sync", lost.url(1));
      }
    }
  }

  void reset(Members members) throws Exception {
    for (String device : DEVICES) {
      patch(members.http(1), path("profile", device + "/changed"), Map.of("by", "cluster"));
      try (UntilReset link = new UntilReset(members.url(1))) {
        run(device, "reset", link.url());
      }
    }
  }

  private void run(String device, String step, String gateway) throws Exception {
    if (device.equals("scanner")) {
      release.run(folder, ResetDevices.class, step, gateway, folder.toString());
    } else {
      new BrowserRelease(release, gateway, folder).resetStep(step, true, kiosk());
    }
  }

  private Path kiosk() {
    return folder.resolve("devices/kiosk.db");
  }

  /** Opens the Java device with the current client, first without a gateway. */
  void assertJavaDeviceResumes(String gateway) {
    try (EdgeClient scanner = scanner(new Members(folder).url(1), folder)) {
      assertThat(scanner.damage()).isEmpty();
      assertThat(authors(scanner)).containsExactly("lost", "lost", "device");
      assertThat(scanner.document("profile", "scanner/gone").view().isFinal()).isFalse();
    }
    try (EdgeClient scanner = scanner(gateway, folder)) {
      DeviceTour.await(
          "the states are replaced",
          () ->
              scanner.queue().unsent().isEmpty()
                  && authors(scanner).equals(List.of("cluster", "device")));
    }
    assertWrittenOnce(gateway, "scanner");
  }

  void assertJavaScriptDeviceResumes(String gateway) throws Exception {
    new BrowserRelease(release, gateway, folder).resetStep("open", false, kiosk());
    assertWrittenOnce(gateway, "kiosk");
  }

  private static void assertWrittenOnce(String gateway, String device) {
    String history = path("profile", device + "/own") + "/history";
    assertThat(new JsonHttp(gateway).get(history).body().path("total").asInt()).isOne();
  }

  /** A proxy for one device, which fails all requests once it has delivered a reset. */
  private static final class UntilReset implements AutoCloseable {
    private final HttpClient client = HttpClient.newHttpClient();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final HttpServer server;
    private final URI gateway;
    private volatile boolean isCut;

    UntilReset(String gateway) throws IOException {
      this.gateway = URI.create(gateway + "/v1/sync");
      server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
      server.createContext("/", this::forward);
      server.setExecutor(threads);
      server.start();
    }

    String url() {
      return "http://127.0.0.1:" + server.getAddress().getPort();
    }

    private void forward(HttpExchange exchange) throws IOException {
      try (exchange) {
        if (isCut) {
          exchange.sendResponseHeaders(503, -1);
          return;
        }
        HttpRequest.Builder request =
            HttpRequest.newBuilder(gateway)
                .POST(BodyPublishers.ofByteArray(exchange.getRequestBody().readAllBytes()));
        for (String name : List.of("Content-Type", "Content-Encoding", "X-Session-Id")) {
          exchange
              .getRequestHeaders()
              .getOrDefault(name, List.of())
              .forEach(value -> request.header(name, value));
        }
        HttpResponse<byte[]> response =
            client.sendAsync(request.build(), BodyHandlers.ofByteArray()).join();
        if (new String(response.body(), UTF_8).contains("\"reset\"")) {
          isCut = true;
        }
        exchange.sendResponseHeaders(response.statusCode(), 0);
        exchange.getResponseBody().write(response.body());
      }
    }

    @Override
    public void close() {
      server.stop(0);
      threads.shutdownNow();
    }
  }
}
