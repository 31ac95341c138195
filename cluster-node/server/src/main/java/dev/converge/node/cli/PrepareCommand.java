package dev.converge.node.cli;

import com.typesafe.config.ConfigFactory;
import dev.converge.client.ConvergeClient;
import dev.converge.client.ProblemException;
import dev.converge.client.StoreClient.Operation;
import dev.converge.node.cli.local.FreePorts;
import dev.converge.node.config.NodeConfig;
import dev.converge.node.config.NodeConfig.Endpoint;
import dev.converge.node.lifecycle.NodeRunner;
import dev.converge.node.lifecycle.RunningNode;
import dev.converge.node.lifecycle.StartupException;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import picocli.CommandLine.Command;

/**
 * Runs a temporary node and sends it a few requests, so that the JVM loads the classes that a node
 * needs. The {@code converge} script makes the JVM write them to a class data archive on exit, and
 * starts nodes faster with that archive.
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

  private final NodeRunner runner;

  PrepareCommand(NodeRunner runner) {
    this.runner = runner;
  }

  @Override
  public Integer call() throws IOException, StartupException {
    Path folder = Files.createTempDirectory("converge-prepare-");
    try {
      int port = FreePorts.row(2, new Random());
      Endpoint http = new Endpoint("127.0.0.1", port);
      RunningNode node =
          runner.start(
              NodeConfig.builder("prepare")
                  .dataDir(folder)
                  .http(http)
                  .remote(new Endpoint("127.0.0.1", port + 1))
                  .build(),
              ConfigFactory.empty());
      try {
        use(URI.create("http://" + http));
      } finally {
        node.stop();
      }
    } finally {
      delete(folder);
    }
    return 0;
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
