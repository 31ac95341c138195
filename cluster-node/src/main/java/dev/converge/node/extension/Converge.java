package dev.converge.node.extension;

import com.typesafe.config.Config;
import dev.converge.node.ConvergeNode;
import dev.converge.node.config.ConfigLoader;
import dev.converge.node.config.InvalidConfigException;
import dev.converge.node.config.LoadedConfig;
import dev.converge.node.config.NodeConfig;
import dev.converge.node.lifecycle.StartupException;
import dev.converge.pekko.threads.Daemon;
import java.util.Collection;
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
 * A Converge node in an actor system of your own, which is a member of a Pekko cluster. It reads
 * {@code converge} from the system's settings as a node does from its file, finds the other
 * members' nodes by itself, and stops with the system. What it replicates depends on the nodes
 * alone: it goes on whatever becomes of the cluster.
 *
 * <p>{@code converge.first-nodes} says how many nodes begin together. Each later one joins them.
 */
public final class Converge implements Extension {
  private static final Id ID = new Id();
  private static final String FIRST_NODES = "converge.first-nodes";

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
    ActorRef members =
        system.systemActorOf(
            Members.props(node, firstNodes, peers -> start(system, own, peers)), Members.NAME);
    started.thenAccept(running -> members.tell(running, ActorRef.noSender()));
    CoordinatedShutdown.get(system)
        .addTask(
            CoordinatedShutdown.PhaseServiceStop(),
            "converge",
            () -> CompletableFuture.supplyAsync(this::stop));
  }

  /**
   * Returns the node of a system. The first call starts it.
   *
   * @throws IllegalArgumentException if the settings are wrong; the message names all that is
   */
  public static Converge get(ClassicActorSystemProvider system) {
    return ID.get(system);
  }

  /**
   * Returns the node, once the system is in a cluster and the node has met enough others to begin.
   *
   * @return fails with a {@link StartupException} if it cannot start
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
                system.log().error(e, "Converge does not start");
                started.completeExceptionally(e);
              }
            });
    thread.start();
  }

  private Done stop() {
    started.completeExceptionally(new StartupException("the actor system stops"));
    try {
      started.join().stop();
    } catch (CompletionException e) {
      // It has not started.
    }
    return Done.getInstance();
  }
}
