package dev.converge.multinode;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.ActorSystem;
import org.jspecify.annotations.Nullable;

/**
 * A node that is an actor system in cluster mode, which has joined nobody yet. Its configuration
 * has a name, ports and a data directory for Converge, so a task can call {@code Converge.start}.
 */
public final class PekkoNode implements TestNode {
  /** The name of every actor system. */
  public static final String SYSTEM = "multinode";

  private @Nullable ActorSystem system;

  /** Called by the harness. */
  public PekkoNode() {}

  @Override
  public void start(NodeContext context) {
    system =
        ActorSystem.create(
            SYSTEM,
            ConfigFactory.parseString(context.pekkoConfig())
                .withFallback(forConverge(context))
                .withFallback(ConfigFactory.load()));
  }

  private static Config forConverge(NodeContext context) {
    return ConfigFactory.parseMap(
        Map.of(
            "converge.first-nodes",
            context.names().size(),
            "converge.link.secret",
            "the-test-cluster",
            "converge.security.without-token",
            "operate",
            "converge.node.name",
            context.name(),
            "converge.node.data-dir",
            context.dataFolder().resolve("converge").toString(),
            "converge.http.port",
            context.servicePort(context.name()),
            "converge.remote.port",
            context.linkPort()));
  }

  @Override
  public Optional<ActorSystem> system() {
    return Optional.ofNullable(system);
  }

  @Override
  public void stop() throws Exception {
    if (system != null) {
      system.terminate();
      system.getWhenTerminated().toCompletableFuture().get(20, TimeUnit.SECONDS);
    }
  }
}
