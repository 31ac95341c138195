package dev.converge.node.http.listener;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import dev.converge.node.cli.local.FreePorts;
import dev.converge.node.config.TlsConfig;
import dev.converge.node.security.CaCertificates;
import dev.converge.node.security.CertificateAuthority;
import dev.converge.node.security.NodeTls;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.WebSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.http.javadsl.model.AttributeKeys;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpEntities;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.stream.javadsl.Flow;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Connections as clients on real sockets see them, with and without TLS. */
@Timeout(90)
class HttpListenerTest {
  private static final String PLAIN = "plain";
  private static final String TLS_12 = "TLSv1.2";
  private static final String TLS_13 = "TLSv1.3";
  private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();
  private static final Pattern LENGTH = Pattern.compile("Content-Length: (\\d+)");

  private static ActorSystem system;
  private static NodeTls tls;
  private static SSLContext clients;

  @BeforeAll
  static void start(@TempDir Path folder) throws IOException {
    CertificateAuthority.in(folder).issueNode("node", List.of("127.0.0.1"));
    Path authority = folder.resolve("ca.crt");
    tls =
        NodeTls.of(
            new TlsConfig(
                folder.resolve("node.crt"),
                folder.resolve("node.key"),
                authority,
                Duration.ofHours(1),
                Set.of()));
    clients = CaCertificates.trusting(authority);
    system = ActorSystem.create("listener");
  }

  @AfterAll
  static void stop() {
    system.terminate();
  }

  private static final class Server implements AutoCloseable {
    final int port = FreePorts.row(1, new Random());
    final Semaphore waiting = new Semaphore(0);
    final Semaphore opened = new Semaphore(0);
    final Semaphore closed = new Semaphore(0);
    final CompletableFuture<HttpResponse> slow = new CompletableFuture<>();
    final String protocol;
    final HttpListener listener;
    volatile boolean isFull;

    Server(ActorSystem on, String protocol) throws IOException {
      this.protocol = protocol;
      this.listener =
          new HttpListener(
              on,
              "127.0.0.1",
              port,
              protocol.equals(PLAIN) ? Optional.empty() : Optional.of(tls::serverForAll),
              this::answer,
              more -> (more < 0 ? closed : opened).release(),
              () -> isFull);
    }

    private CompletionStage<HttpResponse> answer(HttpRequest request) {
      return switch (request.getUri().path()) {
        case "/slow" -> {
          waiting.release();
          yield slow;
        }
        case "/who" ->
            completedFuture(
                HttpResponse.create()
                    .withEntity(
                        request.getUri().scheme()
                            + " from "
                            + request
                                .getAttribute(AttributeKeys.remoteAddress)
                                .orElseThrow()
                                .getPort()));
        case "/socket" ->
            completedFuture(
                request
                    .getAttribute(AttributeKeys.webSocketUpgrade)
                    .orElseThrow()
                    .handleMessagesWith(Flow.create()));
        default ->
            request.entity().toStrict(60_000, system).thenApply(HttpResponse.create()::withEntity);
      };
    }

    Socket connect() throws IOException {
      return over(new Socket(LOOPBACK, port));
    }

    Socket over(Socket socket) throws IOException {
      socket.setSoTimeout(60_000);
      socket.setTcpNoDelay(true);
      if (protocol.equals(PLAIN)) {
        return socket;
      }
      SSLSocket encrypted =
          (SSLSocket) clients.getSocketFactory().createSocket(socket, "127.0.0.1", port, true);
      encrypted.setEnabledProtocols(new String[] {protocol});
      return encrypted;
    }

    @Override
    public void close() {
      listener.stop(Duration.ZERO).toCompletableFuture().join();
    }
  }

  private static String post(String path, String body) {
    return "POST "
        + path
        + " HTTP/1.1\r\nHost: here\r\nContent-Length: "
        + body.length()
        + "\r\n\r\n"
        + body;
  }

  private static void send(Socket socket, String requests) throws IOException {
    socket.getOutputStream().write(requests.getBytes(ISO_8859_1));
  }

