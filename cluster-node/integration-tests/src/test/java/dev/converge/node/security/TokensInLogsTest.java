package dev.converge.node.security;

import static dev.converge.node.security.SecuredCluster.LIMIT;
import static dev.converge.node.security.SecuredCluster.OPERATOR;
import static dev.converge.node.security.SecuredCluster.SECRET;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import dev.converge.edge.client.EdgeClient;
import dev.converge.edge.client.EdgeConfig;
import dev.converge.node.RestartingNode;
import dev.converge.node.cli.Main;
import dev.converge.node.security.access.TokensFile;
import dev.converge.node.testing.LogCapture;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Good, bad and malformed tokens over each transport, with the logs at their most verbose. */
@Tag("integration")
class TokensInLogsTest {
  /** Takes what a program would log of the errors that it gets. */
  private static final Logger PROGRAM = LoggerFactory.getLogger(TokensInLogsTest.class);

  private static final Map<String, Level> VERBOSE =
      Map.of(
          "dev.converge", Level.TRACE,
          "org.apache.pekko", Level.DEBUG,
          "org.java_websocket", Level.DEBUG,
          "com.hivemq", Level.TRACE);

  @TempDir private Path folder;
  private final LogCapture log = new LogCapture();
  private final Map<String, @Nullable Level> levels = new HashMap<>();

  @BeforeEach
  void raiseLevels() {
    VERBOSE.forEach((name, level) -> {
      levels.put(name, LogCapture.logger(name).getLevel());
      LogCapture.logger(name).setLevel(level);
    });
  }

  @AfterEach
  void restoreLevels() {
    levels.forEach((name, level) -> LogCapture.logger(name).setLevel(level));
    log.close();
  }

  @Test
  void noTokenOrPasswordIsLogged() throws Exception {
    List<String> secrets = new ArrayList<>(List.of(SECRET));
    try (SecuredCluster cluster =
        new SecuredCluster(folder, "pekko.loglevel = DEBUG, converge.security.audit = read")) {
      String jwt = cluster.issuer.token("ann", "write");
      String expired = cluster.expired();
      String enrolled =
          SecuredCluster.json(cluster.ask(0, OPERATOR, "/v1/devices", "{'device':'van'}"))
              .path("token")
              .asText();
      secrets.addAll(List.of(signature(jwt), signature(expired), enrolled.substring(0, 40)));
      await().atMost(LIMIT).until(() -> !log.containing("is serving devices through").isEmpty());
      for (String token :
          List.of(
              OPERATOR,
              jwt,
              enrolled,
              expired,
              jwt + "A",
              SECRET + "unknown",
              SECRET + "a b,\"c",
              SECRET + "a\n" + SECRET + "b")) {
        sendRaw(cluster, token);
        sync(cluster, token);
        Path file = Files.writeString(folder.resolve("token"), token);
        run(
            "status",
            "--url=" + cluster.url(0),
            "--ca=" + cluster.authority,
            "--token-file=" + file);
      }
      misplace(cluster);
      await().atMost(LIMIT).until(() -> !log.containing("malformed request: ").isEmpty());
    }
    assertThat(log.containing("dev.converge.audit")).isNotEmpty();
    assertThat(log.containing("Illegal")).as("Pekko's warnings about headers").isNotEmpty();
    for (String secret : secrets) {
      assertThat(log.containing(secret)).isEmpty();
    }
  }

  private static String signature(String jwt) {
    return jwt.substring(jwt.lastIndexOf('.') + 1);
  }

  private static void sendRaw(SecuredCluster cluster, String token) throws Exception {
    String body = "{\"token\":\"" + token + "\"}";
    String end = "\r\nHost: 127.0.0.1\r\nConnection: close\r\n";
    for (String request :
        List.of(
            "GET /v1/status HTTP/1.1" + end + "Authorization: Bearer %s\r\n\r\n",
            "GET /v1/status HTTP/1.1" + end + "Authorization: %s\r\n\r\n",
            "GET /v1/status HTTP/1.1" + end + "Authorization Bearer %s\r\n\r\n",
            "GET /v1/status HTTP/1.1" + end + "Cookie: converge-1=\"%s;;\r\n\r\n",
            "GET /v1/sync HTTP/1.1" + end + "Sec-WebSocket-Protocol: bearer.%s\r\n\r\n",
            "GET /v1/status?access_token=%s HTTP/1.1" + end + "\r\n",
            "GET /v1/status?access_token=%s\"{ HTTP/1.1" + end + "\r\n",
            "POST /v1/session HTTP/1.1"
                + end
                + "Content-Length: "
                + body.length()
                + "\r\n\r\n"
                + body)) {
      try (Socket socket =
          cluster.trust.getSocketFactory().createSocket("127.0.0.1", cluster.url(0).getPort())) {
        socket.setSoTimeout((int) LIMIT.toMillis());
        socket.getOutputStream().write(request.replace("%s", token).getBytes(UTF_8));
        assertThat(socket.getInputStream().readNBytes(8)).asString(UTF_8).isEqualTo("HTTP/1.1");
      }
    }
  }

  private static void sync(SecuredCluster cluster, String token) throws Exception {
    for (String transport : List.of("websocket", "http", "mqtt")) {
      EdgeConfig config = cluster.device("van", transport).credential(token);
      try (EdgeClient device = EdgeClient.open(config)) {
        PROGRAM.info(
            "{}: {}, {}",
            config,
            assertThat(device.sync()).succeedsWithin(LIMIT).actual(),
            device.status());
      }
    }
  }

  /** Puts secrets where they do not belong, as slips do. */
  private void misplace(SecuredCluster cluster) throws Exception {
    for (String address : List.of("mqqt://a:" + SECRET + "@b", "https://a:" + SECRET + " @b")) {
      EdgeConfig config = cluster.device("van", "http").gateway(address);
      PROGRAM.info("{}", config, catchThrowable(() -> EdgeClient.open(config).close()));
    }
    run("status", "--url=mqtt://a:" + SECRET + "@127.0.0.1");
    Path pasted = Files.writeString(folder.resolve("pasted"), OPERATOR);
    PROGRAM.info("A tokens file", catchThrowable(() -> new TokensFile(pasted)));
  }

  private static void run(String... arguments) {
    PrintStream out = System.out;
    PrintStream err = System.err;
    ByteArrayOutputStream printed = new ByteArrayOutputStream();
    System.setOut(new PrintStream(printed, true, UTF_8));
    System.setErr(new PrintStream(printed, true, UTF_8));
    try {
      int code = Main.run(Main.class, RestartingNode::start, arguments);
      assertThat(printed.size()).as("the output with exit code %d", code).isPositive();
    } finally {
      System.setOut(out);
      System.setErr(err);
    }
    PROGRAM.info("{}", printed.toString(UTF_8));
  }
}
