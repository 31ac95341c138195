package dev.converge.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Who a client says it is, and whom it believes. */
class TokenTest {
  private final List<String> said = new CopyOnWriteArrayList<>();
  private final CountDownLatch subscribed = new CountDownLatch(1);
  private final FakeNode node =
      new FakeNode((self, exchange) -> {
        said.add(String.valueOf(exchange.getRequestHeaders().getFirst("Authorization")));
        boolean isStream = exchange.getRequestURI().getPath().equals("/v1/feed");
        if (isStream) {
          subscribed.countDown();
        }
        (isStream ? FakeNode.streams(": hello\n\n") : FakeNode.shows(1)).answer(self, exchange);
      });

  TokenTest() throws IOException {}

  @AfterEach
  void close() {
    node.close();
  }

  private ConvergeClient.Builder builder() {
    return ConvergeClient.builder().nodes(List.of(node.url()));
  }

  private static @Nullable Throwable failure(CompletionStage<?> stage) {
    return catchThrowable(() -> stage.toCompletableFuture().orTimeout(30, TimeUnit.SECONDS).join())
        .getCause();
  }

  @Test
  void callsAndSubscriptionsSayThePresentTokenAndWithoutOneNothing() throws Exception {
    AtomicInteger issued = new AtomicInteger();
    try (ConvergeClient open = builder().build();
        ConvergeClient client = builder().token(() -> "t" + issued.incrementAndGet()).build()) {
      open.store().get("k").toCompletableFuture().get(30, TimeUnit.SECONDS);
      client.store().get("k").toCompletableFuture().get(30, TimeUnit.SECONDS);
      client.store().increment("k", 1).toCompletableFuture().get(30, TimeUnit.SECONDS);
      client.feed("start", event -> {});
      // The node reports a request before its script has recorded the token.
      assertThat(subscribed.await(30, TimeUnit.SECONDS)).isTrue();
    }
    assertThat(said).startsWith("null", "Bearer t1", "Bearer t2", "Bearer t3");
  }

  @Test
  void aTokenFromAFileMayEndWithANewLineAndABrokenOneIsNotRepeatedInTheError() throws Exception {
    try (ConvergeClient client = builder().token("secret\n").build();
        ConvergeClient broken = builder().token("sec\nret").build()) {
      client.store().get("k").toCompletableFuture().get(30, TimeUnit.SECONDS);
      assertThat(said).containsExactly("Bearer secret");
      assertThat(failure(broken.store().get("k")))
          .hasMessage("the token must contain only printable ASCII characters and no spaces");
      assertThat(failure(broken.feed("start", event -> {}).ended()))
          .hasMessage("the token must contain only printable ASCII characters and no spaces");
    }
  }

  @Test
  void aFileWithoutAuthoritiesIsRefusedAtOnce(@TempDir Path folder) throws Exception {
    Path file = folder.resolve("ca.crt");
    assertThatThrownBy(() -> builder().trust(file)).hasMessageContaining(file.toString());
    Files.writeString(file, "");
    assertThatThrownBy(() -> builder().trust(file))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("contains no PEM certificate");
    Files.writeString(file, "-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n");
    assertThatThrownBy(() -> builder().trust(file))
        .hasMessageContaining("cannot read the CA certificates");
  }

  @Test
  void anAuthorityIsTrustedThatAFileNamesAndNoOther(@TempDir Path folder) throws Exception {
    Path keys = folder.resolve("node.p12");
    Path authority = folder.resolve("ca.crt");
    keytool(
        ("-genkeypair -alias node -keyalg EC -dname CN=node -ext san=ip:127.0.0.1 -storepass secret"
                + " -keystore ")
            + keys);
    keytool(
        "-exportcert -alias node -rfc -storepass secret -keystore " + keys + " -file " + authority);
    HttpsServer server =
        HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.setHttpsConfigurator(new HttpsConfigurator(tls(keys)));
    server.createContext(
        "/",
        exchange -> sendQuietly(exchange, "{\"key\":\"k\",\"type\":\"gcounter\",\"value\":7}"));
    server.start();
    URI url = URI.create("https://127.0.0.1:" + server.getAddress().getPort());
    try (ConvergeClient client =
            ConvergeClient.builder().nodes(List.of(url)).trust(authority).build();
        ConvergeClient other =
            ConvergeClient.builder().nodes(List.of(url)).timeout(Duration.ofSeconds(2)).build()) {
      assertThat(
              client.store().get("k").toCompletableFuture().get(30, TimeUnit.SECONDS).orElseThrow())
          .matches(entry -> entry.value().asInt() == 7);
      assertThat(failure(other.store().get("k"))).hasMessageContaining("certification path");
      ConvergeClient.Builder both = builder().trust(authority).http(HttpClient.newHttpClient());
      assertThatThrownBy(both::build).hasMessageContaining("set an SSLContext on your HttpClient");
    } finally {
      server.stop(0);
    }
  }

  private static void sendQuietly(HttpExchange exchange, String body) throws IOException {
    try (exchange) {
      byte[] bytes = body.getBytes(StandardCharsets.UTF_8);
      exchange.sendResponseHeaders(200, bytes.length);
      exchange.getResponseBody().write(bytes);
    }
  }

  private static void keytool(String options) throws Exception {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "keytool").toString());
    command.addAll(List.of(options.split(" ")));
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    String printed = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(process.waitFor()).as(printed).isZero();
  }

  private static SSLContext tls(Path keys) throws Exception {
    KeyStore store = KeyStore.getInstance(keys.toFile(), "secret".toCharArray());
    KeyManagerFactory factory = KeyManagerFactory.getInstance("PKIX");
    factory.init(store, "secret".toCharArray());
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(factory.getKeyManagers(), null, null);
    return context;
  }
}
