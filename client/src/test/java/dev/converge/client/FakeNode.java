package dev.converge.client;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/** A node that answers what a test says, and notes what it was asked. */
final class FakeNode implements AutoCloseable {
  /** Answers a request; what it leaves open is cut off. */
  interface Script {
    void answer(FakeNode node, HttpExchange exchange) throws Exception;
  }

  /** Closes the connection without a word: the request has arrived. */
  static final Script LOSES = (node, exchange) -> {};

  /** Says nothing until it is closed. */
  static final Script HANGS = (node, exchange) -> node.closed.await();

  final List<String> asked = new CopyOnWriteArrayList<>();
  private final Semaphore arrived = new Semaphore(0);

  /** Empty for a node that does not name its runs. */
  volatile String run = "run-1";

  volatile Script script;

  /** Whether it responds to health checks by itself, without noting them. */
  volatile boolean isLive;

  private final HttpServer server;
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final CountDownLatch closed = new CountDownLatch(1);

  FakeNode(Script script) throws IOException {
    this.script = script;
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.setExecutor(threads);
    server.createContext("/", this::handle);
    server.start();
  }

  URI url() {
    return URI.create("http://127.0.0.1:" + server.getAddress().getPort());
  }

  private void handle(HttpExchange exchange) throws IOException {
    if (isLive && exchange.getRequestURI().getPath().equals("/health/live")) {
      try (exchange) {
        sign(exchange);
        exchange.sendResponseHeaders(204, -1);
      }
      return;
    }
    asked.add(exchange.getRequestMethod() + " " + exchange.getRequestURI());
    arrived.release();
    exchange.getRequestBody().readAllBytes();
    String meant = exchange.getRequestHeaders().getFirst(Request.RUN);
    try (exchange) {
      if (meant != null && !meant.equals(run)) {
        says(412, "{\"status\":412,\"type\":\"/problems/other-run\"}").answer(this, exchange);
      } else {
        script.answer(this, exchange);
      }
    } catch (Exception e) {
      throw new IOException(e);
    }
  }

  private void sign(HttpExchange exchange) {
    if (!run.isEmpty()) {
      exchange.getResponseHeaders().set(Request.RUN, run);
    }
  }

  /** Answers with a document, and the headers' names and values in turn. */
  static Script says(int status, String body, String... headers) {
    return (node, exchange) -> {
      node.sign(exchange);
      for (int i = 0; i < headers.length; i += 2) {
        exchange.getResponseHeaders().set(headers[i], headers[i + 1]);
      }
      byte[] bytes = body.getBytes(StandardCharsets.UTF_8);
      exchange.sendResponseHeaders(status, bytes.length);
      exchange.getResponseBody().write(bytes);
    };
  }

  /** Returns a script that answers with a store value or a counter state. */
  static Script shows(int value) {
    return says(
        200,
        "{\"key\":\"k\",\"type\":\"gcounter\",\"value\":"
            + value
            + ",\"state\":{\"value\":"
            + value
            + "}}");
  }

  /** Sends events, then says nothing more. */
  static Script streams(String events) {
    return (node, exchange) -> {
      node.sign(exchange);
      exchange.sendResponseHeaders(200, 0);
      exchange.getResponseBody().write(events.getBytes(StandardCharsets.UTF_8));
      exchange.getResponseBody().flush();
      node.closed.await();
    };
  }

  /** Waits for one more request since the last time. */
  void awaitAsked() throws InterruptedException {
    if (!arrived.tryAcquire(20, TimeUnit.SECONDS)) {
      throw new AssertionError("nobody asks; until now: " + asked);
    }
  }

  @Override
  public void close() {
    closed.countDown();
    server.stop(0);
    threads.shutdownNow();
  }
}
