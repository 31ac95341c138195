package dev.converge.kafka;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.client.ConvergeClient;
import dev.converge.node.cli.local.FreePorts;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/** A cluster of server processes on loopback. Nodes are numbered from 1. */
final class Nodes implements AutoCloseable {
  private static final String OPEN =
      "link.secret = the-test-cluster, security.without-token = operate";

  private final Path directory;
  private final int port;
  private final String scheme;
  private final List<Child> children = new ArrayList<>();
  private final List<ConvergeClient> clients = new ArrayList<>();

  /**
   * Prepares the nodes.
   *
   * @param token if not empty, the clients use it, and TLS with {@code certs/ca.crt}
   */
  Nodes(Path directory, int count, String token) throws IOException {
    this.directory = Files.createDirectories(directory);
    this.port = Child.freePorts(2 * count);
    this.scheme = token.isEmpty() ? "http" : "https";
    for (int node = 1; node <= count; node++) {
      children.add(command(directory, "node-" + node, "node", "--config", node + ".conf"));
      ConvergeClient.Builder client =
          ConvergeClient.builder().nodes(List.of(url(node))).timeout(Child.LIMIT).token(token);
      clients.add(
          (token.isEmpty() ? client : client.trust(directory.resolve("certs/ca.crt"))).build());
    }
  }

  /** Prepares a command of the CLI. */
  static Child command(Path directory, String name, String... arguments) throws IOException {
    List<String> classPath =
        List.of(
            Child.location(FreePorts.class),
            Files.readString(Path.of("../server/target/runtime.classpath")).strip());
    List<String> all = new ArrayList<>(List.of("dev.converge.node.cli.Main"));
    all.addAll(List.of(arguments));
    return new Child(
        Files.createDirectories(directory), name, classPath, all.toArray(String[]::new));
  }

  /** Writes the nodes' configuration, which takes effect at their next start. */
  void configure(String settings) throws IOException {
    String peers =
        numbers()
            .mapToObj(node -> "{ name = node-" + node + ", " + addresses(node) + " }")
            .collect(joining(","));
    for (int node : numbers().toArray()) {
      Files.writeString(
          directory.resolve(node + ".conf"),
          "converge {\n node { name = node-%s, data-dir = data-%s }\n %s\n peers = [%s]\n %s\n %s\n}"
              .formatted(
                  node, node, addresses(node), peers, scheme.equals("http") ? OPEN : "", settings));
    }
  }

  private String addresses(int node) {
    return "http { host = 127.0.0.1, port = %s }, remote { host = 127.0.0.1, port = %s }"
        .formatted(port + 2 * node - 2, port + 2 * node - 1);
  }

  private IntStream numbers() {
    return IntStream.rangeClosed(1, children.size());
  }

  URI url(int node) {
    return URI.create(scheme + "://127.0.0.1:" + (port + 2 * node - 2));
  }

  String urls() {
    return numbers().mapToObj(node -> url(node).toString()).collect(joining(","));
  }

  Child process(int node) {
    return children.get(node - 1);
  }

  ConvergeClient client(int node) {
    return clients.get(node - 1);
  }

  void start() throws IOException {
    for (Child child : children) {
      child.start();
    }
  }

  void awaitReady() {
    numbers()
        .forEach(node ->
            process(node)
                .awaitStart()
                .until(() -> send(node, "GET", "/health/ready", null).statusCode() == 200));
  }

  HttpResponse<byte[]> send(int node, String method, String path, JsonNode body) {
    return client(node)
        .send(method, path, body, BodyHandlers.ofByteArray())
        .toCompletableFuture()
        .join();
  }

  /** Returns a type's feed from a cursor to its present end, as node 1 has it. */
  List<JsonNode> feed(String type, String from) {
    List<JsonNode> entries = new ArrayList<>();
    JsonNode page;
    String cursor = from;
    do {
      page = client(1).feedPage(type, cursor, 5_000).toCompletableFuture().join();
      assertThat(page.has("truncated")).isFalse();
      page.path("events").forEach(entries::add);
      cursor = page.path("next").asText();
    } while (!page.path("end").asBoolean());
    return entries;
  }

  @Override
  public void close() {
    clients.forEach(ConvergeClient::close);
    children.forEach(Child::close);
  }
}
