package dev.converge.node.cli.local;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.nimbusds.jwt.SignedJWT;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.converge.node.testing.Waits;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DevUsersTest {
  private static final String HOST = "Host: localhost";

  @TempDir Path data;
  private final int port = FreePorts.row(3, new Random());
  private DevUsers users;

  @BeforeEach
  void start() throws Exception {
    users = DevUsers.start(LocalLayout.httpUrl(port), data, "--port", path -> Optional.empty());
  }

  @AfterEach
  void stop() {
    users.close();
  }

  @Test
  void anyUserGetsAVerifiedAddressUnlessTheBodySaysOtherwise() throws Exception {
    assertThat(claims("zo%C3%AB", ""))
        .containsEntry("sub", "zoë")
        .containsEntry("email", "zoë@example.com")
        .containsEntry("email_verified", true)
        .containsEntry("groups", List.of("everyone"));
    assertThat(claims("a+b@shop.test", "{\"email_verified\": false, \"plan\": \"pro\"}"))
        .containsEntry("email", "a+b@shop.test")
        .containsEntry("email_verified", false)
        .containsEntry("plan", "pro");
  }

  @Test
  void onlyPagesOfThisMachineAreServed() throws Exception {
    for (String method : List.of("OPTIONS", "POST")) {
      assertThat(send(method + " /token/ann", HOST + "\r\nOrigin: http://localhost:5173", ""))
          .startsWith("HTTP/1.1 200")
          .containsIgnoringCase("Access-Control-Allow-Origin: http://localhost:5173");
    }
    for (String headers :
        List.of(
            "Host: localhost.example",
            HOST + "\r\nOrigin: http://localhost.example",
            HOST + "\r\nOrigin: null")) {
      assertThat(send("POST /token/ann", headers, "")).startsWith("HTTP/1.1 403");
    }
  }

  @Test
  void thePrivateKeyIsNotServed() throws Exception {
    assertThat(send("GET /keys", HOST, "")).contains("\"x\"").doesNotContain("\"d\"");
  }

  @Test
  void aWrongRequestIsExplained() throws Exception {
    for (String request : List.of("GET /", "GET /token/ann", "POST /token/")) {
      assertThat(send(request, HOST, "")).startsWith("HTTP/1.1 404").contains("curl -X POST");
    }
    for (String body : List.of("[]", "{", " ")) {
      assertThat(send("POST /token/a", HOST, body)).startsWith("HTTP/1.1 400").contains("claims");
    }
    assertThat(send("POST /token/a", HOST, " ".repeat(16_385))).startsWith("HTTP/1.1 413");
  }

  @Test
  void anUnusablePortIsReportedBeforeAnyDataIsDeleted() throws Exception {
    Path kept = Files.createDirectories(data.resolve("node-1/kept"));
    assertThatThrownBy(() -> Preflight.run(layout(port), true))
        .hasMessageContainingAll("Port " + port, "--dev-users");
    assertThatThrownBy(() -> Preflight.run(layout(port + 1), true))
        .hasMessageContaining("--dev-users " + (port + 1) + " is a port of the cluster");
    assertThatThrownBy(() -> layout(0)).hasMessageContaining("--dev-users must be from 1");
    assertThat(kept).exists();
  }

  @Test
  void aSecureClusterWithDevelopmentUsersHasNoAnonymousOperators() {
    Config security =
        ConfigFactory.parseString(layout(port).configText(1)).getConfig("converge.security");
    assertThat(security.hasPath("tls.key")).isTrue();
    assertThat(security.hasPath("without-token")).isFalse();
  }

  private LocalLayout layout(int signIn) {
    return new LocalLayout(
        1,
        data,
        port + 1,
        port + 2,
        Optional.empty(),
        true,
        OptionalInt.empty(),
        OptionalInt.of(signIn),
        new LocalNodes(LocalStorage.DEFAULT));
  }

  private Map<String, Object> claims(String user, String body) throws Exception {
    String response = send("POST /token/" + user, HOST, body);
    String token = response.substring(response.lastIndexOf('\n') + 1);
    return SignedJWT.parse(token).getJWTClaimsSet().getClaims();
  }

  /** Uses a socket, because the JDK's HTTP client cannot set {@code Host}. */
  private String send(String request, String headers, String body) throws IOException {
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
      socket.setSoTimeout((int) Waits.LIMIT.toMillis());
      String text =
          "%s HTTP/1.1\r\n%s\r\nContent-Length: %s\r\nConnection: close\r\n\r\n%s"
              .formatted(request, headers, body.length(), body);
      socket.getOutputStream().write(text.getBytes(UTF_8));
      return new String(socket.getInputStream().readAllBytes(), UTF_8);
    }
  }
}
