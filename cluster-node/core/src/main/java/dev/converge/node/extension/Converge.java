package dev.converge.node.extension;

import com.typesafe.config.Config;
import dev.converge.node.ConvergeNode;
import dev.converge.node.actors.EntitiesBinding;
import dev.converge.node.config.ConfigLoader;
import dev.converge.node.config.InvalidConfigException;
import dev.converge.node.config.LoadedConfig;
import dev.converge.node.config.NodeConfig;
import dev.converge.node.lifecycle.StartupException;
import dev.converge.pekko.threads.Daemon;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.Done;
import org.apache.pekko.actor.AbstractExtensionId;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ClassicActorSystemProvider;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Extension;
import org.apache.pekko.actor.ExtensionIdProvider;

/**
 * A Pekko extension that runs a Converge node in an existing actor system that is a member of a
 * Pekko cluster. The node reads the {@code converge} section of the system's configuration,
 * discovers the other members' nodes automatically, and stops with the system. Replication runs
 * directly between the nodes and continues regardless of the state of the Pekko cluster.
 *
 * <p>{@code converge.first-nodes} is the number of nodes that bootstrap the replica set together.
 * Nodes that start later join them.
 *
 * <p>With {@code converge.region.name}, the node is a worker. It starts at once and finds the other
 * workers through its database, so the system's cluster and {@code converge.first-nodes} play no
 * part.
 */
public final class Converge implements Extension {
  private static final Id ID = new Id();
  private static final String FIRST_NODES = "converge.first-nodes";
  private static final String REGION = "converge.region.name";

  private final CompletableFuture<ConvergeNode> started = new CompletableFuture<>();

  private static final class Id extends AbstractExtensionId<Converge>
      implements ExtensionIdProvider {
    @Override
    public Converge createExtension(ExtendedActorSystem system) {
      return new Converge(system);
    }

    @Override
    public Id lookup() {
      return ID;
    }
  }

  private Converge(ExtendedActorSystem system) {
    Config settings = system.settings().config();
    int firstNodes = settings.hasPath(FIRST_NODES) ? settings.getInt(FIRST_NODES) : 1;
    Config own = settings.withOnlyPath("converge").withoutPath(FIRST_NODES);
    NodeConfig node = load(own).node();
    EntitiesBinding.of(system)
        .bind(started.thenApply(it -> new EntitiesBinding.Node(it.entities(), it.terminated())));
    if (own.hasPath(REGION)) {
      start(system, own, List.of());
    } else {
      ActorRef members =
          system.systemActorOf(
              Members.props(node, firstNodes, peers -> start(system, own, peers)), Members.NAME);
      started.thenAccept(running -> members.tell(running, ActorRef.noSender()));
    }
    CoordinatedShutdown.get(system)
        .addTask(
            CoordinatedShutdown.PhaseServiceStop(),
            "converge",
            () -> CompletableFuture.supplyAsync(this::stop));
  }

  /**
   * Returns the extension of an actor system. The first call starts the node.
   *
   * @throws IllegalArgumentException if the configuration is invalid; the message lists all errors
   */
  public static Converge get(ClassicActorSystemProvider system) {
    return ID.get(system);
  }

  /**
   * Returns a stage that completes with the node once the system has joined a cluster and enough
   * other nodes have been discovered.
   *
   * @return a stage that fails with a {@link StartupException} if the node cannot start
   */
  public CompletionStage<ConvergeNode> started() {
    return started.minimalCompletionStage();
  }

  private static LoadedConfig load(Config settings) {
    try {
      return ConfigLoader.load(settings);
    } catch (InvalidConfigException e) {
      throw new IllegalArgumentException(e.getMessage(), e);
    }
  }

  /** Takes some seconds, so it has a thread of its own. */
  private void start(ExtendedActorSystem system, Config own, Collection<Member> peers) {
    Thread thread =
        Daemon.thread(
            "converge-start",
            () -> {
              try {
                LoadedConfig config = load(own.withFallback(Member.settings(peers)));
                ConvergeNode node = ConvergeNode.start(config.node(), config.raw());
                if (!started.complete(node)) {
                  node.stop(); // the system has stopped meanwhile
                }
              } catch (StartupException | RuntimeException e) {
                system.log().error(e, "Converge failed to start");
                started.completeExceptionally(e);
              }
            });
    thread.start();
  }

  private Done stop() {
    started.completeExceptionally(new StartupException("the actor system is shutting down"));
    try {
      started.join().stop();
    } catch (CompletionException e) {
      // It has not started.
    }
    return Done.getInstance();
  }
}
