package dev.converge.examples;

import dev.converge.client.ConvergeClient;
import dev.converge.node.cli.Main;
import dev.converge.node.cli.local.ChildCommand;
import dev.converge.node.cli.local.FreePorts;
import dev.converge.node.cli.local.LocalCluster;
import dev.converge.node.cli.local.LocalLayout;
import dev.converge.node.lifecycle.StartupException;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.IntConsumer;
import java.util.stream.Stream;

/** The nodes that an example runs against. Thread-safe. */
public final class ExampleCluster implements AutoCloseable {
  private static final int NODES = 3;
  private static final Duration START_LIMIT = Duration.ofSeconds(90);
  private static final List<URI> LOCAL =
      Stream.of(8551, 8552, 8553).map(p -> URI.create("http://127.0.0.1:" + p)).toList();

  private final List<URI> urls;
  private final List<ConvergeClient> clients;
  private final IntConsumer killer;
  private final Runnable end;

  private ExampleCluster(List<URI> urls, IntConsumer killer, Runnable end) {
    this.urls = List.copyOf(urls);
    this.clients = urls.stream().map(url -> ConvergeClient.of(url)).toList();
    this.killer = killer;
    this.end = end;
  }

  private static ExampleCluster running(List<URI> urls) {
    return new ExampleCluster(
        urls,
        node -> {
          throw new IllegalStateException("cannot kill a node that the example did not start");
        },
        () -> {});
  }

  static ExampleCluster open(List<URI> urls, PrintWriter out)
      throws StartupException, InterruptedException {
    Optional<ExampleCluster> running = findRunning(urls, out);
    return running.isPresent() ? running.get() : startOwn();
  }

  static Optional<ExampleCluster> findRunning(List<URI> urls, PrintWriter out)
      throws StartupException {
    if (!urls.isEmpty()) {
      for (URI url : urls) {
        if (!isReady(url)) {
          throw new StartupException("No node is ready at " + url + ". Check the --url option.");
        }
      }
      return Optional.of(running(urls));
    }
    long ready = LOCAL.stream().filter(ExampleCluster::isReady).count();
    if (ready == LOCAL.size()) {
      say(out, "Using the running local cluster.");
      return Optional.of(running(LOCAL));
    }
    if (ready > 0) {
      throw new StartupException(
          "Only " + ready + " of the local cluster's 3 nodes are ready. Retry shortly.");
    }
    say(out, "No local cluster is running. Starting a temporary cluster.");
    return Optional.empty();
  }

  /** Starts a temporary three-node cluster for an example that injects faults. */
  public static ExampleCluster startOwn() throws StartupException, InterruptedException {
    Path data = temporaryFolder();
    int port = FreePorts.row(2 * NODES, new Random());
    LocalLayout layout = new LocalLayout(NODES, data, port, port + NODES, Optional.empty());
    List<String> lines = new CopyOnWriteArrayList<>();
    LocalCluster cluster =
        LocalCluster.start(layout, ChildCommand.of(Main.class.getName()), false, lines::add);
    ExampleCluster example =
        new ExampleCluster(
            layout.urls(),
            cluster::kill,
            () -> {
              cluster.close();
              delete(data);
            });
    // Cleans up after Ctrl-C. After a normal exit, the hook has no effect.
    Runtime.getRuntime().addShutdownHook(new Thread(example::close, "stop"));
    if (!cluster.awaitUp(START_LIMIT)) {
      example.close();
      throw new StartupException("The cluster failed to start:\n  " + String.join("\n  ", lines));
    }
    return example;
  }

  private static void say(PrintWriter out, String line) {
    out.println(line);
    out.flush();
  }

  private static Path temporaryFolder() {
    try {
      return Files.createTempDirectory("converge-example-");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static boolean isReady(URI url) {
    try (ConvergeClient node = ConvergeClient.of(url).within(Duration.ofSeconds(3))) {
      return node.send("GET", "/health/ready", null, BodyHandlers.discarding())
          .thenApply(response -> response.statusCode() == 200)
          .exceptionally(unreachable -> false)
          .toCompletableFuture()
          .join();
    }
  }

  private static void delete(Path folder) {
    if (!Files.exists(folder)) {
      return;
    }
    try (Stream<Path> files = Files.walk(folder)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.deleteIfExists(file);
      }
    } catch (IOException | UncheckedIOException e) {
      // Ignored: the operating system eventually removes temporary directories.
    }
  }

  /** Returns the URLs of the nodes, in order. */
  public List<URI> urls() {
    return urls;
  }

  /**
   * Returns one client for each node, in order, so that an example can choose where it writes and
   * reads. An application usually gives one client all URLs, so that it can fail over.
   */
  public List<ConvergeClient> clients() {
    return clients;
  }

  /**
   * Kills the process of a node that the example started. The node restarts after two seconds.
   *
   * @param node the node number, starting at 1
   */
  public void kill(int node) {
    killer.accept(node);
  }

  /** Closes the clients, and stops the cluster if it was started for the example. Idempotent. */
  @Override
  public void close() {
    clients.forEach(ConvergeClient::close);
    end.run();
  }
}
