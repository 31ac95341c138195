package dev.converge.multinode.device;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Stands before a node's HTTP API, and does to requests what a bad network does. Thread-safe. */
final class FaultyGate implements Gate {
  private static final Duration LIMIT = Duration.ofSeconds(60);
  private static final int CUT_MILLIS = 1_000;
  private static final int LATE_MILLIS = 2_000;
  private static final Set<String> PASSED =
      Set.of("content-type", "content-encoding", "x-session-id", "accept-encoding", "retry-after");
  private static final HttpClient CLIENT =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  private final HttpServer server;
  private final ExecutorService threads = Executors.newCachedThreadPool(FaultyGate::daemon);
  private final int node;
  private final int other;
  private volatile Fault.@Nullable Rate rate;
  private volatile long cutUntil = System.nanoTime();

  /**
   * Begins without faults.
   *
   * @param node the port of the node behind it
   * @param other the port of the node that second copies go to
   */
  FaultyGate(int node, int other) throws IOException {
    this.node = node;
    this.other = other;
    this.server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 50);
    server.setExecutor(threads);
    server.createContext("/", this::handle);
    server.start();
  }

  private static Thread daemon(Runnable task) {
    Thread thread = new Thread(task, "faulty gate");
    thread.setDaemon(true);
    return thread;
  }

  @Override
  public String url() {
    return "http://127.0.0.1:" + server.getAddress().getPort();
  }

  @Override
  public void fail(Fault.@Nullable Rate next) {
    rate = next;
    cutUntil = System.nanoTime();
  }

  private void handle(HttpExchange exchange) throws IOException {
    try (exchange) {
      Copy copy = Copy.of(exchange);
      Fault.Rate now = rate;
      boolean strikes = now != null && now.strikes();
      Fault fault = now == null || !strikes ? null : now.fault();
      if (fault == Fault.CUT) {
        cutUntil = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(CUT_MILLIS);
      }
      if (System.nanoTime() - cutUntil < 0) {
        return;
      }
      if (fault == Fault.REORDERING && now != null) {
        CompletableFuture.delayedExecutor(now.upTo(LATE_MILLIS), TimeUnit.MILLISECONDS, threads)
            .execute(() -> copy.sendTo(node));
        return;
      }
      boolean isHeard = fault != Fault.LOSS || now == null || now.upTo(2) == 0;
      HttpResponse<byte[]> answer = isHeard ? copy.sendTo(node) : null;
      if (fault == Fault.DOUBLING) {
        copy.sendTo(other);
      }
      if (fault != Fault.LOSS && answer != null) {
        answer(exchange, answer);
      }
    }
  }

  /** A request that can be sent more than once, and to whom one likes. */
  @SuppressWarnings("ArrayRecordComponent") // never compared
  private record Copy(String method, URI path, byte[] body, Map<String, List<String>> headers) {
    static Copy of(HttpExchange exchange) throws IOException {
      return new Copy(
          exchange.getRequestMethod(),
          exchange.getRequestURI(),
          exchange.getRequestBody().readAllBytes(),
          Map.copyOf(exchange.getRequestHeaders()));
    }

    /** Returns the node's answer; null if it does not give one. */
    @Nullable HttpResponse<byte[]> sendTo(int port) {
      HttpRequest.Builder request =
          HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
              .timeout(LIMIT)
              .method(method, BodyPublishers.ofByteArray(body));
      headers.forEach((name, values) -> {
        if (PASSED.contains(name.toLowerCase(Locale.ROOT))) {
          values.forEach(value -> request.header(name, value));
        }
      });
      try {
        return CLIENT.send(request.build(), BodyHandlers.ofByteArray());
      } catch (IOException e) {
        return null; // the device hears as little as from a dead node
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        return null;
      }
    }
  }

  private static void answer(HttpExchange exchange, HttpResponse<byte[]> answer)
      throws IOException {
    answer
        .headers()
        .map()
        .forEach((name, values) -> {
          if (PASSED.contains(name)) {
            exchange.getResponseHeaders().put(name, List.copyOf(values));
          }
        });
    exchange.sendResponseHeaders(
        answer.statusCode(), answer.body().length == 0 ? -1 : answer.body().length);
    exchange.getResponseBody().write(answer.body());
  }

  @Override
  public void close() {
    server.stop(0);
    threads.shutdownNow();
  }
}
