package dev.converge.node.cli;

import dev.converge.node.ConvergeNode;
import dev.converge.node.NodeBuilder;
import dev.converge.node.RestartingNode;
import dev.converge.node.cli.local.TrainingCluster;
import dev.converge.node.config.NodeConfig;
import dev.converge.node.lifecycle.StartupException;
import dev.converge.node.members.ClusterView;
import dev.converge.replica.threads.Daemon;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a new process out of the load balancer while a {@link TrainingCluster} makes the JVM
 * compile the main paths. The node itself replicates and serves from the start, so that its peers
 * do not miss it for longer.
 */
final class WarmUp {
  private static final Logger LOG = LoggerFactory.getLogger(WarmUp.class);
  private static final String SETTING = "converge.node.warm-up";

  /** A node that has reached no peer by then is the only one that can serve. */
  private static final Duration PEER_TIMEOUT = Duration.ofSeconds(3);

  private final RestartingNode node;
  private final CompletableFuture<Void> ended;
  private final long began = System.nanoTime();

  private WarmUp(RestartingNode node, CompletableFuture<Void> ended) {
    this.node = node;
    this.ended = ended;
  }

  /** Starts a node, which reports that it is ready once the configured warm-up has ended. */
  static RestartingNode start(NodeBuilder builder, NodeConfig config) throws StartupException {
    Duration limit =
        config.settings().hasPath(SETTING) ? config.settings().getDuration(SETTING) : Duration.ZERO;
    if (limit.isZero() || config.peers().isEmpty()) {
      return builder.startRestarting();
    }
    CompletableFuture<Void> ended = new CompletableFuture<>();
    RestartingNode node = builder.readyAfter(ended).startRestarting();
    ended.completeOnTimeout(null, limit.toMillis(), TimeUnit.MILLISECONDS);
    node.terminated().whenComplete((_, _) -> ended.complete(null));
    LOG.info("{} is warming up for at most {} s", config.name(), limit.toSeconds());
    WarmUp warmUp = new WarmUp(node, ended);
    Daemon.thread("warm-up", () -> warmUp.run(config.dataDir().resolve("warm-up"))).start();
    return node;
  }

  private void run(Path directory) {
    try (TrainingCluster cluster = TrainingCluster.start(ConvergeNode::start, directory)) {
      long requests = cluster.train(() -> !ended.isDone() && canOthersServe());
      ended.complete(null);
      LOG.info("the warm-up has ended after {} requests", requests);
    } catch (IOException | StartupException | RuntimeException e) {
      LOG.warn("the warm-up has failed, so the first requests will be slow: {}", e.toString());
    } finally {
      ended.complete(null);
    }
  }

  private boolean canOthersServe() {
    ClusterView view = node.node().cluster();
    return System.nanoTime() - began < PEER_TIMEOUT.toNanos()
        || view.members().stream().anyMatch(it -> it.reachable() && !it.name().equals(view.self()));
  }
}
