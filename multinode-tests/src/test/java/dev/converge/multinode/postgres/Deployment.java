package dev.converge.multinode.postgres;

import com.typesafe.config.ConfigUtil;
import dev.converge.multinode.suite.JsonHttp;
import dev.converge.node.ConvergeNode;
import dev.converge.node.RestartingNode;
import dev.converge.node.cli.Main;
import dev.converge.node.cli.local.FreePorts;
import dev.converge.node.config.ConfigLoader;
import dev.converge.node.config.InvalidConfigException;
import dev.converge.node.lifecycle.StartupException;
import dev.converge.replica.partition.PartitionLayout;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The workers of a region in this JVM, numbered from 1, or a plain node with the number 1. They are
 * run as an operator does: from configuration files, and with the command line.
 */
final class Deployment implements AutoCloseable {
  private static final int MOST = 3;

  private final Path directory;
  private final String name;
  private final boolean isRegion;
  private final int partitions;
  private final int firstPort = FreePorts.row(3 * MOST, new Random());
  private final Map<Integer, RestartingNode> running = new ConcurrentHashMap<>();
  private List<String> databases = List.of();
  private String settings = "";

  /** The exit code of a command, and both of its output streams. */
  record Output(int code, String text) {}

  private Deployment(Path directory, String name, boolean isRegion, int partitions) {
    this.directory = directory.resolve(name);
    this.name = name;
    this.isRegion = isRegion;
    this.partitions = partitions;
  }

  static Deployment region(Path directory, String name, int partitions, String... databases) {
    return new Deployment(directory, name, true, partitions).databases(databases);
  }

  static Deployment node(Path directory, String name, String database) {
    return new Deployment(directory, name, false, 1).databases(database);
  }

  /** Sets the JDBC URLs, for the workers that start later. */
  Deployment databases(String... urls) {
    databases = List.of(urls);
    return this;
  }

  /** Adds settings in HOCON, for the workers that start later. */
  Deployment settings(String hocon) {
    settings += "\n" + hocon;
    return this;
  }

  /** Makes regions, or nodes, each other's peers, and starts the first worker of each. */
  static void found(Deployment... all) {
    for (Deployment one : all) {
      for (Deployment other : all) {
        one.settings(one.isRegion ? other.asRegion() : other.asPeer());
      }
    }
    atOnce(Stream.of(all).map(it -> () -> it.start(1)));
  }

  private String asRegion() {
    return "converge.regions.%s.contact = [\"127.0.0.1:%s\"]".formatted(name, linkPort(1));
  }

  private String asPeer() {
    return "converge.peers += { name = %s, remote { host = 127.0.0.1, port = %s }, http { host = 127.0.0.1, port = %s } }"
        .formatted(name, linkPort(1), firstPort);
  }

  private static void atOnce(Stream<Runnable> tasks) {
    tasks
        .map(task -> CompletableFuture.runAsync(task, it -> new Thread(it).start()))
        .toList()
        .forEach(CompletableFuture::join);
  }

  private int linkPort(int worker) {
    return firstPort + MOST + worker - 1;
  }

  String url(int worker) {
    return "http://127.0.0.1:" + (firstPort + worker - 1);
  }

  JsonHttp http(int worker) {
    return new JsonHttp(url(worker));
  }

  /** Writes a worker's configuration file and returns its path. */
  Path configFile(int worker) {
    Path shared = directory.resolve("shared");
    String urls = databases.stream().map(ConfigUtil::quoteString).collect(Collectors.joining(", "));
    String storage =
        isRegion
            ? "region { name = %s, databases = [%s], shared-dir = %s }, actors.port = %s"
                .formatted(name, urls, quoted(shared), linkPort(worker) + MOST)
            : "database.url = " + urls;
    // This JVM has the test kit of another release of Pekko.
    String text =
        """
        converge {
          node { name = %s, data-dir = %s, drain-time = 0s }
          security.without-token = operate, link.secret = the-test-cluster
          http.port = %s
          remote.port = %s
          database { kind = postgresql, user = %s, password = %s }
          partitions.count = %s
          %s
        }
        converge-test.interval-factor = 4
        pekko.fail-mixed-versions = off
        """
            .formatted(
                isRegion ? name + "-" + worker : name,
                quoted(directory.resolve("worker-" + worker)),
                firstPort + worker - 1,
                linkPort(worker),
                Postgres.USER,
                Postgres.PASSWORD,
                partitions,
                storage);
    try {
      Files.createDirectories(shared);
      return Files.writeString(directory.resolve("worker-" + worker + ".conf"), text + settings);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static String quoted(Path path) {
    return ConfigUtil.quoteString(path.toString());
  }

  /** Starts a worker, and does not wait until it is ready. */
  RestartingNode launch(int worker) throws StartupException, InvalidConfigException {
    RestartingNode node =
        ConvergeNode.builder(ConfigLoader.load(configFile(worker))).startRestarting();
    running.put(worker, node);
    return node;
  }

  /** Starts workers one after the other, and waits until each is ready. */
  Deployment start(int... workers) {
    for (int worker : workers) {
      try {
        launch(worker);
      } catch (StartupException | InvalidConfigException e) {
        throw new IllegalStateException(e);
      }
      awaitReady(worker);
    }
    return this;
  }

  void awaitReady(int worker) {
    Postgres.until(
        name + " is ready",
        () -> {
          http(worker).get("/health/ready").expectSuccess();
          return running.get(worker).node().unavailablePartitions().isEmpty();
        });
  }

  /** Stops a worker gracefully. */
  void stop(int worker) {
    Objects.requireNonNull(running.remove(worker)).stop();
  }

  /** Returns the path of a counter in each partition. */
  List<String> counters(String prefix) {
    PartitionLayout layout = new PartitionLayout(partitions, 1);
    Map<Integer, String> paths = new TreeMap<>();
    for (int i = 0; paths.size() < partitions; i++) {
      paths.putIfAbsent(layout.partitionOf(prefix + i), "/v1/entities/counter/" + prefix + i);
    }
    return List.copyOf(paths.values());
  }

  /** Runs {@code ./converge} with these arguments. */
  static Output converge(Object... arguments) {
    StringWriter text = new StringWriter();
    PrintWriter both = new PrintWriter(text, true);
    int code =
        Main.commandLine(Main.class, RestartingNode::start)
            .setOut(both)
            .setErr(both)
            .execute(Stream.of(arguments).map(Object::toString).toArray(String[]::new));
    return new Output(code, text.toString());
  }

  @Override
  public void close() {
    atOnce(List.copyOf(running.keySet()).stream().map(it -> () -> stop(it)));
  }
}
