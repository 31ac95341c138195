package dev.converge.examples.web;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.converge.client.ConvergeClient;
import dev.converge.node.ConvergeNode;
import dev.converge.node.cli.local.DevUsers;
import dev.converge.node.cli.local.LocalLayout;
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
  private final DevUsers server;
  private final ConvergeNode node;
  private final int port;

  private Demo(WebExample example, DevUsers server, ConvergeNode node, int port) {
    this.example = example;
    this.port = port;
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
    URI nodeUrl = LocalLayout.httpUrl(port + 1);
    URI issuer = LocalLayout.httpUrl(port).resolve("/demo");
    LoadedConfig config =
        ConfigLoader.load(
            local(port, data, origins)
                .withFallback(ConfigFactory.parseString(DevUsers.settings(issuer, data)))
                .withFallback(example.settings()));
    ApplicationFiles files = new ApplicationFiles(example.getClass(), nodeUrl);
    DevUsers server = DevUsers.start(issuer, data, "--port", files::find);
    Demo demo;
    try {
      demo = new Demo(example, server, ConvergeNode.start(config.node()), port);
    } catch (StartupException | RuntimeException e) {
      server.close();
      throw e;
    }
    try (ConvergeClient admin =
        ConvergeClient.builder()
            .nodes(List.of(nodeUrl))
            .token(server.operatorToken())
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
    String url = LocalLayout.httpUrl(port).toString();
    List<String> origins = new ArrayList<>(List.of(url, "http://localhost:" + port));
    origins.addAll(furtherOrigins);
    Map<String, Object> values = new HashMap<>();
    values.put("node.name", "node-1");
    values.put("node.data-dir", data.toString());
    values.put("http.host", LocalLayout.HOST);
    values.put("http.port", port + 1);
    values.put("http.origins", origins);
    values.put("remote.host", LocalLayout.HOST);
    values.put("remote.port", port + 2);
    return ConfigFactory.parseMap(values).atKey("converge");
  }

  /** Returns the address of the application. */
  public URI url() {
    return LocalLayout.httpUrl(port);
  }

  /** Returns the lines that tell a person where to go. */
  public List<String> directions() {
    return List.of(
        "Open " + url() + " in two windows, as " + example.firstUsers() + ".",
        "Console: " + server.consoleLink(LocalLayout.httpUrl(port + 1)));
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
