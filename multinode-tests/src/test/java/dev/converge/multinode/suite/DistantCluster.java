package dev.converge.multinode.suite;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigRenderOptions;
import dev.converge.multinode.suite.Namespaces.Way;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;

/**
 * Three nodes with the replica settings of the production template. One is at a distant site,
 * behind a link whose rate can be limited.
 */
final class DistantCluster implements AutoCloseable {
  static final int NEAR = 1;
  static final int DISTANT = 3;
  static final List<Integer> ALL = List.of(NEAR, 2, DISTANT);

  /** For everything but the transfer under test. */
  static final Duration PATIENCE = Duration.ofMinutes(3);

  private static final long FAST = 1_000_000_000;
  private static final ObjectMapper JSON = new ObjectMapper();

  private final Path folder;
  private final NamespacedNodes nodes;
  private boolean isCut;

  /** A condition whose requests may fail for now. */
  interface Condition {
    boolean holds() throws IOException;
  }

  DistantCluster(Path folder, int partitions) {
    String replicas =
        ConfigFactory.parseFile(new File("../config/production/node.conf"))
            .getValue("converge.replicas")
            .render(ConfigRenderOptions.concise());
    String settings =
        "replicas %s, partitions.count = %s, documents.order {}, files.enabled = on"
            + ", entities.ask-timeout = 60s";
    this.folder = folder;
    this.nodes = new NamespacedNodes(folder, ALL.size(), settings.formatted(replicas, partitions));
  }

  void start() throws IOException {
    for (int node : ALL) {
      nodes.start(node);
    }
  }

  /** Limits these directions of the link, and makes the others fast. */
  void limit(Set<Way> narrow, long bitsPerSecond) throws IOException {
    for (Way way : Way.values()) {
      nodes.network().limit(DISTANT, way, narrow.contains(way) ? bitsPerSecond : FAST);
    }
  }

  long bytes(Way way) throws IOException {
    return nodes.network().bytes(DISTANT, way);
  }

  /** Cuts the link, and waits until the distant node is suspended. */
  void isolate() throws IOException {
    nodes.network().cut(DISTANT, true);
    isCut = true;
    await(
        "the distant node is suspended in each partition",
        PATIENCE,
        () ->
            get(NEAR, "/v1/replicas").findValues("members").stream()
                .allMatch(members -> members.findValuesAsText("suspended").contains("true")));
  }

  /** Replaces the distant node by an empty one, which does not reach the others yet. */
  void replaceDistantNode() throws IOException {
    nodes.kill(DISTANT);
    nodes.start(DISTANT);
    isolate();
    await("the empty node runs", PATIENCE, () -> get(DISTANT, "/health/live") != null);
  }

  void reconnect() throws IOException {
    if (isCut) {
      nodes.network().heal(DISTANT);
      isCut = false;
    }
  }

  /** Returns whether all nodes are active members. */
  boolean isWhole() throws IOException {
    for (int node : ALL) {
      JsonNode replicas = get(node, "/v1/replicas");
      if (!replicas.path("phase").asText().equals("active")
          || replicas.path("members").size() != ALL.size()
          || replicas.findValuesAsText("suspended").contains("true")
          || replicas.findValuesAsText("reachable").contains("false")) {
        return false;
      }
    }
    return true;
  }

  /** Makes the link fast, and waits until nothing is left to transfer. */
  void settle() throws IOException {
    limit(Set.of(), FAST);
    reconnect();
    await("all nodes are active members", PATIENCE, this::isWhole);
    for (int node : ALL) {
      await("node-" + node + " has sent all its rows", PATIENCE, () -> writeFinally(node) != null);
    }
  }

  JsonNode writeFinally(int node) throws IOException {
    return post(node, "/v1/entities/counter/c?write=final&timeout=60s", new Increment("increment"));
  }

  private record Increment(String command) {}

  JsonNode get(int node, String path) throws IOException {
    return JSON.readTree(nodes.request(node, path, PATIENCE));
  }

  JsonNode post(int node, String path, Object body) throws IOException {
    return send(
        node,
        "POST",
        path,
        JSON.writeValueAsBytes(body),
        "Content-Type: application/json",
        "Prefer: return=minimal");
  }

  JsonNode send(int node, String method, String path, byte[] body, String... headers)
      throws IOException {
    Path file = Files.write(Files.createTempFile(folder, "body", ""), body);
    List<String> options = new ArrayList<>(List.of("-X", method, "--data-binary", "@" + file));
    for (String header : headers) {
      options.addAll(List.of("-H", header));
    }
    try {
      return JSON.readTree(nodes.request(node, path, PATIENCE, options.toArray(String[]::new)));
    } finally {
      Files.delete(file);
    }
  }

  /** Returns the lines of all logs that report a suspension or a wrong clock. */
  List<String> warnings() throws IOException {
    List<String> warnings = new ArrayList<>();
    for (int node : ALL) {
      nodes
          .log(node)
          .lines()
          .filter(line -> line.contains("suspending ") || line.contains(" ms ahead of "))
          // Until it has its copy, a joiner gives no watermarks, and final writes must go on.
          .filter(line -> !line.contains(": still joining for "))
          .forEach(warnings::add);
    }
    return warnings;
  }

  static void await(String what, Duration limit, Condition condition) {
    assertThat(holdsWithin(limit, condition)).as("%s within %s", what, limit).isTrue();
  }

  static boolean holdsWithin(Duration limit, Condition condition) {
    long end = System.nanoTime() + limit.toNanos();
    do {
      try {
        if (condition.holds()) {
          return true;
        }
      } catch (IOException e) {
        // The node is starting or joining, or lacks the data.
      }
      LockSupport.parkNanos(Duration.ofMillis(400).toNanos());
    } while (System.nanoTime() < end);
    return false;
  }

  @Override
  public void close() {
    nodes.close();
  }
}