  private static String nextBody(Socket socket) throws IOException {
    StringBuilder head = new StringBuilder();
    while (head.indexOf("\r\n\r\n") < 0) {
      int next = socket.getInputStream().read();
      assertThat(next).as("the byte after '%s'", head).isNotNegative();
      head.append((char) next);
    }
    Matcher length = LENGTH.matcher(head);
    assertThat(length.find()).as("%s", head).isTrue();
    return new String(
        socket.getInputStream().readNBytes(Integer.parseInt(length.group(1))), ISO_8859_1);
  }

  private static String untilClosed(Socket socket) throws IOException {
    return new String(socket.getInputStream().readAllBytes(), ISO_8859_1);
  }

  private static void assertEchoes(Socket socket, String body) throws IOException {
    send(socket, post("/echo", body));
    assertThat(nextBody(socket).equals(body)).as("an echo of %d bytes", body.length()).isTrue();
  }

  private static String noise(int size) {
    byte[] bytes = new byte[size];
    new Random(size).nextBytes(bytes);
    return new String(bytes, ISO_8859_1);
  }

  @ParameterizedTest
  @ValueSource(strings = {PLAIN, TLS_12, TLS_13})
  void oneConnectionCarriesBodiesOfAnySizeAndPipelinedRequests(String protocol) throws Exception {
    try (Server server = new Server(system, protocol);
        Socket socket = server.connect()) {
      for (int size : new int[] {0, 1, 16_383, 16_384, 16_385, 3_000_000, 5}) {
        assertEchoes(socket, noise(size));
      }
      send(socket, post("/echo", "first") + post("/who", "") + post("/echo", "third"));
      assertThat(nextBody(socket)).isEqualTo("first");
      assertThat(nextBody(socket))
          .isEqualTo(
              (protocol.equals(PLAIN) ? "http" : "https") + " from " + socket.getLocalPort());
      assertThat(nextBody(socket)).isEqualTo("third");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {TLS_12, TLS_13})
  void recordsMayComeByteByByteAndKeysMayChange(String protocol) throws Exception {
    try (Server server = new Server(system, protocol);
        SSLSocket socket = (SSLSocket) server.over(byteByByte(server.port))) {
      assertEchoes(socket, noise(2_000));
      socket.startHandshake();
      assertEchoes(socket, "while the keys change");
      assertEchoes(socket, "with new keys");
    }
  }

  private static Socket byteByByte(int port) throws IOException {
    return new Socket(LOOPBACK, port) {
      @Override
      public OutputStream getOutputStream() throws IOException {
        return new FilterOutputStream(super.getOutputStream());
      }
    };
  }

  @Test
  void aFailedHandshakeIsToldWhyAndFreesItsConnection() throws Exception {
    try (Server server = new Server(system, TLS_12)) {
      try (Socket unencrypted = new Socket(LOOPBACK, server.port)) {
        send(unencrypted, post("/echo", "in the clear"));
        assertThat(untilClosed(unencrypted)).doesNotContain("in the clear");
      }
      try (SSLSocket picky = (SSLSocket) server.connect()) {
        picky.setEnabledCipherSuites(new String[] {"TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256"});
        assertThatThrownBy(picky::startHandshake).hasMessageContaining("handshake_failure");
      }
      try (Socket half = new Socket(LOOPBACK, server.port)) {
        half.getOutputStream().write(new byte[] {22, 3, 3, 1});
      }
      server.closed.acquire(3);
      try (Socket socket = server.connect()) {
        assertEchoes(socket, "still served");
      }
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {PLAIN, TLS_12, TLS_13})
  void aClientThatLeavesASilentStreamFreesItsConnection(String protocol) throws Exception {
    try (Server server = new Server(system, protocol)) {
      Source<ByteString, ?> events =
          Source.single(ByteString.fromString("!")).concat(Source.never());
      server.slow.complete(
          HttpResponse.create()
              .withEntity(HttpEntities.createChunked(ContentTypes.TEXT_PLAIN_UTF8, events)));
      try (Socket socket = server.connect()) {
        send(socket, post("/slow", ""));
        for (int next = 0; next != '!'; next = socket.getInputStream().read()) {
          assertThat(next).isNotNegative();
        }
        socket.getInputStream().skipNBytes(2);
        socket.setSoTimeout(0);
      }
      assertThat(server.closed.tryAcquire(30, TimeUnit.SECONDS)).isTrue();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {PLAIN, TLS_13})
  void stoppingClosesIdleConnectionsAndLetsRunningRequestsEnd(String protocol) throws Exception {
    try (Server server = new Server(system, protocol);
        Socket idle = server.connect();
        Socket busy = server.connect()) {
      assertEchoes(idle, "before");
      send(busy, post("/slow", ""));
      server.waiting.acquire();

      CompletableFuture<?> stopped =
          server.listener.stop(Duration.ofMinutes(1)).toCompletableFuture();
      assertThat(untilClosed(idle)).isEmpty();
      assertThatThrownBy(server::connect).isInstanceOf(ConnectException.class);
      assertThat(stopped).isNotDone();

      String large = noise(8_000_000);
      server.slow.complete(HttpResponse.create().withEntity(large.getBytes(ISO_8859_1)));
      stopped.get();
      String answer = untilClosed(busy);
      assertThat(answer.substring(0, 300)).contains("200 OK", "Connection: close");
      assertThat(answer.endsWith(large)).as("all of the answer").isTrue();
    }
  }

  @Test
  void aFullServerClosesAnIdleConnectionForANewOneAndNeverABusyOne() throws Exception {
    try (Server server = new Server(system, PLAIN);
        Socket busy = server.connect();
        Socket idle = server.connect()) {
      send(busy, "GET /slow HTTP/1.1\r\nHost: x\r\n\r\n");
      server.waiting.acquire();
      server.opened.acquire(2);
      server.isFull = true;
      try (Socket next = server.connect()) {
        assertThat(untilClosed(idle)).isEmpty();
        send(next, "GET /slow HTTP/1.1\r\nHost: x\r\n\r\n");
        server.waiting.acquire();
        try (Socket refused = server.connect()) {
          assertThat(untilClosed(refused)).isEmpty();
        }
        server.slow.complete(HttpResponse.create().withEntity("done"));
        assertThat(List.of(nextBody(busy), nextBody(next))).containsOnly("done");
      }
    }
  }

  @Test
  void aRequestThatOutlastsTheStopGetsA503() throws Exception {
    try (Server server = new Server(system, TLS_13);
        Socket socket = server.connect()) {
      send(socket, post("/slow", ""));
      server.waiting.acquire();
      server.listener.stop(Duration.ofMillis(10)).toCompletableFuture().get();
      assertThat(untilClosed(socket)).startsWith("HTTP/1.1 503");
    }
  }

  @Test
  void aSilentConnectionMakesRoomAfterTheIdleTimeout() throws Exception {
    ActorSystem impatient =
        ActorSystem.create(
            "impatient",
            ConfigFactory.parseString(
                "pekko.http.server { idle-timeout = 200ms, request-timeout = 100ms }"));
    try (Server server = new Server(impatient, TLS_13);
        Socket silent = new Socket(LOOPBACK, server.port)) {
      assertThatThrownBy(() -> untilClosed(silent)).hasMessageContaining("reset");
      server.closed.acquire();
    } finally {
      impatient.terminate();
    }
  }

  @Test
  void aWebSocketRunsAndClosesOverTls() throws Exception {
    CompletableFuture<String> echo = new CompletableFuture<>();
    CompletableFuture<Integer> closed = new CompletableFuture<>();
    WebSocket.Listener listener =
        new WebSocket.Listener() {
          private final StringBuilder text = new StringBuilder();

          @Override
          public CompletionStage<?> onText(WebSocket socket, CharSequence part, boolean isLast) {
            text.append(part);
            socket.request(1);
            return completedFuture(isLast && echo.complete(text.toString()));
          }

          @Override
          public CompletionStage<?> onClose(WebSocket socket, int status, String reason) {
            return completedFuture(closed.complete(status));
          }
        };
    try (Server server = new Server(system, TLS_13)) {
      WebSocket socket =
          HttpClient.newBuilder()
              .sslContext(clients)
              .build()
              .newWebSocketBuilder()
              .buildAsync(URI.create("wss://127.0.0.1:" + server.port + "/socket"), listener)
              .get();
      // Wait until the HTTP side has ended, which must leave the socket open.
      server.closed.acquire();
      String text = "0123456789".repeat(10_000);
      socket.sendText(text, true).get();
      assertThat(echo.get()).isEqualTo(text);
      socket.sendClose(WebSocket.NORMAL_CLOSURE, "").get();
      assertThat(closed.get()).isEqualTo(WebSocket.NORMAL_CLOSURE);
    }
  }
}
