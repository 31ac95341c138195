package dev.converge.node.http.listener;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.typesafe.config.ConfigFactory;
import dev.converge.node.config.TlsConfig;
import dev.converge.node.http.message.Body;
import dev.converge.node.http.message.HttpRequest;
import dev.converge.node.http.message.HttpResponse;
import dev.converge.node.http.message.MediaTypes;
import dev.converge.node.security.CaCertificates;
import dev.converge.node.security.CertificateAuthority;
import dev.converge.node.security.NodeTls;
import dev.converge.node.testing.Loopback;
import io.netty.bootstrap.ServerBootstrap;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.net.http.WebSocket;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

/** Connections as clients on real sockets see them, with and without TLS. */
@Timeout(90)
class HttpListenerTest {
  private static final String PLAIN = "plain";
  private static final String TLS_12 = "TLSv1.2";
  private static final String TLS_13 = "TLSv1.3";
  private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();
  private static final Pattern LENGTH = Pattern.compile("Content-Length: (\\d+)");

  private static final String CHUNKED =
      "POST /echo HTTP/1.1\r\nHost: here\r\nTransfer-Encoding: chunked\r\n\r\n";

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
    system = system("converge.http.http2 = on");
  }

  private static ActorSystem system(String settings) {
    return ActorSystem.create(
        "listener",
        ConfigFactory.parseString(settings)
            .withFallback(ConfigFactory.parseResources("converge-http.conf"))
            .withFallback(ConfigFactory.load()));
  }

  @AfterAll
  static void stop() {
    system.terminate();
  }

  private static final class Server implements HttpListener.Handler, AutoCloseable {
    final int port = Loopback.port();
    final Semaphore waiting = new Semaphore(0);
    final Semaphore opened = new Semaphore(0);
    final Semaphore closed = new Semaphore(0);
    final CompletableFuture<HttpResponse> slow = new CompletableFuture<>();
    final String protocol;
    final HttpListener listener;
    volatile boolean isFull;
    volatile Runnable onAccept = () -> {};

    Server(ActorSystem on, String protocol) throws IOException {
      this.protocol = protocol;
      this.listener =
          new HttpListener(
              on,
              "127.0.0.1",
              port,
              protocol.equals(PLAIN) ? Optional.empty() : Optional.of(tls::serverForAll),
              this);
    }

    @Override
    public CompletionStage<HttpResponse> handle(HttpRequest request) {
      return switch (request.target().path()) {
        case "/slow" -> {
          waiting.release();
          yield slow;
        }
        case "/who" ->
            completedFuture(
                text(
                    (request.tls().isPresent() ? "https" : "http")
                        + " from "
                        + request.address().orElseThrow().getHostAddress()));
        case "/socket" -> completedFuture(HttpResponse.webSocket(Echo::new));
        default -> {
          ByteArrayOutputStream body = new ByteArrayOutputStream();
          yield request
              .content()
              .read(Duration.ofMinutes(1), body::writeBytes)
              .handle((done, error) ->
                  HttpResponse.create()
                      .withStatus(error == null ? 200 : 400)
                      .withBody(MediaTypes.OCTET_STREAM, body.toByteArray()));
        }
      };
    }

    @Override
    public HttpResponse timedOut(HttpRequest request) {
      return text("late").withStatus(503);
    }

    @Override
    public HttpResponse malformed(int status, String title, String detail) {
      return text(detail).withStatus(status);
    }

    @Override
    public void opened(int more) {
      (more < 0 ? closed : opened).release();
    }

    @Override
    public boolean isFull() {
      onAccept.run();
      return isFull;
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

  private static HttpResponse text(String body) {
    return HttpResponse.create().withBody("text/plain", body.getBytes(ISO_8859_1));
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
          .isEqualTo((protocol.equals(PLAIN) ? "http" : "https") + " from 127.0.0.1");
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
          HttpResponse.create().withBody(Body.chunked("text/plain; charset=UTF-8", events)));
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
      server.slow.complete(
          HttpResponse.create().withBody(MediaTypes.OCTET_STREAM, large.getBytes(ISO_8859_1)));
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
        server.slow.complete(text("done"));
        assertThat(List.of(nextBody(busy), nextBody(next))).containsOnly("done");
      }
    }
  }

  @Test
  void socketsThatWaitForABusyThreadCauseNoWarningWhenTheSystemEnds() throws Exception {
    Logger log = (Logger) LoggerFactory.getLogger(ServerBootstrap.class);
    ListAppender<ILoggingEvent> warnings = new ListAppender<>();
    warnings.start();
    log.addAppender(warnings);
    ActorSystem ending = system("");
    CompletableFuture<Thread> busy = new CompletableFuture<>();
    CompletableFuture<Void> resume = new CompletableFuture<>();
    List<Socket> callers = new ArrayList<>();
    try (Server server = new Server(ending, PLAIN)) {
      server.onAccept =
          () -> {
            busy.complete(Thread.currentThread());
            resume.join();
          };
      // More sockets than threads, so that some wait in a queue.
      for (int i = 0; i < Runtime.getRuntime().availableProcessors() + 16; i++) {
        callers.add(server.connect());
      }
      Thread worker = busy.get();

      ending.terminate();
      ending.getWhenTerminated().toCompletableFuture().get();
      resume.complete(null);

      worker.join();
      assertThat(warnings.list).isEmpty();
    } finally {
      resume.complete(null);
      ending.terminate();
      log.detachAppender(warnings);
      for (Socket caller : callers) {
        caller.close();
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
        system("pekko.http.server { idle-timeout = 200ms, request-timeout = 100ms }");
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

  static Stream<Arguments> malformed() {
    String line = "GET / HTTP/1.1\r\n";
    String start = line + "Host: here\r\n";
    return Stream.of(
        Arguments.of(400, line + "\r\n"),
        Arguments.of(400, start + "Host: there\r\n\r\n"),
        Arguments.of(400, start + "Name: secret\rContent-Length: 1\r\n\r\n"),
        Arguments.of(400, start + "Name: sec\0ret\r\n\r\n"),
        Arguments.of(400, start + "Name : secret\r\n\r\n"),
        Arguments.of(400, start + "Name: secret\r\n".repeat(64) + "\r\n"),
        Arguments.of(400, start + "Content-Length: 1\r\nContent-Length: 2\r\n\r\nab"),
        Arguments.of(
            400, start + "Content-Length: 5\r\nTransfer-Encoding: chunked\r\n\r\n0\r\n\r\n"),
        Arguments.of(400, start + "Transfer-Encoding: gzip\r\n\r\n"),
        Arguments.of(400, post("/secret%zz", "")),
        Arguments.of(400, post("http://there/secret", "")),
        Arguments.of(414, post("/" + "secret".repeat(100_000), "")),
        Arguments.of(431, start + "Name: " + "secret".repeat(6_000) + "\r\n\r\n"),
        Arguments.of(431, start + "Name: " + "secret".repeat(100_000) + "\r\n\r\n"),
        Arguments.of(501, "SECRET / HTTP/1.1\r\nHost: here\r\n\r\n"),
        Arguments.of(505, "GET / HTTP/1.2\r\nHost: here\r\n\r\n"));
  }

  @ParameterizedTest(name = "{index}: {0}")
  @MethodSource("malformed")
  void aMalformedRequestIsRefusedInItsTurnWithoutBeingQuoted(int status, String request)
      throws Exception {
    try (Server server = new Server(system, PLAIN);
        Socket socket = server.connect()) {
      send(socket, post("/echo", "first") + request + post("/echo", "never"));
      assertThat(nextBody(socket)).isEqualTo("first");
      assertThat(untilClosed(socket))
          .startsWith("HTTP/1.1 " + status)
          .contains("Connection: close")
          .doesNotContainIgnoringCase("secret")
          .doesNotContain("never");
    }
  }

  @Test
  void aClientThatHasClosedItsSideStillGetsItsResponses() throws Exception {
    try (Server server = new Server(system, PLAIN);
        Socket socket = server.connect()) {
      send(socket, post("/slow", "") + post("/echo", "second"));
      socket.shutdownOutput();
      server.waiting.acquire();
      server.slow.complete(text("first"));
      assertThat(nextBody(socket)).isEqualTo("first");
      assertThat(untilClosed(socket)).endsWith("second");
    }
  }

  @Test
  void aBodyMayFollowAnInvitationOrComeInChunksAndMustBeComplete() throws Exception {
    String start = "POST /echo HTTP/1.1\r\nHost: here\r\n";
    try (Server server = new Server(system, PLAIN);
        Socket socket = server.connect()) {
      send(socket, start + "Expect: 100-continue\r\nTransfer-Encoding: chunked\r\n\r\n");
      String invitation = "HTTP/1.1 100 Continue\r\n\r\n";
      assertThat(socket.getInputStream().readNBytes(invitation.length()))
          .asString(ISO_8859_1)
          .isEqualTo(invitation);
      send(socket, "2\r\nab\r\n1\r\nc\r\n0\r\n\r\n");
      assertThat(nextBody(socket)).isEqualTo("abc");
      send(socket, start + "Content-Length: 9\r\n\r\nhalf");
      socket.shutdownOutput();
      assertThat(untilClosed(socket)).startsWith("HTTP/1.1 400");
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theSizesOfChunksMayBePadded(boolean isByteByByte) throws Exception {
    String likeSizes = "1 \r\n".repeat(isByteByByte ? 5 : 20_000);
    String request =
        CHUNKED
            + "2  \r\nab\r\n"
            + "001 ;a=b\r\nc\r\n"
            + String.format(Locale.ROOT, "%-8x\r\n%s\r\n", likeSizes.length(), likeSizes)
            + "0\t\r\nTrailer-Name: 1\r\n\r\n";
    try (Server server = new Server(system, PLAIN);
        Socket socket = isByteByByte ? server.over(byteByByte(server.port)) : server.connect()) {
      send(socket, request + post("/echo", "1 \r\n") + CHUNKED + "1 \r\nd\r\n0 \r\n\r\n");
      assertThat(nextBody(socket).equals("abc" + likeSizes)).as("the echo").isTrue();
      assertThat(nextBody(socket)).isEqualTo("1 \r\n");
      assertThat(nextBody(socket)).isEqualTo("d");
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "1\na\r\n",
        "1 \na\r\n",
        "1;x\na\r\n",
        "1\r\na\n",
        "0 1\r\na\r\n",
        " \r\n",
        "1 \r \r\na\r\n",
        "10000000000000001 \r\na\r\n"
      })
  void aChunkThatAProxyMayReadDifferentlyEndsTheConnection(String chunk) throws Exception {
    try (Server server = new Server(system, PLAIN);
        Socket socket = server.connect()) {
      send(socket, CHUNKED + chunk + "0\r\n\r\n" + post("/echo", "never"));
      assertThat(untilClosed(socket)).startsWith("HTTP/1.1 400").doesNotContain("never");
    }
  }

  @Test
  void aStreamThatFailsDoesNotLookComplete() throws Exception {
    try (Server server = new Server(system, PLAIN);
        Socket socket = server.connect()) {
      server.slow.complete(
          HttpResponse.create()
              .withBody(Body.chunked("text/plain", Source.failed(new IllegalStateException()))));
      send(socket, post("/slow", ""));
      assertThat(untilClosed(socket))
          .contains("Transfer-Encoding: chunked")
          .doesNotEndWith("\r\n0\r\n\r\n");
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"GET /who HTTP/1.0", "GET http://here/who HTTP/1.0", "GET /who HTTP/1.0\r\nHost:"})
  void aHealthCheckInHttp10NeedsNoHost(String head) throws Exception {
    try (Server server = new Server(system, PLAIN);
        Socket socket = server.connect()) {
      send(socket, head + "\r\n\r\n");
      assertThat(untilClosed(socket)).contains(" 200 OK").endsWith("http from 127.0.0.1");
    }
  }

  @Test
  void aClientOfHttp10GetsAStreamWithoutChunks() throws Exception {
    try (Server server = new Server(system, PLAIN);
        Socket socket = server.connect()) {
      server.slow.complete(
          HttpResponse.create()
              .withBody(Body.chunked("text/plain", Source.single(ByteString.fromString("all")))));
      send(socket, "GET /slow HTTP/1.0\r\nHost: here\r\nConnection: keep-alive\r\n\r\n");
      assertThat(untilClosed(socket)).doesNotContain("chunked").endsWith("\r\n\r\nall");
    }
  }

  @Test
  void http2CarriesRequestsSideBySideAndStreamsAsFastAsTheyAreRead() throws Exception {
    HttpClient client = HttpClient.newBuilder().sslContext(clients).build();
    try (Server server = new Server(system, TLS_13)) {
      URI base = URI.create("https://127.0.0.1:" + server.port);
      var who =
          client.send(
              java.net.http.HttpRequest.newBuilder(base.resolve("/who")).build(),
              BodyHandlers.ofString());
      assertThat(who.version()).isEqualTo(HttpClient.Version.HTTP_2);
      assertThat(who.body()).isEqualTo("https from 127.0.0.1");

      var endless =
          client.sendAsync(
              java.net.http.HttpRequest.newBuilder(base.resolve("/slow")).build(),
              BodyHandlers.ofInputStream());
      server.waiting.acquire();
      List<CompletableFuture<Boolean>> echoes = new ArrayList<>();
      for (int size : new int[] {1, 16_385, 3_000_000, 70_000}) {
        String body = noise(size);
        var post =
            java.net.http.HttpRequest.newBuilder(base.resolve("/echo"))
                .POST(BodyPublishers.ofString(body, ISO_8859_1));
        echoes.add(
            client
                .sendAsync(post.build(), BodyHandlers.ofString(ISO_8859_1))
                .thenApply(echo -> echo.body().equals(body)));
      }
      assertThat(echoes).allMatch(CompletableFuture::join);
      assertThat(server.opened.availablePermits()).as("connections").isOne();

      AtomicLong produced = new AtomicLong();
      CompletableFuture<Boolean> ended = new CompletableFuture<>();
      Source<ByteString, ?> pieces =
          Source.repeat(ByteString.fromString("x".repeat(1 << 10)))
              .wireTap(piece -> produced.addAndGet(piece.size()))
              .watchTermination(
                  (none, end) -> end.whenComplete((done, error) -> ended.complete(true)));
      server.slow.complete(HttpResponse.create().withBody(Body.chunked("text/plain", pieces)));
      try (InputStream body = endless.get().body()) {
        assertThat(body.readNBytes(1 << 20)).hasSize(1 << 20);
      }
      assertThat(ended.get()).as("the stream ends with its reader").isTrue();
      assertThat(produced.get()).isLessThan(64 << 20);
    }
  }

  @Test
  void withoutTlsHttp2NeedsItsPrefaceAndItsSetting() throws Exception {
    String preface = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n";
    try (Server server = new Server(system, PLAIN);
        Socket socket = server.over(byteByByte(server.port))) {
      // Empty settings, and the headers :method GET, :scheme http, :path /who, :authority here.
      send(socket, preface + "\0\0\0\4\0\0\0\0\0" + "\0\0\16\1\5\0\0\0\1\202\206\4\4/who\1\4here");
      DataInputStream in = new DataInputStream(socket.getInputStream());
      String data = "";
      while (data.isEmpty()) {
        int lengthAndType = in.readInt();
        in.skipNBytes(5);
        byte[] payload = in.readNBytes(lengthAndType >>> 8);
        data = (lengthAndType & 0xFF) == 0 ? new String(payload, ISO_8859_1) : "";
      }
      assertThat(data).isEqualTo("http from 127.0.0.1");
    }
    ActorSystem plain = system("");
    try (Server server = new Server(plain, PLAIN);
        Socket socket = server.connect()) {
      send(socket, preface);
      assertThat(untilClosed(socket)).startsWith("HTTP/1.1 505").contains("converge.http.http2");
    } finally {
      plain.terminate();
    }
  }

  @Test
  void theSettingsOfPekkoHttpApply() throws Exception {
    ActorSystem configured =
        system(
            """
            pekko.http.server {
              server-header = shop, default-host-header = here, request-timeout = infinite
              socket-options { tcp-keep-alive = on, so-send-buffer-size = 64 KiB, so-traffic-class = undefined }
              parsing { uri-parsing-mode = relaxed, max-header-count = 1 }
            }
            """);
    try (Server server = new Server(configured, PLAIN);
        Socket socket = server.connect()) {
      send(socket, "GET /who?a={[1]} HTTP/1.1\n\n" + post("/echo", "two headers"));
      assertThat(untilClosed(socket))
          .startsWith("HTTP/1.1 200")
          .contains("Server: shop", "more than 1 headers");
    } finally {
      configured.terminate();
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "/who HTTP/1.1\r\nX-User: Jörg",
        "/who HTTP/1.1\r\nX-User: a\177b",
        "/who HTTP/1.1\r\nContent-Type: application/json\r\nContent-Type: application/json; charset=UTF-8",
        "/who?id=auth0|123&where={[^`\\]} HTTP/1.1"
      })
  void whatOrdinaryClientsSendIsAccepted(String head) throws Exception {
    try (Server server = new Server(system, PLAIN);
        Socket socket = server.connect()) {
      send(socket, "GET " + head + "\r\nHost: here\r\n\r\n");
      assertThat(nextBody(socket)).startsWith("http from");
    }
  }

  /** Skips frames until headers (1) or the end of the connection (7), and returns that type. */
  private static int nextHeadersOrGoAway(Socket socket) throws IOException {
    DataInputStream in = new DataInputStream(socket.getInputStream());
    int type = 0;
    while (type != 1 && type != 7) {
      int lengthAndType = in.readInt();
      in.skipNBytes(5 + (lengthAndType >>> 8));
      type = lengthAndType & 0xFF;
    }
    return type;
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void onlyResetsOfStreamsWithoutAResponseEndAConnection(boolean responds) throws Exception {
    try (Server server = new Server(system, PLAIN);
        Socket socket = server.connect()) {
      if (responds) {
        server.slow.complete(
            HttpResponse.create().withBody(Body.chunked("text/plain", Source.<ByteString>never())));
      }
      send(socket, "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\4\0\0\0\0\0");
      for (int i = 0; i <= (responds ? 250 : 200); i++) {
        String stream = new String(ByteBuffer.allocate(4).putInt(2 * i + 1).array(), ISO_8859_1);
        send(socket, "\0\0\17\1\5" + stream + "\202\206\4\5/slow\1\4here");
        if (responds) {
          assertThat(nextHeadersOrGoAway(socket)).isEqualTo(1);
        }
        send(socket, "\0\0\4\3\0" + stream + "\0\0\0\10");
      }
      if (!responds) {
        assertThat(nextHeadersOrGoAway(socket)).isEqualTo(7);
      }
    }
  }
}
