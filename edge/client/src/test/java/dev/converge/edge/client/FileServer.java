package dev.converge.edge.client;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.converge.crdt.internal.Sha256;
import dev.converge.node.json.Json;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** The file route of a node, on the loopback interface. */
final class FileServer implements AutoCloseable {
  private final HttpServer server;
  private final Map<String, ByteArrayOutputStream> files = new ConcurrentHashMap<>();
  final AtomicInteger received = new AtomicInteger();
  final AtomicInteger downloads = new AtomicInteger();

  /** The number of further transfers whose connection breaks. */
  final AtomicInteger disconnects = new AtomicInteger();

  volatile boolean isFull;

  FileServer() {
    try {
      server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    server.createContext("/v1/entities/", this::handle);
    server.start();
  }

  String address() {
    return "http://127.0.0.1:" + server.getAddress().getPort();
  }

  byte[] stored(String hash) {
    return file(hash).toByteArray();
  }

  private ByteArrayOutputStream file(String hash) {
    return files.computeIfAbsent(hash, same -> new ByteArrayOutputStream());
  }

  private void handle(HttpExchange exchange) throws IOException {
    try (exchange) {
      String path = exchange.getRequestURI().getRawPath();
      String hash = path.substring(path.lastIndexOf('/') + 1);
      if (exchange.getRequestMethod().equals("PUT")) {
        append(exchange, hash);
      } else if (isComplete(hash)) {
        serve(exchange, stored(hash), exchange.getRequestHeaders().getFirst("Range"));
      } else {
        answer(exchange, 404, Json.object().put("type", "/problems/file-missing"));
      }
    }
  }

  private boolean isComplete(String hash) {
    return Sha256.hex(stored(hash)).equals(hash);
  }

  private boolean breaks() {
    return disconnects.getAndUpdate(left -> Math.max(0, left - 1)) > 0;
  }

  private void append(HttpExchange exchange, String hash) throws IOException {
    byte[] body = exchange.getRequestBody().readAllBytes();
    received.addAndGet(body.length);
    ByteArrayOutputStream file = file(hash);
    String offset = exchange.getRequestHeaders().getFirst("Upload-Offset");
    ObjectNode json = Json.object();
    if (isFull) {
      answer(exchange, 507, json.put("type", "/problems/quota-exceeded"));
    } else if (body.length > 0 && !String.valueOf(file.size()).equals(offset)) {
      answer(exchange, 409, json.put("type", "/problems/wrong-offset").put("offset", file.size()));
    } else {
      file.writeBytes(body);
      if (body.length == 0 || !breaks()) {
        boolean isComplete = isComplete(hash);
        json.put("offset", file.size()).put("complete", isComplete).put("safe", isComplete);
        answer(exchange, 200, json);
      }
    }
  }

  private void serve(HttpExchange exchange, byte[] content, @Nullable String range)
      throws IOException {
    downloads.incrementAndGet();
    int from = range == null ? 0 : Integer.parseInt(range.replaceAll("bytes=|-.*", ""));
    int length = content.length - from;
    exchange.sendResponseHeaders(range == null ? 200 : 206, 0);
    exchange.getResponseBody().write(content, from, breaks() ? length / 2 : length);
  }

  private static void answer(HttpExchange exchange, int status, ObjectNode json)
      throws IOException {
    byte[] body = Json.write(json);
    exchange.sendResponseHeaders(status, body.length);
    exchange.getResponseBody().write(body);
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
