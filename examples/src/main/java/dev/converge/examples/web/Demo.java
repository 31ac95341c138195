package dev.converge.examples.web;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.converge.client.ConvergeClient;
import dev.converge.node.ConvergeNode;
import dev.converge.node.config.ConfigLoader;
import dev.converge.node.config.InvalidConfigException;
import dev.converge.node.config.LoadedConfig;
import dev.converge.node.lifecycle.StartupException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;

/** The application's web server and one node that trusts its tokens, both on loopback. */
public final class Demo implements AutoCloseable {
  private static final Duration LIMIT = Duration.ofSeconds(60);

  private final WebExample example;
  private final DemoServer server;
  private final ConvergeNode node;
  private final URI console;
  private final String operatorToken;

  private Demo(
      WebExample example, DemoServer server, ConvergeNode node, URI console, String operatorToken) {
    this.example = example;
    this.console = console;
    this.operatorToken = operatorToken;
    this.server = server;
    this.node = node;
  }

  /**
   * Starts the demo on three consecutive ports, and adds sample data to a new node.
   *
   * @param origins the origins that may use the node besides the application's
   */
  public static Demo start(WebExample example, int port, Path data, List<String> origins)
      throws StartupException, InvalidConfigException {
    URI nodeUrl = DemoServer.urlOf(port + 1);
    DemoIssuer issuer = new DemoIssuer(DemoServer.urlOf(port), example.users());
    LoadedConfig config =
        ConfigLoader.load(local(port, data, origins).withFallback(example.settings()));
    DemoServer server = DemoServer.start(example.getClass(), port, issuer, nodeUrl);
    Demo demo;
    try {
      demo =
          new Demo(
              example,
              server,
              ConvergeNode.start(config.node(), config.raw()),
              nodeUrl,
              issuer.adminToken());
    } catch (StartupException | RuntimeException e) {
      server.close();
      throw e;
    }
    try (ConvergeClient admin =
        ConvergeClient.builder()
            .nodes(List.of(nodeUrl))
            .token(demo.operatorToken)
            .timeout(LIMIT)
            .build()) {
      example.addSampleData(admin);
      return demo;
    } catch (CompletionException e) {
      demo.close();
      throw new StartupException("The sample data cannot be written: " + e.getCause(), e);
    }
  }

  private static Config local(int port, Path data, List<String> furtherOrigins) {
    String url = DemoServer.urlOf(port).toString();
    List<String> origins = new ArrayList<>(List.of(url, "http://localhost:" + port));
    origins.addAll(furtherOrigins);
    Map<String, Object> values = new HashMap<>();
    values.put("node.name", "node-1");
    values.put("node.data-dir", data.toString());
    values.put("http.host", DemoServer.LOOPBACK);
    values.put("http.port", port + 1);
    values.put("http.origins", origins);
    values.put("remote.host", DemoServer.LOOPBACK);
    values.put("remote.port", port + 2);
    values.put("security.idempotency-per-caller", true);
    values.put("security.jwt.issuer", url);
    values.put("security.jwt.jwks", url + DemoServer.KEYS_PATH);
    values.put("security.jwt.audience", DemoIssuer.AUDIENCE);
    values.put("security.jwt.roles", DemoIssuer.ROLES_CLAIM);
    values.put("security.jwt.unrestricted", List.of(DemoIssuer.ADMIN));
    return ConfigFactory.parseMap(values).atKey("converge");
  }

  /** Returns the address of the application. */
  public URI url() {
    return server.url();
  }

  /** Returns the lines that tell a person where to go. */
  public List<String> directions() {
    return List.of(
        "Open " + url() + " in two windows, as " + example.firstUsers() + ".",
        "The console is at " + console + " and takes this operator token:",
        operatorToken);
  }

  /** Returns a stage that completes when the node has stopped, and fails if the node does. */
  CompletionStage<Void> terminated() {
    return node.terminated();
  }

  /** Stops the server and the node, and keeps the data. Idempotent. */
  @Override
  public synchronized void close() {
    server.close();
    node.stop();
  }
}
