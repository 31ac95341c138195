package dev.converge.multinode.suite;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.converge.multinode.NodeContext;
import dev.converge.multinode.TestNode;
import dev.converge.node.ConvergeNode;
import dev.converge.node.RestartingNode;
import dev.converge.node.config.ConfigLoader;
import dev.converge.node.config.LoadedConfig;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.ActorSystem;
import org.jspecify.annotations.Nullable;

/**
 * The worker of a region, as {@code ./converge node} runs it. The test's settings for {@code
 * test.only.NAME} apply to that worker alone, and must name its region and its ports.
 */
public final class WorkerTestNode implements TestNode {
  private @Nullable RestartingNode node;

  /** Made by the harness. */
  public WorkerTestNode() {}

  @Override
  public void start(NodeContext context) throws Exception {
    Config given = ConfigFactory.parseString(context.config()).resolve();
    String own =
        """
        converge {
          node { name = %s, data-dir = "%s", drain-time = 0s }
          security.without-token = operate, link.secret = the-test-cluster
          http.port = %s
          documents {
            note { resolver = last-writer-wins }
            profile { resolver = field-merge, on-delete-update = update-wins }
            contract { resolver = manual }
          }
        }
        pekko.fail-mixed-versions = off
        """
            .formatted(context.name(), context.dataFolder(), context.servicePort(context.name()));
    LoadedConfig loaded =
        ConfigLoader.load(
            given
                .getConfig("test.only." + context.name())
                .withFallback(given.withoutPath("test"))
                .withFallback(ConfigFactory.parseString(own)));
    RestartingNode started =
        Accounts.servedIfSet(ConvergeNode.builder(loaded), context, given)
            .clock(context.clock())
            .startRestarting();
    node = started;
    ConvergeTestNode.supervise(started);
  }

  @Override
  public Optional<ActorSystem> system() {
    return Optional.empty();
  }

  @Override
  public boolean isWithoutSystem() {
    return true;
  }

  /** The harness repeats a heal for each resumed process; cuts of workers drop real packets. */
  @Override
  public void cut(String peer, boolean cut) {
    if (cut) {
      throw new UnsupportedOperationException("the link to a single worker cannot be cut");
    }
  }

  @Override
  public void stop() {
    if (node != null) {
      // Like ./converge node, which forces the exit after converge.node.stop-timeout.
      CompletableFuture.runAsync(node::stop, task -> new Thread(task).start())
          .completeOnTimeout(null, 15, TimeUnit.SECONDS)
          .join();
    }
  }
}
