package dev.converge.node.wiring;

import com.typesafe.config.Config;
import dev.converge.node.ActorPlugin;
import dev.converge.node.ConvergeNode;
import dev.converge.node.actors.ActorCluster;
import dev.converge.node.lifecycle.internal.OptionalLibrary;
import dev.converge.replica.logging.Loggers;
import dev.converge.replica.requests.NodeRequests;
import dev.converge.replica.threads.Daemon;
import dev.converge.replica.threads.ThreadScheduler;
import java.time.Duration;
import java.util.Optional;
import java.util.ServiceConfigurationError;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * A standalone node's member of the Pekko cluster, with the {@link ActorPlugin}s in it. It starts
 * in the background once the node is ready. The node does not depend on it, so each failure is a
 * warning.
 */
public final class PluginActors {
  private static final Logger LOG = Loggers.of(PluginActors.class);
  private static final Duration POLL = Duration.ofMillis(500);

  /** The number of polls between two attempts to start. */
  private static final int RETRY_AFTER = 60;

  /** Leaving takes much longer if a member is unreachable, and the node has its data to close. */
  private static final Duration LEAVE_LIMIT = Duration.ofSeconds(3);

  private final ConvergeNode node;
  private final NodeSetup setup;
  private final NodeWiring wiring;
  private final CompletableFuture<Throwable> ended = new CompletableFuture<>();
  private final ThreadScheduler thread = new ThreadScheduler("converge-plugin-actors", 1, ended);
  private volatile @Nullable ActorCluster cluster;

  /** Confined to the thread. */
  private int polls;

  public PluginActors(ConvergeNode node, NodeWiring wiring) {
    this.node = node;
    this.setup = wiring.setup();
    this.wiring = wiring;
  }

  public void start() {
    ended.thenAccept(error -> warn(error.toString()));
    thread.repeat(POLL, POLL, this::poll);
  }

  private void poll() {
    if (!node.isReady() || polls++ % RETRY_AFTER != 0) {
      return;
    }
    try {
      join();
      thread.shutdown();
    } catch (ServiceConfigurationError | LinkageError e) {
      warn(ActorPlugins.brokenJar(e, setup.config()));
      thread.shutdown();
    } catch (Exception e) { // Scala throws checked exceptions without declaring them
      if (polls == 1) {
        warn(e + "; check converge.actors.host and converge.actors.port");
      }
    }
  }

  private void join() {
    Optional<String> missing = OptionalLibrary.PEKKO_CLUSTER.missing("converge.actors.enabled");
    if (missing.isPresent()) {
      warn(missing.get());
      return;
    }
    ActorPlugins plugins = ActorPlugins.load(wiring.types().plugins());
    Optional<Config> own = ActorSettings.ofPlugins(setup.config(), wiring.network());
    if (own.isEmpty()) {
      String cause = "its peers are on other hosts; enable TLS or set converge.actors.host";
      if (plugins.all().isEmpty()) {
        LOG.info("{} does not join a Pekko cluster: {}", node.name(), cause);
      } else {
        warn(cause);
      }
      return;
    }
    ActorCluster started =
        ActorCluster.start(
            node.name(),
            new NodeRequests(wiring.storage().partitions()),
            wiring.services().store()::nodes,
            own.get()
                .withFallback(plugins.settings())
                .withFallback(wiring.storage().clusterJournal()),
            system -> plugins.start(system, node),
            wiring.types().plugins(),
            ended);
    cluster = started;
    wiring.services().cluster().showActors(started::members);
  }

  private void warn(String cause) {
    LOG.warn(
        "{} runs without a Pekko cluster; replication is not affected: {}", node.name(), cause);
  }

  /** Leaves the Pekko cluster, and continues that in the background if it takes long. */
  public void stop() throws InterruptedException {
    thread.shutdown();
    Thread leaving = Daemon.thread("converge-plugin-actors-stop", this::leave);
    leaving.start();
    leaving.join(LEAVE_LIMIT.toMillis());
  }

  private void leave() {
    try {
      // The system may be starting just now.
      thread.awaitTermination(1, TimeUnit.MINUTES);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    ActorCluster running = cluster;
    if (running != null) {
      running.close();
    }
  }
}
