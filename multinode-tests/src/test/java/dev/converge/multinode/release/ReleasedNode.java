package dev.converge.multinode.release;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.converge.node.config.DatabaseConfig;
import dev.converge.node.config.NodeConfig;
import dev.converge.node.config.NodeConfig.DocumentTypeConfig;
import dev.converge.node.config.NodeConfig.Endpoint;
import dev.converge.node.config.NodeConfig.Peer;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * A node of a release, as a process of its own. It takes the configuration that {@link
 * dev.converge.node.ConvergeNode#start} takes too, so one can follow the other on the same ports
 * and data.
 */
public final class ReleasedNode implements AutoCloseable {
  private static final Duration LIMIT = Duration.ofMinutes(4);
  private static final HttpClient HTTP = HttpClient.newHttpClient();

  private final Process process;
  private final Path output;

  private ReleasedNode(Process process, Path output) {
    this.process = process;
    this.output = output;
  }

  /**
   * Starts it and waits until it takes requests. It ends with this JVM at the latest.
   *
   * @param settings HOCON for what {@code config} does not say, such as {@code
   *     converge.entities.retention = 0s}
   */
  static ReleasedNode start(Release release, NodeConfig config, String... settings)
      throws IOException {
    Files.createDirectories(config.dataDir());
    Path file = config.dataDir().resolveSibling(config.name() + ".conf");
    Path output = config.dataDir().resolveSibling(config.name() + ".log");
    Config said = ConfigFactory.parseString(String.join("\n", settings));
    Files.writeString(
        file,
        said.withFallback(written(config))
            .withFallback(ConfigFactory.parseString(Members.SECRET))
            .root()
            .render());
    Process process =
        release.java(
            output,
            List.of(),
            List.of(
                "dev.converge.node.cli.Main", "node", "--supervised", "--config", file.toString()));
    ReleasedNode node = new ReleasedNode(process, output);
    try {
      node.awaitReady(config.http());
      return node;
    } catch (IOException | RuntimeException e) {
      node.kill();
      throw e;
    }
  }

  private static Config written(NodeConfig config) {
    Map<String, Object> converge = new HashMap<>();
    converge.put("node", Map.of("name", config.name(), "data-dir", config.dataDir().toString()));
    converge.put("http", endpoint(config.http()));
    converge.put("remote", endpoint(config.remote()));
    converge.put("faults", Map.of("enabled", config.faultsEnabled()));
    converge.put("peers", config.peers().stream().map(ReleasedNode::peer).toList());
    Map<String, Object> documents = new HashMap<>();
    config.documents().forEach((name, type) -> documents.put(name, rules(type)));
    converge.put("documents", documents);
    DatabaseConfig database = config.database();
    if (database.kind() == DatabaseConfig.Kind.POSTGRESQL) {
      converge.put(
          "database",
          Map.of(
              "kind", key(database.kind()),
              "url", database.url(),
              "user", database.user(),
              "password", database.password()));
    }
    return ConfigFactory.parseMap(Map.of("converge", converge));
  }

  private static Map<String, Object> peer(Peer peer) {
    return Map.of(
        "name", peer.name(), "remote", endpoint(peer.remote()), "http", endpoint(peer.http()));
  }

  private static Map<String, Object> rules(DocumentTypeConfig type) {
    return Map.of(
        "resolver", key(type.resolver()),
        "on-delete-update", key(type.onDeleteUpdate()),
        "on-create-create", key(type.onCreateCreate()));
  }

  private static Map<String, Object> endpoint(Endpoint endpoint) {
    return Map.of("host", endpoint.host(), "port", endpoint.port());
  }

  private static String key(Enum<?> value) {
    return value.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  private void awaitReady(Endpoint http) throws IOException {
    HttpRequest question =
        HttpRequest.newBuilder(URI.create("http://" + http + "/health/ready"))
            .timeout(Duration.ofSeconds(5))
            .build();
    long end = System.nanoTime() + LIMIT.toNanos();
    while (process.isAlive() && System.nanoTime() < end) {
      try {
        if (HTTP.send(question, BodyHandlers.discarding()).statusCode() == 200) {
          return;
        }
      } catch (IOException e) {
        // Not yet.
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new IOException("interrupted while a node started", e);
      }
      LockSupport.parkNanos(Duration.ofMillis(100).toNanos());
    }
    throw new IOException("the released node is not ready; it says:\n" + Files.readString(output));
  }

  /** Ends it at once, as {@code kill -9} does. */
  public void kill() {
    process.destroyForcibly().onExit().join();
  }

  /** Stops it in order, by SIGTERM. */
  @Override
  public void close() {
    process.destroy();
    process.onExit().orTimeout(LIMIT.toSeconds(), TimeUnit.SECONDS).join();
  }
}
