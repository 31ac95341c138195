package dev.converge.multinode.suite;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;

import dev.converge.node.security.AtomicFiles;
import dev.converge.node.security.access.Principal;
import dev.converge.node.security.access.Role;
import dev.converge.node.security.access.Scopes;
import dev.converge.node.security.access.Token;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.IntStream;
import org.opentest4j.TestAbortedException;

/** Node processes, numbered from 1, each in a network namespace of its own. */
final class NamespacedNodes implements AutoCloseable {
  private static final String SECRET = "the-secret-and-token-of-the-test-cluster";

  private final Path folder;
  private final int count;
  private final String settings;
  private final Namespaces network;
  private final Map<Integer, Process> processes = new HashMap<>();

  /**
   * Creates the network, or skips the test where that is not possible.
   *
   * @param settings further entries of the section {@code converge}
   */
  NamespacedNodes(Path folder, int count, String settings) {
    this.folder = folder;
    this.count = count;
    this.settings = settings;
    try {
      this.network = Namespaces.of(count);
    } catch (IOException e) {
      throw new TestAbortedException("no network namespaces here: " + e.getMessage(), e);
    }
  }

  Namespaces network() {
    return network;
  }

  /** Starts a node with an empty data directory. */
  void start(int node) throws IOException {
    Principal operator = new Principal("test", Role.OPERATE, Scopes.ALL, Optional.empty());
    AtomicFiles.write(
        folder.resolve("tokens.conf"), Token.of(operator, SECRET).line().getBytes(UTF_8), true);
    Path config = folder.resolve("node-" + node + ".conf");
    Files.writeString(
        config, config(node, Files.createTempDirectory(folder, "data-" + node + "-")));
    List<String> command =
        network.inside(
            node,
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-Xmx256m",
            "-XX:+UseSerialGC",
            "-XX:TieredStopAtLevel=1",
            "dev.converge.node.cli.Main",
            "node",
            "--supervised",
            "--config",
            config.toString());
    ProcessBuilder process = new ProcessBuilder(command).redirectErrorStream(true);
    process.redirectOutput(Redirect.appendTo(logFile(node).toFile()));
    process.environment().put("CLASSPATH", System.getProperty("java.class.path"));
    processes.put(node, process.start());
  }

  private String config(int node, Path data) {
    String peers =
        IntStream.rangeClosed(1, count)
            .mapToObj(i -> "{ name = node-" + i + ", " + endpoints(i) + " }")
            .collect(joining(", "));
    return String.format(
        "converge { node { name = node-%s, data-dir = \"%s\" }, %s, peers = [ %s ]%n%s }%n"
            + "converge { link.secret = %s, security { tls = off, tokens-file = \"%s\" } }%n"
            + "pekko.fail-mixed-versions = off%n",
        node, data, endpoints(node), peers, settings, SECRET, folder.resolve("tokens.conf"));
  }

  private static String endpoints(int node) {
    String host = Namespaces.address(node);
    return String.format(
        "http { host = %s, port = 8551 }, remote { host = %s, port = 25551 }", host, host);
  }

  /**
   * Sends a request from inside the node's namespace, so that it does not cross the node's link.
   *
   * @param options for curl
   * @return the body of the response
   * @throws IOException unless the node responds with a success
   */
  String request(int node, String path, Duration limit, String... options) throws IOException {
    List<String> command =
        network.inside(node, "curl", "-sS", "--fail-with-body", "-m", "" + limit.toSeconds());
    command.addAll(List.of("--oauth2-bearer", SECRET));
    command.addAll(List.of(options));
    command.add("http://" + Namespaces.address(node) + ":8551" + path);
    return Namespaces.run(command);
  }

  /** Returns the output of all processes that have run as this node. */
  String log(int node) throws IOException {
    return Files.readString(logFile(node));
  }

  private Path logFile(int node) {
    return folder.resolve("node-" + node + ".log");
  }

  long pid(int node) {
    return Objects.requireNonNull(processes.get(node)).pid();
  }

  void kill(int node) {
    Objects.requireNonNull(processes.remove(node)).destroyForcibly().onExit().join();
  }

  @Override
  public void close() {
    List.copyOf(processes.keySet()).forEach(this::kill);
    network.close();
  }
}
