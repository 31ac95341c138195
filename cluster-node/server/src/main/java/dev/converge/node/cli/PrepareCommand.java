package dev.converge.node.cli;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.converge.client.ConvergeClient;
import dev.converge.client.ProblemException;
import dev.converge.client.StoreClient.Operation;
import dev.converge.node.cli.local.TrainingCluster;
import dev.converge.node.lifecycle.StartupException;
import dev.converge.node.lifecycle.internal.NodeRunner;
import dev.converge.replica.threads.Polling;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Runs two temporary nodes and sends them requests, so that the JVM loads the classes that a node
 * needs. The {@code converge} script makes the JVM write them to an ahead-of-time cache on exit,
 * and starts nodes faster with it. The cache also keeps the profiles of the code that the training
 * has run.
 */
@Command(
    name = "prepare",
    description = {
      "Create an ahead-of-time cache for faster startup.",
      "Run it once after installing or upgrading Converge or Java. Nodes also start"
          + " without the cache."
    },
    mixinStandardHelpOptions = true)
final class PrepareCommand implements Callable<Integer> {
  private static final List<String> READ =
      List.of("/v1/entities/counter/a/history", "/v1/data", "/v1/cluster", "/metrics", "/");

  private static final ObjectMapper JSON = new ObjectMapper();

  /** Enough concurrent requests to reach the code that batches, replicates and waits. */
  private static final int ROUNDS = 50;

  private static final Duration CLUSTER_TIMEOUT = Duration.ofSeconds(10);
  private static final Duration POLL = Duration.ofMillis(200);

  @Option(
      names = "--training",
      paramLabel = "SECONDS",
      description =
          "How long to run typical requests, whose profiles let a node reach its full speed sooner. Default: 20.")
  int training = 20;

  private final NodeRunner runner;

  PrepareCommand(NodeRunner runner) {
    this.runner = runner;
  }

  @Override
  public Integer call() throws IOException, StartupException {
    try (TrainingCluster cluster =
        TrainingCluster.start(runner, Files.createTempDirectory("converge-prepare-"))) {
      AtomicInteger rounds = new AtomicInteger(ROUNDS);
      cluster.train(() -> rounds.getAndDecrement() > 0);
      use(cluster);
      long until = System.nanoTime() + TimeUnit.SECONDS.toNanos(training);
      cluster.train(() -> until - System.nanoTime() > 0);
    }
    return 0;
  }

  private static void use(TrainingCluster cluster) {
    try (ConvergeClient client =
        ConvergeClient.builder().nodes(List.of(cluster.url())).token(cluster.token()).build()) {
      load(client.counter("a").increment(1));
      load(client.store().update("a", Operation.of("pncounter", "increment")));
      for (String path : READ) {
        load(client.send("GET", path, null, BodyHandlers.discarding()));
      }
      // A node joins the Pekko cluster just when its first requests need the CPU.
      long deadline = System.nanoTime() + CLUSTER_TIMEOUT.toNanos();
      load(Polling.until(() -> hasPekkoCluster(client), POLL, deadline));
    }
  }

  private static CompletionStage<Boolean> hasPekkoCluster(ConvergeClient client) {
    return client
        .send("GET", "/v1/cluster", null, BodyHandlers.ofString())
        .thenApply(response -> statusesOfActors(response.body()).equals(List.of("Up", "Up")));
  }

  private static List<String> statusesOfActors(String cluster) {
    try {
      return JSON.readTree(cluster).path("actors").findValuesAsText("status");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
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
}
