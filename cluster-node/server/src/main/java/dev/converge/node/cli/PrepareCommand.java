package dev.converge.node.cli;

import com.typesafe.config.ConfigFactory;
import dev.converge.client.ConvergeClient;
import dev.converge.client.ProblemException;
import dev.converge.client.StoreClient.Operation;
import dev.converge.node.cli.local.FreePorts;
import dev.converge.node.config.NodeConfig;
import dev.converge.node.config.NodeConfig.Endpoint;
import dev.converge.node.config.NodeConfig.Peer;
import dev.converge.node.lifecycle.NodeRunner;
import dev.converge.node.lifecycle.RunningNode;
import dev.converge.node.lifecycle.StartupException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Runs two temporary nodes and sends them requests, so that the JVM loads the classes that a node
 * needs. The {@code converge} script makes the JVM write them to a class data archive on exit, and
 * starts nodes faster with that archive. From Java 25 on, it is an ahead-of-time cache, which also
 * keeps the profiles of the code that the training has run.
 */
@Command(
    name = "prepare",
    description = {
      "Create a class data archive for faster startup.",
      "Run it once after installing or upgrading Converge or Java. Nodes also start"
          + " without the archive."
    },
    mixinStandardHelpOptions = true)
final class PrepareCommand implements Callable<Integer> {
  private static final List<String> READ =
      List.of("/v1/entities/counter/a/history", "/v1/data", "/v1/cluster", "/metrics", "/");

  private static final int KEEPS_PROFILES = 25;
  private static final int TRAINERS = 5;
  private static final String HOST = "127.0.0.1";

  @Option(
      names = "--training",
      paramLabel = "SECONDS",
      description =
          "How long to run typical requests, whose profiles let a node reach its full speed sooner. Only Java 25 and newer keep them. Default: 20.")
  int training = 20;

  private final NodeRunner runner;

  PrepareCommand(NodeRunner runner) {
    this.runner = runner;
  }

  @Override
  public Integer call() throws IOException, StartupException {
    Path folder = Files.createTempDirectory("converge-prepare-");
    try {
      int port = FreePorts.row(4, new Random());
      Peer first = new Peer("a", new Endpoint(HOST, port), new Endpoint(HOST, port + 1));
      Peer second = new Peer("b", new Endpoint(HOST, port + 2), new Endpoint(HOST, port + 3));
      // Together, because each waits for the other.
      CompletableFuture<RunningNode> peer =
          CompletableFuture.supplyAsync(
              () -> start(second, first, folder), task -> new Thread(task).start());
      RunningNode node = start(first, second, folder);
      try {
        peer.join();
        URI url = URI.create("http://" + first.http());
        use(url);
        if (Runtime.version().feature() >= KEEPS_PROFILES) {
          train(url, System.nanoTime() + TimeUnit.SECONDS.toNanos(training));
        }
      } finally {
        node.stop();
        peer.join().stop();
      }
    } finally {
      delete(folder);
    }
    return 0;
  }

  private RunningNode start(Peer self, Peer other, Path folder) {
    try {
      return runner.start(
          NodeConfig.builder(self.name())
              .dataDir(folder.resolve(self.name()))
              .http(self.http())
              .remote(self.remote())
              .peers(List.of(other))
              .build(),
          ConfigFactory.empty());
    } catch (StartupException e) {
      throw new CompletionException(e);
    }
  }

  private static void train(URI node, long until) {
    Runnable trainer =
        () -> {
          Random random = new Random();
          while (until - System.nanoTime() > 0) {
            String entity = "/v1/entities/counter/c" + random.nextInt(200);
            String key = "/v1/data/k" + random.nextInt(2_000);
            String level = random.nextInt(8) == 0 ? "?write=majority" : "";
            send(node.resolve(entity + level), "{\"command\":\"increment\"}");
            send(node.resolve(key + level), "{\"type\":\"gcounter\",\"op\":\"increment\"}");
            send(node.resolve(random.nextBoolean() ? entity : key), "");
          }
        };
    Stream.generate(() -> CompletableFuture.runAsync(trainer, task -> new Thread(task).start()))
        .limit(TRAINERS)
        .toList()
        .forEach(CompletableFuture::join);
  }

  /**
   * Uses the JDK's oldest client, whose code takes the least time from the nodes and the compiler.
   */
  private static void send(URI url, String body) {
    try {
      HttpURLConnection connection = (HttpURLConnection) url.toURL().openConnection(Proxy.NO_PROXY);
      if (!body.isEmpty()) {
        connection.setDoOutput(true);
        connection.setRequestProperty("Content-Type", "application/json");
        connection.getOutputStream().write(body.getBytes(StandardCharsets.UTF_8));
      }
      try (InputStream response =
          connection.getResponseCode() < 400
              ? connection.getInputStream()
              : connection.getErrorStream()) {
        response.readAllBytes();
      }
    } catch (IOException e) {
      throw new UncheckedIOException("a request to the temporary node has failed", e);
    }
  }

  private static void use(URI node) {
    try (ConvergeClient client = ConvergeClient.of(node)) {
      load(client.counter("a").increment(1));
      load(client.store().update("a", Operation.of("pncounter", "increment")));
      for (String path : READ) {
        load(client.send("GET", path, null, BodyHandlers.discarding()));
      }
    }
  }

  /** Ignores a rejection, for example on a nearly full disk: the archive is still useful. */
  private static void load(CompletionStage<?> call) {
    try {
      call.toCompletableFuture().join();
    } catch (CompletionException e) {
      if (!(e.getCause() instanceof ProblemException)) {
        throw e;
      }
    }
  }

  private static void delete(Path folder) throws IOException {
    try (Stream<Path> files = Files.walk(folder)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.deleteIfExists(file);
      }
    }
  }
}
