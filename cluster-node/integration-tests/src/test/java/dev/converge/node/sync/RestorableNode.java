package dev.converge.node.sync;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import com.typesafe.config.ConfigFactory;
import dev.converge.node.ConvergeNode;
import dev.converge.node.config.NodeConfig;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/**
 * A node whose files a test in another process can have copied, by {@code GET /copy}, and replaced
 * with that copy, by {@code GET /put-back}. The node is stopped meanwhile.
 */
final class RestorableNode implements AutoCloseable {
  private final NodeConfig config;
  private final HttpServer control;
  private volatile ConvergeNode node;

  RestorableNode(NodeConfig config) throws Exception {
    this.config = config;
    this.node = ConvergeNode.start(config, ConfigFactory.empty());
    this.control = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    control.createContext("/", this::answer);
    control.start();
  }

  String controlUrl() {
    return "http://127.0.0.1:" + control.getAddress().getPort();
  }

  private void answer(HttpExchange exchange) throws IOException {
    Path data = config.dataDir();
    Path copy = data.resolveSibling("copy");
    try (exchange) {
      node.stop();
      if (exchange.getRequestURI().getPath().equals("/copy")) {
        copy(data, copy);
      } else {
        Files.move(data, data.resolveSibling("replaced"));
        Files.move(copy, data);
      }
      node = ConvergeNode.start(config, ConfigFactory.empty());
      exchange.sendResponseHeaders(204, -1);
    } catch (Exception e) {
      throw new IOException("the node did not restart", e);
    }
  }

  private static void copy(Path from, Path to) throws IOException {
    try (Stream<Path> files = Files.walk(from)) {
      for (Path file : files.toList()) {
        Files.copy(file, to.resolve(from.relativize(file)));
      }
    }
  }

  @Override
  public void close() {
    control.stop(0);
    node.stop();
  }
}
