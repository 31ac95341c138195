package dev.converge.node.sync;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.sun.net.httpserver.HttpServer;
import com.typesafe.config.ConfigFactory;
import dev.converge.node.ConvergeNode;
import dev.converge.node.config.NodeConfig.Endpoint;
import dev.converge.node.config.NodeConfig.Peer;
import dev.converge.node.config.internal.HttpAccess;
import dev.converge.node.console.Browser;
import dev.converge.node.testing.Loopback;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a browser lets pages of other origins do with a node, where one is installed. */
@Tag("integration")
class OriginsInBrowserTest {
  /** Tries each door, and shows what came of it. */
  private static final String PAGE =
      """
      <!DOCTYPE html><pre id="told"></pre><script>
      const told = {};
      const tell = (door, what) => {
        told[door] = told[door] || what;
        document.getElementById('told').textContent =
          ['post', 'get', 'events', 'socket'].map(one => one + '=' + told[one]).join(' ');
      };
      const send = {method: 'POST', headers: {'content-type': 'application/json', 'Idempotency-Key': 'k'},
        body: '{"type":"gset","op":"add","element":"a"}'};
      fetch('http://NODE/v1/data/k', send)
        .then(answer => tell('post', answer.headers.has('Converge-Context') ? answer.status : 'no header'))
        .catch(() => tell('post', 'no'))
        .then(() => fetch('http://NODE/v1/cluster'))
        .then(answer => tell('get', answer.status))
        .catch(() => tell('get', 'no'));
      const events = new EventSource('http://NODE/v1/data/k/changes');
      events.onmessage = () => tell('events', 'yes');
      events.onerror = () => tell('events', 'no');
      const socket = new WebSocket('ws://NODE/v1/stream');
      socket.onopen = () => socket.send('{"subscribe":"k","key":"k"}');
      socket.onmessage = () => tell('socket', 'yes');
      socket.onerror = () => tell('socket', 'no');
      </script>
      """;

  @TempDir private Path folder;

  private static HttpServer site(Endpoint node) throws IOException {
    HttpServer site =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    byte[] page = PAGE.replace("NODE", node.toString()).getBytes(UTF_8);
    site.createContext(
        "/",
        exchange -> {
          exchange.getResponseHeaders().set("Content-Type", "text/html; charset=UTF-8");
          exchange.sendResponseHeaders(200, page.length);
          exchange.getResponseBody().write(page);
          exchange.close();
        });
    site.start();
    return site;
  }

  private static String origin(HttpServer site) {
    return "http://127.0.0.1:" + site.getAddress().getPort();
  }

  private String told(Path program, HttpServer site) throws Exception {
    Path profile = Files.createTempDirectory(folder, "profile");
    try (Browser browser = Browser.open(program, profile, URI.create(origin(site) + "/"))) {
      String told = "document.getElementById('told').textContent";
      return browser.await(told + ".includes('undefined') ? '' : " + told, "socket=");
    }
  }

  @Test
  void aPageOfAConfiguredOriginUsesAllDoorsAndAnotherNone() throws Exception {
    Optional<Path> program = Browser.installed();
    assumeTrue(program.isPresent(), "there is no chromium on the PATH, so no page is tried");
    Peer self = Loopback.peer("node-1");
    HttpServer own = site(self.http());
    HttpServer foreign = site(self.http());
    ConvergeNode node =
        ConvergeNode.start(
            Loopback.config(self, folder.resolve("data"))
                .httpAccess(new HttpAccess(100, Set.of(origin(own)), Set.of()))
                .build(),
            ConfigFactory.empty());
    try {
      assertThat(told(program.get(), own)).isEqualTo("post=200 get=200 events=yes socket=yes");
      assertThat(told(program.get(), foreign)).isEqualTo("post=no get=no events=no socket=no");
    } finally {
      node.stop();
      own.stop(0);
      foreign.stop(0);
    }
  }
}
